package io.tidemark.tool.backup.format;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/**
 * A temporary file that holds the pieces of a large catalog in place of the heap. It has no name in its folder, so a
 * killed command leaves nothing behind. Several threads may read it.
 */
final class ScratchFile implements AutoCloseable {
    private final FileChannel channel;

    ScratchFile() throws IOException {
        try {
            channel = FileChannel.open(
                    Files.createTempFile("tidemark-catalog", null),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    long size() throws IOException {
        return channel.size();
    }

    void append(ByteBuffer bytes) throws IOException {
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Fills the rest of the buffer. */
    void read(long position, ByteBuffer target) {
        try {
            for (long at = position; target.hasRemaining(); ) {
                int read = channel.read(target, at);
                if (read < 0) {
                    throw new EOFException();
                }
                at += read;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(failure(e));
        }
    }

    private static IOException failure(IOException cause) {
        return new IOException(
                "cannot keep a large catalog in " + System.getProperty("java.io.tmpdir") + " (" + cause
                        + "); make room there, or name another folder with JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=FOLDER",
                cause);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
