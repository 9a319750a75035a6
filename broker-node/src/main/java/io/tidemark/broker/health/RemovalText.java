package io.tidemark.broker.health;

import io.tidemark.broker.core.replica.SettledBound;
import io.tidemark.broker.storage.compaction.CompactionStatus;
import io.tidemark.broker.storage.log.Removables;
import io.tidemark.broker.storage.log.Settling;
import io.tidemark.model.metadata.PartitionState;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * Explains for {@code /why} and {@code /warnings} when compaction removes the tombstones and transaction markers of a
 * replica, and which replica delays that (G1.35, G1.60). {@link Settling} explains the terms.
 */
final class RemovalText {
    private RemovalText() {}

    /** @param settling null unless the cleaner may remove them */
    static String line(Settling settling, SettledBound bound, PartitionState state, boolean tiered) {
        if (settling == null) {
            return "tombstones and markers stay: their removal needs a clock that agrees with the controllers'";
        }
        Removables left = settling.removables();
        String text = String.format(Locale.ROOT, "tombstones and markers: %,d bytes wait", left.bytes());
        if (left.bytes() > 0) {
            text += ", the first at offset " + left.offset()
                    + (Math.min(left.horizonMs(), left.dueMs()) > settling.judgingMs()
                            ? " until " + Instant.ofEpochMilli(left.horizonMs()) + " (delete.retention.ms)"
                            : left.offset() >= bound.offset()
                                    ? " for a replica"
                                    : left.offset() < settling.removableTo()
                                            ? " for the next round"
                                            : " for the groups and queues that read the topic");
        }
        if (settling.obstacle() >= 0) {
            return text + "; none from offset " + settling.settledTo() + " on goes, because the records at offset "
                    + settling.obstacle() + " are damaged or too large to unpack";
        }
        text += (tiered ? "; the store is compacted" : "; every replica has compacted its log") + " up to offset "
                + bound.offset();
        return bound.holder() < 0 || bound.offset() >= settling.settledTo()
                ? text
                : text + "; " + holder(bound, state) + " holds back the removal of later ones";
    }

    /** Returns a warning if a tombstone or marker stays beyond its horizon, and waiting alone does not end that. */
    static Optional<String> warning(CompactionStatus status, SettledBound bound, PartitionState state) {
        Settling settling = status.backlog() == null ? null : status.backlog().settling();
        if (settling == null || !settling.heldBack()) {
            return Optional.empty();
        } else if (settling.obstacle() >= 0) {
            return Optional.of(
                    "tombstones and markers are overdue (delete.retention.ms), because the records at offset "
                            + settling.obstacle()
                            + " are damaged or too large to unpack; repair the log, or delete these records (kafka-delete-records)");
        } else if (bound.holder() < 0 || !isOutside(bound, state)) {
            return Optional.empty();
        }
        return Optional.of(holder(bound, state) + " holds back the removal of tombstones and markers, which was due at "
                + Instant.ofEpochMilli(settling.removables().horizonMs())
                + " (delete.retention.ms); start that broker, or move its replica to another one");
    }

    private static String holder(SettledBound bound, PartitionState state) {
        return "broker " + bound.holder() + (isOutside(bound, state) ? ", which is not in the ISR," : "");
    }

    private static boolean isOutside(SettledBound bound, PartitionState state) {
        return !state.isr().contains(bound.holder());
    }
}
