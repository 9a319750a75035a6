package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.model.Check;
import io.tidemark.model.EpochGuesses;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the file that is to replace some sealed segments, under a name that recovery deletes (G1.52). It ends with
 * {@link #finish} and a {@link SegmentSwap}, or with {@link #discard}. All methods block; one thread at a time.
 */
public final class NewSegment {
    public static final String SUFFIX = ".cleaned";

    /** G1.57: one sync of a whole segment would make all other syncs of the disk wait. */
    private static final int SYNC_BYTES = 16 << 20;

    private static final int BUFFER_BYTES = 64 << 10;

    final Path path;
    final long base;
    final int generation;
    final boolean repairs;
    final List<Segment> originals = new ArrayList<>();
    final MemoryIndex index = new MemoryIndex();
    /** Damage that a repair has left as it is. */
    final List<Gap> gaps = new ArrayList<>();
    /** The leader epochs of the batches that a repair has brought back for guessed offsets. */
    final List<EpochGuesses.Run> learned = new ArrayList<>();

    /** How the batches of this file change the settlement of the log. */
    Settlement settlement = Settlement.NEUTRAL;

    private final Disk disk;
    private final Disk.File file;
    private final int indexSpacing;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private int size;
    private int written;
    private int synced;
    private long end;
    private long originalsEnd;
    private long originalsMs = -1;
    private long arrivedMs = -1;
    private long maxTimestamp = -1;
    private int lastEpoch = -1;

    /**
     * @param repairs true for the file of a repair, whose name differs from that of a round
     * @param moves is part of the name too, because the cleaner of the log's former disk may still be at work
     */
    NewSegment(SegmentList files, boolean repairs, long base, int indexSpacing, int generation, int moves)
            throws IOException {
        this.repairs = repairs;
        this.disk = files.disk();
        this.path = files.directory()
                .resolve(
                        Segment.fileName(base) + (repairs ? ".repair" : "") + (moves == 0 ? "" : "." + moves) + SUFFIX);
        this.base = base;
        this.end = base;
        this.originalsEnd = base;
        this.indexSpacing = indexSpacing;
        this.generation = generation;
        this.file = disk.create(path);
    }

    /** Adds the next of the segments that this one replaces. */
    public void replaces(SealedSegment original) throws IOException {
        Check.that(original.base() == originalsEnd, "replaced segments are neighbours", original.base(), originalsEnd);
        originals.add(original.segment);
        originalsEnd = original.end();
        originalsMs = Math.max(originalsMs, original.agesFromMs());
        arrivedMs = Math.max(arrivedMs, original.arrivedMs());
    }

    /** Called if batches come from another replica, or if a round has purged them (G1.32, G3.5). */
    public void takes(Settlement batches) {
        settlement = settlement.and(batches);
    }

    /** Appends the batch that {@code bytes} has at the index {@code at}. */
    public void append(ByteBuffer bytes, int at) throws IOException {
        BatchHeader header = BatchHeader.read(bytes, at);
        Check.that(
                header.isPlausible() && header.baseOffset() == end,
                "a batch begins where the one before ends (G1.20)",
                header.baseOffset(),
                end);
        index.offer(end, size, maxTimestamp, indexSpacing);
        maxTimestamp = Math.max(maxTimestamp, header.newestRecordMs());
        end = header.nextOffset();
        lastEpoch = header.leaderEpoch();
        size = Math.addExact(size, header.sizeInBytes());
        ByteBuffer batch = bytes.slice(at, header.sizeInBytes());
        if (batch.remaining() <= buffer.remaining()) {
            buffer.put(batch);
            return;
        }
        write(buffer.flip(), batch);
        if (written - synced >= SYNC_BYTES) {
            file.sync();
            synced = written;
        }
    }

    /** Copies damaged bytes, which stand for the offsets from the present end up to that of the gap. */
    void appendDamage(Disk.File source, int from, Gap gap) throws IOException {
        int start = size;
        write(buffer.flip());
        for (int at = from; at < gap.end(); at += BUFFER_BYTES) {
            size += source.read(buffer.limit(Math.min(BUFFER_BYTES, gap.end() - at)), at);
            write(buffer.flip());
        }
        gaps.add(gap.rest(end, start, size));
        end = gap.offsets().to();
    }

    /** The leader epoch of the last batch; -1 before the first. */
    public int lastEpoch() {
        return lastEpoch;
    }

    private void write(ByteBuffer... rest) throws IOException {
        file.write(rest, written);
        written = size;
        buffer.clear();
    }

    /** In bytes. */
    public int size() {
        return size;
    }

    /** Syncs and closes the file. Its records keep their arrival time, or rewritten ones would never expire (G2.20). */
    public void finish() throws IOException {
        Check.that(end == originalsEnd, "a new segment has all offsets of its originals (G1.20)", end, originalsEnd);
        write(buffer.flip());
        file.sync();
        file.close();
        if (arrivedMs >= 0 && arrivedMs != Long.MAX_VALUE) {
            disk.setWrittenMs(path, arrivedMs);
        }
    }

    /** Deletes the file, unless a swap has taken it. */
    public void discard() throws IOException {
        file.close();
        disk.delete(path);
    }

    /** A segment without records keeps the age of its originals, so that it does not hold back retention. */
    SegmentSummary summary() {
        return new SegmentSummary(
                size, end, maxTimestamp, lastEpoch, maxTimestamp < 0 ? originalsMs : -1, gaps.isEmpty() ? -1 : 0);
    }

    /** True if this must replace no further segment, because the swap keeps all originals open (R10.10). */
    public boolean isFull() {
        return originals.size() > disk.openFiles().limit() / 4;
    }

    /** Notes the leader epoch of offsets for which the log has only a guess (G3.15). */
    public void learns(EpochGuesses.Run run) {
        run.addTo(learned);
    }
}
