package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThatException;

import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.files.RecoveryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A controller takes no file for missing that its disk cannot look up. A link to itself stands for the I/O error. */
@Tag("core")
class FailedLookupTest {
    @TempDir
    private Path root;

    private static Path failing(Path file) throws IOException {
        return Files.createSymbolicLink(file, file);
    }

    @Test
    void joiningControllerFoundsNoQuorum() throws IOException {
        failing(root.resolve(NodeDirectory.JOINING));
        assertThatException().isThrownBy(() -> QuorumStorage.joining(root));
    }

    @Test
    void controllerWithoutItsImageDoesNotStart() throws IOException {
        failing(root.resolve(NodeDirectory.AWAITING_IMAGE));
        assertThatException().isThrownBy(() -> QuorumStorage.requireImage(root));
    }

    @Test
    void recoveryIsNotForgotten() throws IOException {
        Path file = failing(RecoveryFile.in(root));
        assertThatException().isThrownBy(() -> RecoveryFile.read(file));
    }
}
