package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A drill deletes only the output of an earlier drill. */
@Tag("cluster")
class ApplicationRunTest {
    @TempDir
    Path folder;

    @Test
    void folderOfAnEarlierRunIsEmptiedAndOneOfTheUsersStays() throws IOException {
        Path outputs = folder.resolve("earlier-app");
        ApplicationRun.renew(outputs);
        Path log = Files.createFile(outputs.resolve("app.log"));
        ApplicationRun.renew(outputs);
        assertThat(log).doesNotExist();

        Path source = Files.createFile(
                Files.createDirectory(folder.resolve("payments-app")).resolve("main.py"));
        assertThatThrownBy(() -> ApplicationRun.renew(source.getParent())).hasMessageContaining("--report");
        assertThat(source).exists();
    }
}
