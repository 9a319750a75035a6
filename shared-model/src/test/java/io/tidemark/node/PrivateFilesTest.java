package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** U4.10: the logs that exist at a node's start. */
@Tag("core")
class PrivateFilesTest {
    @TempDir
    private Path folder;

    @Test
    void ownFolderAndRolledLogsStayOpenOnlyToTheGroup() throws IOException {
        List<String> names = List.of("stderr.log", "node-3.log", "audit.log", "audit-12.log.gz", "authorizer.log");
        for (String name : names) {
            withMode(Files.createFile(folder.resolve(name)), "rw-r--r--");
        }
        Files.createDirectory(folder.resolve("tmp"));
        PrivateFiles.closeLogs(withMode(folder, "rwxr-xr-x"));
        assertThat(mode(folder)).isEqualTo("rwxr-x---");
        for (String name : names) {
            assertThat(mode(folder.resolve(name))).as(name).isEqualTo("rw-r-----");
        }
    }

    @Test
    void folderThatOthersUseKeepsItsModeAndTheirFiles() throws IOException {
        Path other = withMode(Files.createFile(folder.resolve("dpkg.log")), "rw-r--r--");
        Path audit = withMode(Files.createFile(folder.resolve("audit.log")), "rw-r--r--");
        PrivateFiles.closeLogs(withMode(folder, "rwxr-xr-x"));
        assertThat(List.of(mode(folder), mode(other), mode(audit)))
                .containsExactly("rwxr-xr-x", "rw-r--r--", "rw-r-----");
    }

    private static Path withMode(Path path, String mode) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
