package io.tidemark.broker.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.ReadOnlyFile;
import io.tidemark.broker.storage.io.UnreadableException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Taken for damage, a refusal would make recovery cut sound records, and the scrubber fail the disk. */
@Tag("core")
class DirectReadsTest {
    private final RealDisk disk = new RealDisk();
    private final List<Failing> opened = new ArrayList<>();
    private Path log;

    /** A file whose bytes cannot be read directly. As on Linux, a read whose end overflows fails with EINVAL. */
    private static final class Failing extends ReadOnlyFile {
        private final Path path;
        private final String error;
        private final String einval;
        int reads;
        boolean closed;

        Failing(Path path, String error, String einval) {
            this.path = path;
            this.error = error;
            this.einval = einval;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            reads++;
            if (position + target.remaining() < 0) {
                throw new UnreadableException(path, new IOException(einval));
            } else if (position < size()) {
                throw new UnreadableException(path, new IOException(error));
            }
            return 0;
        }

        @Override
        public long size() throws IOException {
            return Files.size(path);
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    @BeforeEach
    void write(@TempDir Path root) throws IOException {
        log = Files.writeString(root.resolve("log"), "records");
    }

    private DirectReads failingWith(String error, String einval) {
        return new DirectReads(
                path -> {
                    opened.add(new Failing(path, error, einval));
                    return opened.getLast();
                },
                disk::open);
    }

    private static String content(DirectReads reads, Path path) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(10);
        try (Disk.File file = reads.open(path)) {
            file.read(bytes, 0);
        }
        return StandardCharsets.UTF_8.decode(bytes.flip()).toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Invalid argument", "Argument invalide"})
    void refusalInAnyLanguageLeadsToTheCacheAndIsRemembered(String einval) throws IOException {
        DirectReads reads = failingWith(einval, einval);

        assertThat(content(reads, log)).isEqualTo("records");
        assertThat(content(reads, log)).isEqualTo("records");

        assertThat(opened).singleElement().matches(file -> file.closed);
    }

    @ParameterizedTest
    @CsvSource({"Input/output error, Invalid argument", "Eingabe-/Ausgabefehler, Das Argument ist falsch"})
    void cacheDoesNotHideAnErrorOfTheDevice(String error, String einval) throws IOException {
        DirectReads reads = failingWith(error, einval);

        assertThatThrownBy(() -> content(reads, log)).hasRootCauseMessage(error);

        reads.open(log).close();
        assertThat(opened.get(1).reads).as("probes of the second file").isZero();
    }

    @Test
    void emptyFileDoesNotProveThatDirectReadsWork() throws IOException {
        DirectReads reads = failingWith("Invalid argument", "Invalid argument");

        assertThat(content(reads, Files.createFile(log.resolveSibling("empty"))))
                .isEmpty();

        assertThat(content(reads, log)).isEqualTo("records");
    }

    @Test
    void fileThatCannotBeOpenedDirectlyIsReadThroughTheCache() throws IOException {
        DirectReads reads = new DirectReads(
                path -> {
                    throw new FileSystemException(path.toString());
                },
                disk::open);

        assertThat(content(reads, log)).isEqualTo("records");
        assertThatThrownBy(() -> reads.open(log.resolveSibling("gone"))).isInstanceOf(NoSuchFileException.class);
    }

    /** The probe learns the text of EINVAL from this read. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void kernelRefusesAReadWhoseEndOverflows() throws IOException {
        // Linux answers a rename of a directory into itself with EINVAL, too.
        Path folder = log.getParent();
        String einval = assertThrows(
                        FileSystemException.class,
                        () -> Files.move(folder, folder.resolve("inner"), StandardCopyOption.ATOMIC_MOVE))
                .getReason();

        try (Disk.File file = disk.openPastCache(log)) {
            assertThatThrownBy(() -> file.read(ByteBuffer.allocate(1), Long.MAX_VALUE))
                    .hasRootCauseMessage(einval);
        }
    }
}
