package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds the offsets of a {@link SourceSnapshot} back until the copy has all records that the source had then, and their
 * transactions have ended. So a group never skips input whose output is missing (M24). Under load the newest snapshot
 * is always ahead of the copy, so the gate keeps an older one until the copy reaches it.
 */
final class OffsetGate {
    /** A last stable offset below the high watermark, and when the driver first saw it there. */
    private record Open(long offset, MonoTime since) {}

    private final long longestTransactionMs;
    private Map<PartitionId, Open> open = Map.of();
    /** Null if no snapshot waits. */
    private SourceSnapshot waiting;

    private String heldBy = "";

    OffsetGate(long longestTransactionMs) {
        this.longestTransactionMs = longestTransactionMs;
    }

    /**
     * Returns the newest snapshot whose offsets may be committed, or null.
     *
     * @param fresh null if the source does not answer
     */
    SourceSnapshot pass(SyncRound round, SourceSnapshot fresh, Map<PartitionId, MirrorProgress> progress) {
        watchTransactions(progress, round.local().now());
        heldBy = fresh == null ? "the source cannot be read" : obstacle(round, fresh, progress);
        if (heldBy.isEmpty()) {
            waiting = null;
            return fresh;
        }
        SourceSnapshot passed =
                waiting != null && obstacle(round, waiting, progress).isEmpty() ? waiting : null;
        if (fresh != null && (waiting == null || passed != null)) {
            heldBy = "";
        }
        if (waiting == null
                || passed != null
                || (fresh != null && (fresh.fallsShortOf(waiting) || lacksEnds(waiting)))) {
            waiting = fresh;
        }
        return passed;
    }

    /** Says why the offsets of no snapshot could be committed for a whole round; empty if some could. */
    String heldBy() {
        return heldBy;
    }

    /** Drops the waiting snapshot, whose offsets may mean other records after a change of the mirror. */
    void reset() {
        waiting = null;
        heldBy = "";
    }

    private static boolean lacksEnds(SourceSnapshot snapshot) {
        return !snapshot.unread().isEmpty()
                || snapshot.topics().values().stream()
                        .flatMap(topic -> topic.ends().stream())
                        .anyMatch(end -> end.offset() < 0);
    }

    private void watchTransactions(Map<PartitionId, MirrorProgress> progress, MonoTime now) {
        Map<PartitionId, Open> before = open;
        open = new HashMap<>();
        progress.forEach((id, row) -> {
            if (row.stableOffset() < row.highWatermark()) {
                Open known = before.get(id);
                open.put(
                        id,
                        known != null && known.offset() == row.stableOffset()
                                ? known
                                : new Open(row.stableOffset(), now));
            }
        });
    }

    /** Names the first topic or partition whose copy lacks records of the snapshot; empty if none does. */
    private String obstacle(SyncRound round, SourceSnapshot snapshot, Map<PartitionId, MirrorProgress> progress) {
        if (!snapshot.unread().isEmpty()) {
            return snapshot.unread().get(0);
        }
        for (var entry : snapshot.topics().entrySet()) {
            String name = entry.getKey();
            TopicState copy = round.copyOf(name, entry.getValue());
            if (round.local().image().topic(name) == null) {
                return "topic " + name + " has no copy yet";
            }
            List<EpochAndOffset> ends = entry.getValue().ends();
            for (int i = 0; copy != null && i < ends.size(); i++) {
                PartitionId id = new PartitionId(copy.id(), i);
                String lack = lack(
                        progress.get(id),
                        ends.get(i).offset(),
                        open.get(id),
                        round.local().now());
                if (lack != null) {
                    return name + "-" + i + " " + lack;
                }
            }
        }
        return "";
    }

    private String lack(MirrorProgress row, long end, Open transaction, MonoTime now) {
        if (row == null || row.source() == null) {
            return "has no leader here that copies it";
        } else if (row.stopped()) {
            return null;
        } else if (end < 0) {
            return "has no leader at the source that answers";
        } else if (row.highWatermark() < end) {
            return "is at offset " + row.highWatermark() + " of " + end;
        } else if (row.source().highWatermark() < 0) {
            return "has not yet been compared with its source";
        } else if (row.stableOffset() < end && now.since(transaction.since()) <= longestTransactionMs) {
            return "has an open transaction at offset " + row.stableOffset();
        }
        return null;
    }
}
