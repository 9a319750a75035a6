package io.tidemark.broker.storage.log;

import io.tidemark.model.EpochHistory;
import java.io.IOException;

/**
 * Keeps the start offset of each leader epoch of a log, in memory and in the checkpoint file. The file differs only
 * from a raise of the log start offset, or an announced epoch, until it is written the next time.
 *
 * <p>A new log has no such file. Its name is durable before the first batch is written, and it is never deleted. So an
 * empty log without the file has never had a record, even after a loss of power (R5.24).
 */
final class StoredEpochs {
    private final EpochCheckpoint checkpoint;
    private EpochHistory history;
    private boolean dirty;
    /** True if the file lacks the latest epoch, which has no batch yet. */
    private boolean announced;
    /** True until the file is written for the first time. */
    private boolean absent;

    /**
     * @param history the content of the checkpoint
     * @param absent true if there is no such file
     */
    StoredEpochs(EpochCheckpoint checkpoint, EpochHistory history, boolean absent) {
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

    /**
     * See {@link SegmentLog#persistEpochs}. Returns true if the file was replaced; the directory must then be synced to
     * make it durable.
     */
    boolean writeAhead(EpochHistory changed) throws IOException {
        if (!dirty && !announced && changed.equals(history)) {
            return false;
        }
        if (absent) {
            checkpoint.write(changed);
        } else {
            checkpoint.writeAhead(changed);
        }
        wrote(changed);
        return true;
    }

    /** Stores the history of a log that was cut (R6.22). Durable on return. */
    void cut(EpochHistory shorter) throws IOException {
        if (absent && shorter.isEmpty()) {
            history = shorter;
            dirty = false;
            announced = false;
        } else if (dirty || announced || !shorter.equals(history)) {
            checkpoint.write(shorter);
            wrote(shorter);
        }
    }

    private void wrote(EpochHistory written) {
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
    void announce(EpochHistory changed) {
        announced |= !changed.equals(history);
        history = changed;
    }

    boolean hasAnnounced() {
        return announced;
    }

    /** True if the file has epochs below the log start offset. */
    boolean hasDropped() {
        return dirty;
    }
}
