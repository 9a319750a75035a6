package io.tidemark.broker.core.tier;

import java.util.List;

/**
 * The state of one partition's tier, as its leader last saw it.
 *
 * @param waitingOffset the first offset that is due for the store and is not there; -1 if there is none
 * @param waitingBytes the size of the {@code waitingSegments}, which are closed and due for the store
 * @param problem null if there is none
 * @param missing the first of the files that the last sweep did not find, or found with a wrong size
 * @param spares true if local retention rests, because the disks have records of missing files
 * @param deadBytes the size of the {@code deadFiles}, which are still to be deleted
 */
public record TierStatus(
        long waitingOffset,
        long waitingBytes,
        int waitingSegments,
        Problem problem,
        List<String> missing,
        boolean spares,
        int deadFiles,
        long deadBytes) {

    /** The reasons why uploads or deletions wait. */
    public enum Reason {
        /** A call to the store has failed, or has returned a damaged file. */
        STORE,
        /** The store lacks the cluster's id (H5). */
        WRONG_STORE,
        /** The store and the metadata contradict each other, so an operator must act (H15). */
        OUTDATED_POINTER,
        /** The controllers have not accepted the commit. */
        COMMIT,
        /** The next records cannot be read from the leader's disk. */
        LOCAL_LOG,
        OPEN_TRANSACTION
    }

    /** @param sinceMs the wall time at which the reason first applied */
    public record Problem(Reason reason, String text, long sinceMs) {}
}
