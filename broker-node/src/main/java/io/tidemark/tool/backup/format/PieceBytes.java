package io.tidemark.tool.backup.format;

import com.google.common.base.Optional;
import com.google.common.io.ByteSource;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * An immutable list of pieces in its stored form. The older bytes may lie in a file, and the newer ones are on the heap.
 *
 * @param file null if {@code inFile} is 0
 * @param position of the older bytes in the file
 * @param inFile the number of the older bytes
 */
record PieceBytes(ScratchFile file, long position, int inFile, ByteBuffer newer) {
    static final PieceBytes NONE = of(ByteBuffer.allocate(0));

    /** Takes the remaining bytes of a buffer that no longer changes. */
    static PieceBytes of(ByteBuffer bytes) {
        return new PieceBytes(null, 0, 0, bytes.slice());
    }

    static PieceBytes in(ScratchFile file, long position, int length) {
        return new PieceBytes(file, position, length, NONE.newer);
    }

    int size() {
        return inFile + newer.limit();
    }

    /** Returns a copy of the bytes from one index up to another. */
    ByteBuffer read(int from, int to) {
        ByteBuffer bytes = ByteBuffer.allocate(to - from);
        if (from < inFile) {
            file.read(position + from, bytes.limit(Math.min(to, inFile) - from));
        }
        int firstNewer = Math.max(0, from - inFile);
        bytes.limit(bytes.capacity());
        return bytes.put(newer.slice(firstNewer, bytes.remaining())).flip();
    }

    /** Copies the part that is on the heap, so that a short list does not keep a long buffer alive. */
    PieceBytes slice(int from, int to) {
        if (from >= inFile) {
            return of(read(from, to));
        }
        return new PieceBytes(
                file, position + from, Math.min(to, inFile) - from, to <= inFile ? NONE.newer : read(inFile, to));
    }

    boolean startsWith(PieceBytes other) {
        return other.size() <= size() && read(0, other.size()).equals(other.read(0, other.size()));
    }

    PieceBytes plus(PieceBytes later) {
        ByteBuffer both = ByteBuffer.allocate(newer.limit() + later.size());
        return new PieceBytes(
                file,
                position,
                inFile,
                both.put(newer.duplicate()).put(later.read(0, later.size())).flip());
    }

    ByteSource source() {
        return new ByteSource() {
            /** Without this, an upload to a bucket would read the whole catalog only to count its bytes. */
            @Override
            public Optional<Long> sizeIfKnown() {
                return Optional.of((long) PieceBytes.this.size());
            }

            @Override
            public InputStream openStream() {
                return new ByteArrayInputStream(
                        PieceBytes.this.read(0, PieceBytes.this.size()).array());
            }
        };
    }
}
