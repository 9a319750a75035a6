package io.tidemark.broker.core.replica;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.PartitionState;

/**
 * The rules that keep the epoch history of a mirrored log equal to the source's, at leaders and followers (M10). A
 * topic may have been writable before it is mirrored, and its log start offset may reach its end.
 */
final class MirroredLog {
    private MirroredLog() {}

    /** True while a mirror copies the partition. */
    static boolean is(PartitionState state) {
        return state.copy().copied() && state.copy().mirrored();
    }

    /** True while a restore copies the partition. */
    static boolean isRestore(PartitionState state) {
        return state.copy().copied() && !state.copy().mirrored();
    }

    /** Drops an epoch without records, which the source need not know. */
    static void dropEmptyEpoch(LogView log, Effects effects) {
        EpochHistory written = log.epochs().truncateFromEnd(log.end());
        if (!written.equals(log.epochs())) {
            log.epochs(written);
            effects.add(new Effect.PersistEpochs(written));
        }
    }

    /**
     * Prepares the log for a new epoch. Without a history nothing tells the epoch of deleted batches that are still in
     * the files, and recovery would truncate the log at a filler with a lower one.
     */
    static void beforeEpoch(LogView log, PartitionState state, Effects effects) {
        if (state.copy().mirrored() && log.epochs().isEmpty()) {
            effects.add(new Effect.DropDeleted());
        }
    }

    /**
     * Truncates a leader's log as a rewind has ordered, and sets the records aside (M18). Returns false if no
     * truncation is due.
     */
    static boolean rewind(LogView log, PartitionState state, Effects effects) {
        long target = state.copy().cutAt();
        if (target == CopyState.NO_TRUNCATION || target >= log.end()) {
            return false;
        }
        String reason = "the mirror was rewound to a source that lacks them";
        if (log.logStart() < log.end()) {
            effects.add(new Effect.SetAside(target, reason));
        }
        effects.sayAlways("truncating the offsets %d to %d: %s", target, log.end() - 1, reason);
        effects.add(new Effect.Truncate(target, reason));
        return true;
    }
}
