package io.tidemark.tool.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Splits the input of {@link Produce} into lines of bytes, without decoding them. It removes each LF or CRLF, and a
 * byte order mark before the first line.
 */
final class Lines {
    private static final byte[] MARK = "\uFEFF".getBytes(UTF_8);
    private static final int MOST_BYTES = 128 << 20;

    private final InputStream in;
    private final byte[] buffer = new byte[1 << 16];
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    /** The unread bytes of the buffer lie from here to {@code end}, which is -1 at the end of the stream. */
    private int start;

    private int end;
    private long number;

    Lines(InputStream in) {
        this.in = in;
    }

    /** Returns null at the end. Throws IllegalArgumentException for a line that could fill the memory. */
    byte[] next() throws IOException {
        line.reset();
        number++;
        while (end >= 0) {
            for (int i = start; i < end; i++) {
                if (buffer[i] == '\n') {
                    int from = start;
                    start = i + 1;
                    if (line.size() == 0) {
                        return bare(Arrays.copyOfRange(buffer, from, i));
                    }
                    line.write(buffer, from, i - from);
                    return bare(line.toByteArray());
                }
            }
            line.write(buffer, start, end - start);
            if (line.size() >= MOST_BYTES) {
                throw new IllegalArgumentException("it has more than " + (MOST_BYTES >> 20) + " MiB");
            }
            start = 0;
            end = in.read(buffer);
        }
        return line.size() == 0 ? null : bare(line.toByteArray());
    }

    /** The number of the line that was read last, from 1 on. */
    long number() {
        return number;
    }

    private byte[] bare(byte[] bytes) {
        int from = number == 1 && Arrays.equals(Arrays.copyOf(bytes, MARK.length), MARK) ? MARK.length : 0;
        int to = bytes.length > from && bytes[bytes.length - 1] == '\r' ? bytes.length - 1 : bytes.length;
        return to - from == bytes.length ? bytes : Arrays.copyOfRange(bytes, from, to);
    }
}
