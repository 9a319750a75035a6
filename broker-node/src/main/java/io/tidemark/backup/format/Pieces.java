package io.tidemark.backup.format;

import com.google.common.collect.AbstractIterator;
import com.google.common.primitives.Bytes;
import io.tidemark.model.Check;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * An immutable list of the pieces of one partition, each of which begins where the one before ends. Hundreds of backups
 * of thousands of partitions have millions of pieces, so the list stays in its stored form of about nine bytes a piece.
 */
public final class Pieces implements Iterable<Piece> {
    public static final Pieces NONE = new Pieces(0, 0, new byte[0]);

    private static final int MAX_PIECE_BYTES = 3 * 5 + 10;

    final long first;
    final long end;
    /** Four varints for each piece: pack, position, length, and the number of offsets. */
    final byte[] encoded;

    Pieces(long first, long end, byte[] encoded) {
        this.first = first;
        this.end = end;
        this.encoded = encoded;
    }

    public boolean isEmpty() {
        return encoded.length == 0;
    }

    /** Returns this list with a piece that begins at its end. */
    public Pieces plus(Piece piece) {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_PIECE_BYTES);
        ByteUtils.writeUnsignedVarint(piece.pack(), bytes);
        ByteUtils.writeUnsignedVarint(piece.position(), bytes);
        ByteUtils.writeUnsignedVarint(piece.length(), bytes);
        ByteUtils.writeVarlong(piece.end() - piece.first(), bytes);
        return plus(new Pieces(piece.first(), piece.end(), Arrays.copyOf(bytes.array(), bytes.position())));
    }

    Pieces plus(Pieces later) {
        if (isEmpty() || later.isEmpty()) {
            return isEmpty() ? later : this;
        }
        Check.that(later.first == end, "pieces leave no hole", end, later.first);
        return new Pieces(first, later.end, Bytes.concat(encoded, later.encoded));
    }

    /** Returns this list without the pieces that lie wholly below the offset. */
    public Pieces from(long offset) {
        if (offset >= end || offset <= first) {
            return offset >= end ? NONE : this;
        }
        Cursor cursor = new Cursor();
        long begins = cursor.seek(offset).first();
        return begins == first
                ? this
                : new Pieces(begins, end, Arrays.copyOfRange(encoded, cursor.lastAt, encoded.length));
    }

    /** Returns this list without the offsets from this one on. */
    public Pieces upTo(long offset) {
        if (offset >= end || offset <= first) {
            return offset >= end ? this : NONE;
        }
        Cursor cursor = new Cursor();
        Piece last = cursor.seek(offset - 1);
        return new Pieces(first, last.first(), Arrays.copyOf(encoded, cursor.lastAt))
                .plus(new Piece(last.pack(), last.position(), last.length(), last.first(), offset));
    }

    /** Returns the offset up to which the list of an earlier backup has the same pieces as this one. */
    public long sharedTo(Pieces earlier) {
        Iterator<Piece> others = earlier.from(first).iterator();
        for (Piece piece : this) {
            if (!others.hasNext() || !others.next().equals(piece)) {
                return piece.first();
            }
        }
        return end;
    }

    /** Returns the room that the pieces take in their packs. */
    public long bytes() {
        long sum = 0;
        for (Piece piece : this) {
            sum += piece.length();
        }
        return sum;
    }

    @Override
    public Iterator<Piece> iterator() {
        return new Cursor();
    }

    private final class Cursor extends AbstractIterator<Piece> {
        private final ByteBuffer rest = ByteBuffer.wrap(encoded);
        private long offset = first;
        /** The index in {@link #encoded} of the piece that was returned last. */
        private int lastAt;

        @Override
        protected Piece computeNext() {
            if (!rest.hasRemaining()) {
                return endOfData();
            }
            lastAt = rest.position();
            Piece piece = new Piece(
                    ByteUtils.readUnsignedVarint(rest),
                    ByteUtils.readUnsignedVarint(rest),
                    ByteUtils.readUnsignedVarint(rest),
                    offset,
                    offset + ByteUtils.readVarlong(rest));
            offset = piece.end();
            return piece;
        }

        private Piece seek(long contained) {
            Piece piece = next();
            while (piece.end() <= contained) {
                piece = next();
            }
            return piece;
        }
    }
}
