package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * The compaction state of one log. It tracks how far the log is compacted, and applies the results of the cleaner's
 * rounds, of repairs and of the scrubber. {@link Settlement} explains the settled and purged offsets. Called on the
 * partition loop only, except for methods marked "Blocking" and those that any thread may call.
 */
public final class CleanedLog {
    final Completeness completeness;
    final SettlementFile settled;
    private final PartitionId id;
    private final SegmentList segments;
    private final OffsetIndex index;
    private final LogReader reader;
    private final FlushProgress flushes;
    private final StoredEpochs epochs;
    private volatile long firstDirty;
    /** The number of repairs, each of which may bring records that a running round has not seen. */
    private int repairs;

    /** The offset of the last batch that a round could not unpack; -1 if none is known. */
    private long unreadable = -1;

    /** The log end offset at the cleaner's last check; -1 before the first. */
    private long quietAt = -1;

    /** The wall clock when the cleaner first saw that offset. */
    private long quietSinceMs;

    CleanedLog(
            PartitionId id,
            SegmentList segments,
            OffsetIndex index,
            LogReader reader,
            FlushProgress flushes,
            StoredEpochs epochs,
            Completeness completeness,
            SettlementFile settled) {
        this.flushes = flushes;
        this.epochs = epochs;
        this.id = id;
        this.segments = segments;
        this.index = index;
        this.reader = reader;
        this.completeness = completeness;
        this.settled = settled;
    }

    /** The offset at which the last round ended (G1.3); 0 before the first. Any thread may call this. */
    public long firstDirty() {
        return firstDirty;
    }

    public void firstDirty(long offset) {
        firstDirty = offset;
    }

    /**
     * The log is complete if it ends at or above this offset (G1.37), below which all records were committed. 0 if
     * nothing was compacted. Any thread may call this.
     */
    public long completeFrom() {
        return completeness.completeFrom();
    }

    /** Returns the highest offset at or below {@code end} at which the log is complete; 0 if there is none. */
    public long completeEnd(long end) {
        return completeness.completeEnd(end);
    }

    /**
     * Blocking: records that the log, which ends at {@code end}, is complete from {@code offset} on. A higher offset
     * announces compacted batches of the leader. The same offset accepts the log as it is.
     */
    public void completeFrom(long end, long offset) throws IOException {
        if (offset > end) {
            completeness.copies(end, offset);
        } else {
            // The log may lack the later record for which a round would remove a settled value (G1.34).
            settled.cutAt(Math.min(end, settlement().purgedTo()));
            completeness.reset(end);
        }
    }

    /** Any thread may call this. */
    public Settlement settlement() {
        return settled.settlement();
    }

    /** See {@link Settlement#forgottenBelow}. Any thread may call this. */
    long forgottenBelow() {
        return settlement().forgottenBelow();
    }

    /** Blocking: stores the settlement with which the log takes its leader's batches (G1.33). */
    public void copies(Settlement changed) throws IOException {
        settled.store(changed, Removables.unseenFrom(0));
    }

    /**
     * Lets a round over these segments settle the log, and purge it below the bound (G1.30).
     *
     * @param nowMs wall clock
     * @param uncountedMs see {@link Settling}
     */
    public void allowSettling(SealedLog sealed, long bound, long nowMs, long uncountedMs) {
        if (sealed.logEnd != quietAt) {
            quietAt = sealed.logEnd;
            quietSinceMs = nowMs;
        }
        long obstacle = sealed.segments().stream()
                .filter(sealed::awaitsRepair)
                .mapToLong(SealedSegment::base)
                .findFirst()
                .orElse(unreadable >= segments.first().base() ? unreadable : -1);
        Settlement now = settlement();
        sealed.settles(new Settling(
                nowMs,
                uncountedMs,
                now.settledTo(),
                now.removableTo(bound),
                settled.removables(),
                nowMs - quietSinceMs,
                obstacle));
    }

    /**
     * True while the log is not synced up to the settled offset that it has taken over: no {@link #swap} may purge it.
     */
    public boolean copyAwaitsSync() {
        return settlement().settledTo() > flushes.recoveryPoint();
    }

    /**
     * Returns the task that puts a finished segment in the place of its originals. Returns nothing if the log was
     * truncated or moved since the round began (G1.55), if one of the originals has left it, or if a deleted record
     * could return (G3.5).
     *
     * @param cleanedTo the records that replace the removed ones are below this offset, and so are their markers
     */
    public Optional<SegmentSwap> swap(NewSegment replacement, long cleanedTo) {
        boolean current = replacement.generation == reader.generation()
                && replacement.originals.stream().allMatch(original -> segments.holding(original.base()) == original);
        long synced = flushes.recoveryPoint();
        // The settlement of a log that is still being copied is that of the leader, and only a fetch changes it.
        boolean admitted = copyAwaitsSync()
                ? settlement().and(replacement.settlement).equals(settlement())
                : settlement().admitsInside(replacement.settlement);
        List<Segment> unsynced = cleanedTo > synced ? List.copyOf(segments.from(synced)) : List.of();
        return current && admitted
                ? Optional.of(
                        new SegmentSwap(id, segments, index, completeness, settled, replacement, cleanedTo, unsynced))
                : Optional.empty();
    }

    /**
     * Applies a swap that has succeeded to the list of segments.
     *
     * @param beside closes the originals: that frees their blocks, which takes long for a large file
     */
    public void completed(SegmentSwap swap, Executor beside) {
        epochs.learn(swap.replacement.learned);
        segments.replace(swap.replacement.originals, swap.replacement.summary(), swap.replacement.gaps, beside);
    }

    /** Called when all swaps of a round are completed (G1.54). Returns true if {@link #settle} must follow. */
    public boolean roundEnded(SealedLog began, RoundResult result) {
        if (began.generation != reader.generation() || began.repairs != repairs) {
            return false;
        }
        firstDirty = result.end();
        unreadable = Math.max(unreadable, result.unreadable());
        return result.left() != null;
    }

    /** Stores the result of a round (G1.31). Run it like a swap, on a thread that may block. */
    public void settle(RoundResult result) throws IOException {
        if (result.settled()) {
            completeness.cleans(result.end());
        }
        settled.store(result.settled() ? settlement().afterRound(result.end()) : settlement(), result.left());
    }

    /** Blocking: called after the log was cut at this offset (G1.34). */
    void cutAt(long end) throws IOException {
        settled.cutAt(end);
        unreadable = unreadable < end ? unreadable : -1;
    }

    /** Returns the names of the empty files that repeat the offsets of the two checkpoints (G1.38). */
    List<String> notes() {
        return Stream.concat(completeness.file.notes().stream(), settled.file.notes().stream())
                .toList();
    }

    /** Called after a repair from {@code offset} on, whose source may have kept records that are superseded (G3.5). */
    public void dirtyFrom(long offset) {
        repairs++;
        firstDirty = Math.min(firstDirty, offset);
    }

    /** The number of segments that were repaired since the log was opened. */
    public int repairs() {
        return repairs;
    }

    /** True if the segment is still in the log, which was not cut since {@code seen} was taken. */
    public boolean stillHas(SealedLog seen, SealedSegment sealed) {
        return seen.generation == reader.generation() && segments.holding(sealed.base()) == sealed.segment;
    }
}
