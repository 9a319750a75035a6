package io.tidemark.broker.storage.log;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.CopyState;
import java.util.List;

/**
 * Knows which batches of a log were copied from another log, by a mirror or by a restore from a backup. The files do
 * not tell: the metadata names the first leader epoch that producers wrote here. Called on the partition loop only.
 */
public final class LogOrigin {
    private final SegmentLog log;
    /** Batches of lower leader epochs were copied from another log (M23); 0 if none were. */
    private int firstOwnEpoch;
    /** True if a mirror has copied them. Their producers may move here, and go on with their sequences. */
    private boolean mirrored;
    /** The deleted batches below this offset may have been copied. The states of their producers outlive them. */
    private long deletedCopiesEnd;

    LogOrigin(SegmentLog log) {
        this.log = log;
    }

    /** Applies what the metadata says about the copy. */
    public void update(CopyState copy) {
        mirrored = copy.mirrored();
        int epoch = mirrored && copy.copied() ? Integer.MAX_VALUE : copy.firstOwnEpoch();
        if (epoch != firstOwnEpoch) {
            firstOwnEpoch = epoch;
            deletedCopiesEnd = log.logStartOffset();
        }
    }

    /**
     * Returns the offset from which the sequences of producers count (M21). Nothing tells whether batches were copied
     * that were deleted before the log was opened, so theirs do not count either: a false duplicate would lose records.
     */
    public long sequencesFrom() {
        return mirrored ? 0 : Math.max(copiedEnd(), Math.min(deletedCopiesEnd, log.logStartOffset()));
    }

    /** Returns the offset at which the batches that were copied from another log end; 0 if the log has none. */
    public long copiedEnd() {
        if (firstOwnEpoch == 0
                || log.epochs().isEmpty()
                || log.epochs().entries().get(0).epoch() >= firstOwnEpoch) {
            return 0;
        }
        List<EpochAndOffset> entries = log.epochs().entries();
        long end = log.stagedEndOffset();
        for (int i = entries.size() - 1; entries.get(i).epoch() >= firstOwnEpoch; i--) {
            end = entries.get(i).offset();
        }
        return end;
    }

    /** Called before the log start offset rises, while the epochs still tell where the copied batches end. */
    void beforeDeletion() {
        deletedCopiesEnd = sequencesFrom();
    }

    /** Called after the log has started over. It may know producers whose batches it does not have. */
    void startedOver() {
        deletedCopiesEnd = firstOwnEpoch > 0 && log.producers().size() > 0 ? log.logStartOffset() : 0;
    }
}
