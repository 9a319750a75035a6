package io.tidemark.broker.storage.disk;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A named pipe in the place of a file. A thread that opens it for writing hangs in the kernel until {@link #close}. */
public record HangingFile(Path path) implements AutoCloseable {
    /** Waits until the name is free. */
    public static HangingFile at(Path path) {
        await().pollDelay(Duration.ZERO)
                .until(() ->
                        new ProcessBuilder("mkfifo", path.toString()).start().waitFor() == 0);
        return new HangingFile(path);
    }

    @Override
    public void close() throws IOException {
        Path aside = Files.move(path, path.resolveSibling("pipe"));
        new RandomAccessFile(aside.toFile(), "rw").close();
        Files.delete(aside);
    }
}
