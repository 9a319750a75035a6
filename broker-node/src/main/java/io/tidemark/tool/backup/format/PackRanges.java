package io.tidemark.tool.backup.format;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.tidemark.model.Check;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * An immutable list of the pieces of one partition, each of which begins where the one before ends. Hundreds of backups
 * of thousands of partitions have millions of pieces, so the list stays in its stored form of about nine bytes a piece.
 * Those of a large catalog are not even on the heap.
 */
public final class PackRanges implements Iterable<PackRange> {
    public static final PackRanges NONE = new PackRanges(0, 0, PieceBytes.NONE, 0, 0);

    private static final int VARINTS = 4;
    private static final int MAX_PIECE_BYTES = 3 * 5 + 10;

    /** A cursor reads little at first, because most only look for one of the oldest pieces. */
    private static final int FIRST_READ = 256;

    private static final int LARGEST_READ = 64 << 10;

    final long first;
    final long end;
    /** Four varints for each piece: pack, position, length, and the number of offsets. */
    final PieceBytes encoded;

    /** See {@link #bytes()}. It is kept, because a pass over all pieces of a large catalog takes seconds. */
    private final long bytes;

    private final int lastPack;

    PackRanges(long first, long end, PieceBytes encoded, long bytes, int lastPack) {
        this.bytes = bytes;
        this.lastPack = lastPack;
        this.first = first;
        this.end = end;
        this.encoded = encoded;
    }

    public boolean isEmpty() {
        return encoded.size() == 0;
    }

    /** Returns this list with a piece that begins at its end. */
    public PackRanges plus(PackRange piece) {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_PIECE_BYTES);
        ByteUtils.writeUnsignedVarint(piece.pack(), bytes);
        ByteUtils.writeUnsignedVarint(piece.position(), bytes);
        ByteUtils.writeUnsignedVarint(piece.length(), bytes);
        ByteUtils.writeVarlong(piece.end() - piece.first(), bytes);
        return plus(
                new PackRanges(piece.first(), piece.end(), PieceBytes.of(bytes.flip()), piece.length(), piece.pack()));
    }

    PackRanges plus(PackRanges later) {
        if (isEmpty() || later.isEmpty()) {
            return isEmpty() ? later : this;
        }
        Check.that(later.first == end, "pieces leave no hole", end, later.first);
        return new PackRanges(
                first, later.end, encoded.plus(later.encoded), bytes + later.bytes, Math.max(lastPack, later.lastPack));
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
                : new PackRanges(
                        begins,
                        end,
                        encoded.slice(cursor.lastAt, encoded.size()),
                        bytes - cursor.passedBytes,
                        lastPack);
    }

    /** Returns this list without the offsets from this one on. */
    public PackRanges upTo(long offset) {
        if (offset >= end || offset <= first) {
            return offset >= end ? this : NONE;
        }
        Cursor cursor = new Cursor();
        PackRange last = cursor.seek(offset - 1);
        return new PackRanges(first, last.first(), encoded.slice(0, cursor.lastAt), cursor.passedBytes, lastPack)
                .plus(new PackRange(last.pack(), last.position(), last.length(), last.first(), offset));
    }

    /** Returns the offset up to which the list of an earlier backup has the same pieces as this one. */
    public long sharedTo(PackRanges earlier) {
        PackRanges same = earlier.from(first);
        if (!same.isEmpty() && same.first == first && encoded.startsWith(same.encoded)) {
            return same.end;
        }
        Iterator<PackRange> others = same.iterator();
        for (PackRange piece : this) {
            if (!others.hasNext() || !others.next().equals(piece)) {
                return piece.first();
            }
        }
        return end;
    }

    /** Returns the room that the pieces take in their packs. */
    public long bytes() {
        return bytes;
    }

    /** Returns a number that no pack of these pieces exceeds. */
    public int lastPack() {
        return lastPack;
    }

    /** Returns the newest pieces, oldest first. The last byte of each varint lacks the highest bit, so they can be counted backwards. */
    public List<PackRange> newest(int count) {
        ByteBuffer tail = encoded.read(Math.max(0, encoded.size() - count * MAX_PIECE_BYTES - 1), encoded.size());
        int at = tail.limit();
        for (int ends = 0; at > 0; at--) {
            ends += tail.get(at - 1) >= 0 ? 1 : 0;
            if (ends > VARINTS * count) {
                break;
            }
        }
        PieceBytes wanted = PieceBytes.of(tail.position(at));
        long offsets = Iterables.getLast(new PackRanges(0, 0, wanted, 0, 0), new PackRange(0, 0, 0, 0, 0))
                .end();
        return Lists.newArrayList(new PackRanges(end - offsets, end, wanted, 0, 0));
    }

    @Override
    public Iterator<PackRange> iterator() {
        return new Cursor();
    }

    private final class Cursor extends AbstractIterator<PackRange> {
        private ByteBuffer rest = ByteBuffer.allocate(0);
        /** The index in {@link #encoded} behind {@link #rest}. */
        private int readTo;

        private long offset = first;
        /** The index in {@link #encoded} of the piece that was returned last. */
        private int lastAt;

        /** The length of the pieces that {@link #seek} has passed. */
        private long passedBytes;

        @Override
        protected PackRange computeNext() {
            lastAt = readTo - rest.remaining();
            if (rest.remaining() < MAX_PIECE_BYTES && readTo < encoded.size()) {
                readTo += Math.min(encoded.size() - readTo, Math.min(LARGEST_READ, FIRST_READ + readTo));
                rest = encoded.read(lastAt, readTo);
            }
            if (!rest.hasRemaining()) {
                return endOfData();
            }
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
                passedBytes += piece.length();
                piece = next();
            }
            return piece;
        }
    }
}
