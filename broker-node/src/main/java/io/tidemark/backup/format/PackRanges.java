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
public final class PackRanges implements Iterable<PackRange> {
    public static final PackRanges NONE = new PackRanges(0, 0, new byte[0]);

    private static final int MAX_PIECE_BYTES = 3 * 5 + 10;

    final long first;
    final long end;
    /** Four varints for each piece: pack, position, length, and the number of offsets. */
    final byte[] encoded;

    PackRanges(long first, long end, byte[] encoded) {
        this.first = first;
        this.end = end;
        this.encoded = encoded;
    }

    public boolean isEmpty() {
        return encoded.length == 0;
    }

    /** Returns this list with a piece that begins at its end. */
    public PackRanges plus(PackRange piece) {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_PIECE_BYTES);
        ByteUtils.writeUnsignedVarint(piece.pack(), bytes);
        ByteUtils.writeUnsignedVarint(piece.position(), bytes);
        ByteUtils.writeUnsignedVarint(piece.length(), bytes);
        ByteUtils.writeVarlong(piece.end() - piece.first(), bytes);
        return plus(new PackRanges(piece.first(), piece.end(), Arrays.copyOf(bytes.array(), bytes.position())));
    }

    PackRanges plus(PackRanges later) {
        if (isEmpty() || later.isEmpty()) {
            return isEmpty() ? later : this;
        }
        Check.that(later.first == end, "pieces leave no hole", end, later.first);
        return new PackRanges(first, later.end, Bytes.concat(encoded, later.encoded));
    }

    /** Returns this list without the pieces that lie wholly below the offset. */
    public PackRanges from(long offset) {
        if (offset >= end || offset <= first) {
            return offset >= end ? NONE : this;
        }
        Cursor cursor = new Cursor();
        long begins = cursor.seek(offset).first();
        return begins == first
                ? this
                : new PackRanges(begins, end, Arrays.copyOfRange(encoded, cursor.lastAt, encoded.length));
    }

    /** Returns this list without the offsets from this one on. */
    public PackRanges upTo(long offset) {
        if (offset >= end || offset <= first) {
            return offset >= end ? this : NONE;
        }
        Cursor cursor = new Cursor();
        PackRange last = cursor.seek(offset - 1);
        return new PackRanges(first, last.first(), Arrays.copyOf(encoded, cursor.lastAt))
                .plus(new PackRange(last.pack(), last.position(), last.length(), last.first(), offset));
    }

    /** Returns the offset up to which the list of an earlier backup has the same pieces as this one. */
    public long sharedTo(PackRanges earlier) {
        Iterator<PackRange> others = earlier.from(first).iterator();
        for (PackRange piece : this) {
            if (!others.hasNext() || !others.next().equals(piece)) {
                return piece.first();
            }
        }
        return end;
    }

    /** Returns the room that the pieces take in their packs. */
    public long bytes() {
        long sum = 0;
        for (PackRange piece : this) {
            sum += piece.length();
        }
        return sum;
    }

    @Override
    public Iterator<PackRange> iterator() {
        return new Cursor();
    }

    private final class Cursor extends AbstractIterator<PackRange> {
        private final ByteBuffer rest = ByteBuffer.wrap(encoded);
        private long offset = first;
        /** The index in {@link #encoded} of the piece that was returned last. */
        private int lastAt;

        @Override
        protected PackRange computeNext() {
            if (!rest.hasRemaining()) {
                return endOfData();
            }
            lastAt = rest.position();
            PackRange piece = new PackRange(
                    ByteUtils.readUnsignedVarint(rest),
                    ByteUtils.readUnsignedVarint(rest),
                    ByteUtils.readUnsignedVarint(rest),
                    offset,
                    offset + ByteUtils.readVarlong(rest));
            offset = piece.end();
            return piece;
        }

        private PackRange seek(long contained) {
            PackRange piece = next();
            while (piece.end() <= contained) {
                piece = next();
            }
            return piece;
        }
    }
}
