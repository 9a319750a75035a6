package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("core")
class StartedFileTest {
    @Test
    void onlyAChangedSettingAwaitsARestart(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("node.properties"), "a=1\nb=2\ncontroller.quorum.voters=1@x:1\n");
        StartedFile started = new StartedFile(file);

        Files.writeString(file, "# again\r\nb = 2\r\na=1\r\ncontroller.quorum.voters=1@x:1,2@y:1");
        assertThat(started.findings()).isEmpty();
        Files.writeString(file, "a=1\nb=3\n");
        assertThat(started.findings()).extracting(HealthFinding::kind).containsExactly(FindingKind.ROLL_PENDING);
        Files.delete(file);
        assertThat(started.findings()).isEmpty();
    }
}
