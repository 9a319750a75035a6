package io.tidemark.tool.check.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("core")
class ArchiveTest {
    @Test
    void filesBeyondTheLimitAndFilesThatCannotBeHadAreNamed(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("bundle.zip");
        try (Archive archive = new Archive(Files.newOutputStream(file), 100)) {
            archive.add("first", () -> "x".repeat(60));
            archive.add("large", () -> "x".repeat(60));
            archive.add("refused", () -> {
                throw new IOException("https://me:s3cr@host does not answer");
            });
            archive.add("small", () -> "x".repeat(40));
            assertThat(archive.missing())
                    .containsExactly(
                            "large: the bundle has reached its limit of 100 B",
                            "refused: https://[hidden]@host does not answer");
        }
        try (ZipFile zip = new ZipFile(file.toFile())) {
            assertThat(zip.stream().map(ZipEntry::getName)).containsExactly("first", "small");
        }
    }
}
