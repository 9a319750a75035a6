package io.tidemark.broker.disks.drive;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the file that keeps a start from deleting logs that were restored by hand. */
@Tag("core")
class AssignedLogsTest {
    /** Without the file, every log that the checkpoints name may be deleted. */
    @Test
    void fileThatCannotBeLookedUpDoesNotCountAsMissing(@TempDir Path root) throws IOException {
        Path file = root.resolve(AssignedLogs.FILE);
        Files.createSymbolicLink(file, file);

        assertThatThrownBy(() -> new AssignedLogs(root, List.of())).isInstanceOf(IOException.class);
    }
}
