package io.tidemark.broker.storage.log;

import io.tidemark.model.EpochGuesses;
import io.tidemark.model.EpochHistory;
import java.io.IOException;
import java.util.List;

/**
 * Keeps the start offset of each leader epoch of a log, in memory and in the checkpoint file. The file differs only
 * from a raise of the log start offset, or an announced epoch, until it is written the next time.
 *
 * <p>A new log has no such file. Its name is durable before the first batch is written, and it is never deleted. So an
 * empty log without the file has never had a record, even after a loss of power (R5.24).
 *
 * <p>A log that acknowledges only durable records <em>owes</em> a new epoch to the file until its next flush or roll. A
 * recovery finds such an epoch in the batches, because it scans all that were written since (J11).
 *
 * <p>The file has only the epochs behind the last guess. So each start rebuilds the history, and finds the guesses
 * again, until a repair has replaced them (G3.15).
 */
final class StoredEpochs {
    private final EpochCheckpoint checkpoint;
    private EpochHistory history;
    private volatile EpochGuesses guesses;
    private boolean dirty;
    /** True if the file lacks the latest epoch, which has no batch yet. */
    private boolean announced;
    /** True until the file is written for the first time. */
    private boolean absent;

    /** The newest history that was owed to the file; null if there was none. */
    private volatile EpochHistory owed;

    /** The last value of {@link #owed} that the file has, or has replaced. Guarded by this. */
    private EpochHistory paid;

    /**
     * @param history as recovery has found it
     * @param absent true if there is no such file
     */
    StoredEpochs(EpochCheckpoint checkpoint, EpochHistory history, EpochGuesses guesses, boolean absent) {
        this.guesses = guesses;
        this.checkpoint = checkpoint;
        this.history = history;
        this.absent = absent;
    }

    boolean isAbsent() {
        return absent;
    }

    EpochHistory history() {
        return history;
    }

    EpochGuesses guesses() {
        return guesses;
    }

    /** Takes the epochs that a repair has found for guessed offsets. The file is written later. */
    void learn(List<EpochGuesses.Run> runs) {
        guesses = guesses.with(runs);
        history = guesses.correct(history);
        dirty |= !runs.isEmpty();
    }

    /**
     * See {@link SegmentLog#persistEpochs}. Returns true if the file was replaced; the directory must then be synced to
     * make it durable.
     */
    synchronized boolean writeAhead(EpochHistory given) throws IOException {
        // A repair may have ended since the replica derived that history.
        EpochHistory changed = guesses.correct(given);
        if (!dirty && !announced && changed.equals(history)) {
            return false;
        }
        if (absent) {
            checkpoint.write(certainPart(changed));
        } else {
            checkpoint.writeAhead(certainPart(changed));
        }
        wrote(changed);
        return true;
    }

    /**
     * Stores the history of a log that was truncated (R6.22). Durable on return.
     *
     * @param keptTo the log has kept its batches below this offset
     */
    synchronized void cut(EpochHistory shorter, long keptTo) throws IOException {
        guesses = guesses.below(keptTo);
        if (absent && shorter.isEmpty()) {
            history = shorter;
            dirty = false;
            announced = false;
        } else if (dirty || announced || !shorter.equals(history)) {
            checkpoint.write(certainPart(shorter));
            wrote(shorter);
        }
    }

    private EpochHistory certainPart(EpochHistory whole) {
        return guesses.certainPart(whole, Long.MAX_VALUE);
    }

    /** Takes the announced epoch for stored, although {@link #storeOwed} is still to come. */
    void owe() {
        owed = certainPart(history);
        absent = false;
        announced = false;
    }

    /** Blocking: writes the file if it lacks an epoch that has batches. A flush and a roll may call this at the same time. */
    synchronized void storeOwed() throws IOException {
        EpochHistory due = owed;
        if (due != null && !due.equals(paid)) {
            checkpoint.writeAhead(due);
            paid = due;
        }
    }

    private void wrote(EpochHistory written) {
        owed = null;
        paid = null;
        history = written;
        absent = false;
        dirty = false;
        announced = false;
    }

    /** Drops the epochs that end at or below {@code offset}. The file is written later. */
    void dropBelow(long offset) {
        EpochHistory shorter = history.truncateFromStart(offset);
        dirty |= !shorter.equals(history);
        history = shorter;
    }

    /** See {@link SegmentLog#announceEpochs}. */
    void announce(EpochHistory given) {
        EpochHistory changed = guesses.correct(given);
        announced |= !changed.equals(history);
        history = changed;
    }

    boolean hasAnnounced() {
        return announced;
    }

    /** True if the file has epochs below the log start offset, or lacks some that a repair has found. */
    boolean isOutdated() {
        return dirty;
    }
}
