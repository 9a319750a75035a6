package io.tidemark.broker.storage.remote;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.tidemark.model.Check;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * Wraps a footer, a page or a manifest in a version, a length and a checksum. The checksum also covers the file's name,
 * so the content of another file counts as damage.
 */
final class FileFrame {
    private static final byte VERSION = 1;

    /**
     * The size of the length and the checksum. They come last, so that a footer can be found from the end of its
     * object.
     */
    static final int TRAILER_BYTES = 8;

    private FileFrame() {}

    static ByteBuffer write(RemoteName name, Consumer<ByteArrayDataOutput> content) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.writeByte(VERSION);
        content.accept(out);
        out.write(new byte[TRAILER_BYTES]);
        ByteBuffer frame = ByteBuffer.wrap(out.toByteArray());
        frame.putInt(frame.limit() - TRAILER_BYTES, frame.limit());
        return frame.putInt(frame.limit() - Integer.BYTES, checksum(name, frame));
    }

    /** Reads the remaining bytes of the buffer, whose position stays. A violated {@link Check} counts as damage. */
    static <T> T read(RemoteName name, ByteBuffer bytes, Function<ByteBuffer, T> content) throws IOException {
        ByteBuffer in = bytes.slice();
        if (in.limit() <= TRAILER_BYTES || in.getInt(in.limit() - Integer.BYTES) != checksum(name, in)) {
            throw new DamagedFileException(name, "its checksum is wrong");
        }
        if (in.get() != VERSION) {
            throw new IOException("the file " + name + " in the store has format version " + in.get(0)
                    + ", which this release cannot read; use the release that wrote it");
        }
        try {
            T value = content.apply(in.limit(in.limit() - TRAILER_BYTES));
            Check.that(!in.hasRemaining(), "nothing follows the content");
            return value;
        } catch (BufferUnderflowException | Check.Violation e) {
            throw new DamagedFileException(name, "its content is malformed (" + e + ")");
        }
    }

    private static int checksum(RemoteName name, ByteBuffer frame) {
        CRC32C crc = new CRC32C();
        crc.update(name.toString().getBytes(StandardCharsets.US_ASCII));
        crc.update(frame.slice(0, frame.limit() - Integer.BYTES));
        return (int) crc.getValue();
    }

    static void writeLongs(ByteArrayDataOutput out, long... values) {
        for (long value : values) {
            out.writeLong(value);
        }
    }

    static <T> void writeList(ByteArrayDataOutput out, Collection<T> items, Consumer<T> each) {
        out.writeInt(items.size());
        items.forEach(each);
    }

    static void writeBytes(ByteArrayDataOutput out, byte[] bytes) {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static void writeText(ByteArrayDataOutput out, String text) {
        writeBytes(out, text.getBytes(StandardCharsets.UTF_8));
    }

    static <T> List<T> list(ByteBuffer in, Function<ByteBuffer, T> each) {
        List<T> items = new ArrayList<>();
        for (int left = count(in); left > 0; left--) {
            items.add(each.apply(in));
        }
        return List.copyOf(items);
    }

    static byte[] bytes(ByteBuffer in) {
        byte[] bytes = new byte[count(in)];
        in.get(bytes);
        return bytes;
    }

    static String text(ByteBuffer in) {
        return new String(bytes(in), StandardCharsets.UTF_8);
    }

    static RemoteName name(ByteBuffer in, RemoteName.Kind kind) {
        long commit = in.getLong();
        Check.that(commit >= 0, "a commit number is not negative");
        return new RemoteName(kind, commit, in.getLong());
    }

    private static int count(ByteBuffer in) {
        int count = in.getInt();
        Check.that(count >= 0 && count <= in.remaining(), "a count fits into its file");
        return count;
    }
}
