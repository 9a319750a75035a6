package io.tidemark.tool.backup.create;

import com.google.common.collect.Iterables;
import io.tidemark.broker.core.replica.CompactedTo;
import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.Cut;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.PackBlock;
import io.tidemark.tool.backup.format.PackRange;
import io.tidemark.tool.backup.format.PackRanges;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides what the backup of one partition keeps, drops and copies anew, as a follower does for its log (W6, W7). It
 * has no I/O and no clock. A pass copies up to a target offset: the caller begins it with {@link #aim}, and hands over
 * the leader's answers until {@link #arrived} is true. Batches wait here as blocks until they get their place in a
 * pack.
 */
final class PartitionCopy {
    /** The leader's answer to a fetch at {@link #end}. */
    record Answer(int leaderEpoch, long logStart, long highWatermark, CompactedTo compacted, ByteBuffer batches) {}

    private static final int JOINED_PIECES = 64;

    final PartitionId id;

    private final Sizes sizes;
    private final List<PackBlock> unstored = new ArrayList<>();
    private PackRanges pieces;
    private long start;
    private long end;
    private EpochHistory epochs;
    private long completeFrom;
    private Settlement settlement;
    /** The leader epoch of the last answer; -1 if the partition was never read. */
    private int leaderEpoch;

    /** The bytes of the leader's log when the run began; -1 if unknown. */
    private long logBytes = -1;

    /** The offset up to which the cold tier was compacted then. Answers with local records do not tell it. */
    private long coldCompactedTo;

    /** True from the first answer on: a run judges the size of its copy only once. */
    private boolean sizeCompared;
    /** Null in a pass that only catches up. */
    private Cut.End cut;

    private long startAtCut;
    /** The offset at which this pass ends; -1 until a pass without a cut has seen a high watermark. */
    private long goal = -1;

    private boolean arrived;
    /** The number of times that this pass has dropped all batches. */
    private int restarts;
    /** The first offset that the leader had deleted before it was copied; -1 if there is none. */
    private long missedFrom = -1;

    PartitionCopy(PartitionId id, Contents.Log log, PackRanges pieces, Sizes sizes) {
        this.id = id;
        this.sizes = sizes;
        this.pieces = pieces;
        start = log.start();
        end = log.end();
        epochs = EpochHistory.of(log.epochs().stream()
                .map(entry -> new EpochAndOffset(entry.epoch(), entry.offset()))
                .toList());
        completeFrom = log.completeFrom();
        settlement = new Settlement(log.settledTo(), log.purgedTo());
        leaderEpoch = log.leaderEpoch();
    }

    /** Begins a pass that ends at the next high watermark that the leader names. */
    void aim() {
        cut = null;
        goal = -1;
        restarts = 0;
        arrived = false;
    }

    /**
     * Begins a pass that ends at a cut. The log start then stands still, since a group may need the records above it.
     */
    void aim(Cut.End at) {
        cut = at;
        goal = at.highWatermark();
        restarts = 0;
        truncate(goal);
        follow(at.logStart());
        startAtCut = start;
        arrived = mismatch() == null;
    }

    /** Returns why the copy does not show the partition at the cut, so that another cut is needed; null if it does. */
    String mismatch() {
        if (!isComplete()) {
            return "it was compacted beyond the backup's moment";
        }
        if (start > startAtCut) {
            return "records of the backup's moment were deleted before they were copied";
        }
        boolean sameLog = end == cut.highWatermark() && (start == end || epochs.latestEpoch() == cut.lastEpoch());
        return sameLog ? null : "its log changed after the backup's moment";
    }

    /** Takes an answer without an error. Returns false if the next batch is damaged or withheld. */
    boolean fetched(Answer answer) throws IOException {
        long asked = end;
        if (cut == null) {
            follow(answer.logStart());
            goal = goal < 0 ? answer.highWatermark() : goal;
        }
        if (mustBeginAnew(answer)) {
            restart(answer.logStart());
        } else if (cut == null && !sizeCompared) {
            dropSmallPieces(answer.compacted());
        }
        leaderEpoch = answer.leaderEpoch();
        sizeCompared = true;
        if (end == asked && end < limit() && answer.batches().hasRemaining()) {
            take(answer);
        }
        arrived = end >= asked
                && end >= Math.min(answer.highWatermark(), cut == null ? Math.max(goal, completeFrom) : goal);
        return arrived || end != asked;
    }

    private boolean mustBeginAnew(Answer answer) {
        // G1.37: another leader may lack the records for which the last one has removed older ones.
        boolean interrupted = !isComplete() && answer.leaderEpoch() != leaderEpoch;
        boolean comparable =
                !sizeCompared && logBytes >= 0 && Math.max(answer.compacted().completeFrom(), coldCompactedTo) > start;
        boolean wasteful = comparable && pieces.bytes() > Math.max(2 * logBytes, sizes.wasteBytes());
        return interrupted || wasteful;
    }

    /**
     * W3: drops the last pieces if they are many and small, so that they are copied again as one. Otherwise a quiet
     * topic would keep a piece and a file of every run. The first must grow eightfold, so no record is copied often.
     */
    private void dropSmallPieces(CompactedTo leader) {
        List<PackRange> last = pieces.newest(JOINED_PIECES);
        long bytes = last.stream().mapToLong(PackRange::length).sum();
        if (last.size() == JOINED_PIECES
                && bytes <= sizes.fetchBytes()
                && bytes >= 8L * last.get(0).length()
                && last.get(0).first() >= Math.max(completeFrom, leader.completeFrom())) {
            truncate(last.get(0).first());
        }
    }

    private void take(Answer answer) throws IOException {
        ByteBuffer batches = answer.batches();
        BatchHeader first = sound(batches, 0);
        if (first == null) {
            return;
        }
        boolean compacted = answer.compacted().completeFrom() > end;
        if (compacted && !admits(answer.compacted())) {
            restart(answer.logStart());
        } else if (first.baseOffset() == end || start == end) {
            append(batches, first);
        } else if (compacted) {
            // G1.24: compaction has gathered the last copied batch with later ones.
            ByteBuffer rest = BatchBuilder.rest(batches.slice(0, first.sizeInBytes()), end)
                    .slice();
            append(rest, BatchHeader.read(rest, 0));
        } else {
            truncate(first.baseOffset());
        }
    }

    /** G1.33: prepares for compacted batches. Returns false if they may lack the tombstone of a copied record. */
    private boolean admits(CompactedTo leader) {
        Settlement together = settlement.copying(leader.settlement(), start, end);
        if (together == null) {
            return false;
        }
        settlement = together;
        completeFrom = Math.max(completeFrom, leader.completeFrom());
        return true;
    }

    /** Appends the batches up to the cut, or up to the first damaged one. */
    private void append(ByteBuffer batches, BatchHeader first) {
        BatchHeader next = first;
        int at = 0;
        while (next != null) {
            int from = at;
            long offset = next.baseOffset();
            long maxTimestamp = -1;
            do {
                epochs = epochs.assign(next.leaderEpoch(), end);
                maxTimestamp = Math.max(maxTimestamp, next.maxTimestamp());
                end = next.nextOffset();
                at += next.sizeInBytes();
                next = end < limit() ? sound(batches, at) : null;
            } while (next != null && at - from + next.sizeInBytes() <= sizes.blockBytes());
            unstored.add(new PackBlock(id, offset, end, maxTimestamp, batches.slice(from, at - from)));
        }
    }

    /** Returns the header of the batch at that index, if the batch is undamaged and continues the copy; else null. */
    private BatchHeader sound(ByteBuffer batches, int at) {
        if (BatchHeader.sizeIfWhole(batches, at, end) < 0) {
            return null;
        }
        BatchHeader header = BatchHeader.read(batches, at);
        boolean inOrder = header.leaderEpoch() >= epochs.latestEpoch() && header.leaderEpoch() <= leaderEpoch;
        return inOrder && (at == 0 || header.baseOffset() == end) ? header : null;
    }

    private long limit() {
        return cut == null ? Long.MAX_VALUE : cut.highWatermark();
    }

    /** W6: goes back to the last offset that the copy can share with a leader whose log ends that epoch there. */
    void diverged(EpochAndOffset leader) {
        EpochAndOffset own = epochs.endOffsetFor(leader.epoch(), end);
        truncate(Math.min(own.offset(), leader.offset()));
    }

    /** The leader has deleted the copy's end, or has never had it. */
    void outOfRange(long logStart) {
        follow(logStart);
        restart(logStart);
    }

    /** Drops the offsets from this one on. A compacted copy that would be incomplete there starts over (G1.37). */
    void truncate(long offset) {
        if (offset >= end) {
            return;
        }
        end = offset;
        while (!unstored.isEmpty() && Iterables.getLast(unstored).end() > end) {
            end = Math.min(end, unstored.removeLast().first());
        }
        pieces = pieces.upTo(end);
        epochs = epochs.truncateFromEnd(end);
        settlement = settlement.cutAt(end);
        if (end <= start || end < completeFrom) {
            restart(start);
        }
    }

    /** Takes over the leader's log start. A copy that ends below it begins there, so that it has no hole (W6). */
    private void follow(long logStart) {
        if (logStart > end && leaderEpoch >= 0 && missedFrom < 0) {
            missedFrom = end;
        }
        if (logStart >= end || start == end) {
            restart(logStart);
        } else if (logStart > start) {
            start = logStart;
            pieces = pieces.from(start);
            epochs = epochs.truncateFromStart(start);
        }
    }

    private void restart(long offset) {
        restarts += start < end ? 1 : 0;
        unstored.clear();
        pieces = PackRanges.NONE;
        start = offset;
        end = offset;
        epochs = EpochHistory.EMPTY;
        completeFrom = 0;
        settlement = Settlement.NONE;
    }

    /** Writes the waiting blocks as one piece, at the position of a buffer that begins with the pack. */
    void store(int pack, ByteBuffer content) {
        int position = content.position();
        unstored.forEach(block -> block.writeTo(content));
        pieces = pieces.plus(new PackRange(
                pack, position, content.position() - position, unstored.get(0).first(), end));
        unstored.clear();
    }

    int unstoredBytes() {
        return unstored.stream().mapToInt(PackBlock::size).sum();
    }

    /** Records that are in both tiers count twice, which only makes a new copy rarer. */
    void logHas(long localBytes, TierPointer cold) {
        logBytes = localBytes < 0 ? -1 : localBytes + cold.sizeBytes();
        coldCompactedTo = cold.compactedTo();
    }

    /** Estimates the bytes that this pass has yet to copy. */
    long bytesLeft() {
        return logBytes < 0 || goal <= end ? 0 : (long) ((double) logBytes * (goal - end) / (goal - start));
    }

    /** False if the copy may lack keys, because it ends within the compacted part of the leader's log (G1.37). */
    boolean isComplete() {
        return end >= completeFrom;
    }

    boolean arrived() {
        return arrived;
    }

    int restarts() {
        return restarts;
    }

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    int lastEpoch() {
        return epochs.latestEpoch();
    }

    PackRanges pieces() {
        return pieces;
    }

    /** Tells the user of offsets that no backup has. */
    Optional<String> missed() {
        return missedFrom < 0
                ? Optional.empty()
                : Optional.of("records from offset " + missedFrom
                        + " on were deleted before they were copied, so it begins at " + start
                        + "; back up more often, or keep records longer");
    }

    Contents.Log log(String problem) {
        return new Contents.Log(
                start,
                end,
                leaderEpoch,
                epochs.entries().stream()
                        .map(entry -> new Contents.Epoch(entry.epoch(), entry.offset()))
                        .toList(),
                completeFrom,
                settlement.settledTo(),
                settlement.purgedTo(),
                problem);
    }
}
