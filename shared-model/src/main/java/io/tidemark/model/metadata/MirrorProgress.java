package io.tidemark.model.metadata;

/**
 * The state of one partition of a mirror, as its leader sees it. Brokers gather these values for the mirror's status.
 *
 * @param topicId the local id. A broker that lags may still report a former topic of this name, in the same leader epoch
 * @param fork the offset at which the copied batches end; -1 until the switch. Only an upper bound if it equals a log start
 *     offset above 0
 * @param source null unless the partition is being copied
 * @param stop null unless something at the source keeps the partition from copying
 */
public record MirrorProgress(
        String topic,
        String topicId,
        int partition,
        int leaderEpoch,
        CopyState.Mode mode,
        long logStart,
        long stableOffset,
        long highWatermark,
        long logEnd,
        long fork,
        int openTransactions,
        Source source,
        Stop stop) {
    /**
     * The source answers even an idle copy twice a second. After this long without an answer it may have any records.
     */
    private static final long FRESH_MS = 5_000;

    /**
     * The leader's view of the source. Another leader inherits only the {@link MirroredTopic.Finding}.
     *
     * @param highWatermark the source's; -1 until the source has confirmed that the logs do not diverge
     * @param pendingStart a log start offset of the source that the copy has yet to adopt, or -1 (M13)
     * @param delayMs for how long, at most, the leader has known of records that are not committed here
     * @param contactAgoMs the time since the source's last answer; -1 if it has never answered
     * @param lostOffsets the offsets that the source deleted before they were copied
     * @param waitsFor the reason for a pause that needs no rewind, in words that follow "waits for"; or null
     */
    public record Source(
            long highWatermark, long pendingStart, long delayMs, long contactAgoMs, long lostOffsets, String waitsFor) {
        private static final String COMPARISON =
                "a second reading of the source, which shows whether compaction there has removed a tombstone too early";

        /**
         * Returns the {@link #waitsFor} of a copy that is being compared with its source, because it may have missed a
         * tombstone. {@code other} is a further reason for its wait, or null.
         */
        public static String withComparison(String other) {
            return other == null ? COMPARISON : other + ", and for " + COMPARISON;
        }

        /** True until the leader knows whether the copy has missed a tombstone or a marker (M20). */
        public boolean doubted() {
            return waitsFor != null && waitsFor.endsWith(COMPARISON);
        }
    }

    /**
     * Says why a partition is not copied, and what a rewind would do about it (M18).
     *
     * @param cutAt the offset from which the copy has records that the source lacks, or -1
     * @param anew true if a rewind must copy the whole topic again
     */
    public record Stop(Cause cause, String reason, long cutAt, boolean anew) {}

    public enum Cause {
        /** The source lacks records that the copy has (M17). */
        DIVERGED,
        /** The source has deleted records that a protected copy lacks (M13). */
        OVERTAKEN,
        /** The source may have removed tombstones or markers that the copy lacks (M20). */
        LATE,
        /** The source sends a batch that no log may have. */
        DAMAGED,
        SOURCE_DELETED,
        /** The source has another topic of the same name (M19). */
        SOURCE_REPLACED,
        /** The source cannot be reached, or refuses the requests. This says nothing about its log. */
        SOURCE_FAILS
    }

    /** True if the leader of that topic and leader epoch has made this report. */
    public boolean isFrom(String id, int epoch) {
        return topicId.equals(id) && leaderEpoch == epoch;
    }

    /** True if the source's log or topic has changed in a way that the copy must not follow. */
    public boolean stopped() {
        return stop != null && stop.cause() != Cause.SOURCE_FAILS;
    }

    /** True if the copy has committed all that the source had at the last contact. */
    public boolean caughtUp() {
        return stop == null && source != null && source.highWatermark() >= 0 && behind() == 0 && !source.doubted();
    }

    /** False if the leader does not know where the source's log ends. The copy may then lack more than it reports. */
    public boolean knowsDelay() {
        return source == null
                || (stop == null
                        && source.highWatermark() >= 0
                        && source.contactAgoMs() >= 0
                        && source.contactAgoMs() <= FRESH_MS);
    }

    /** Returns this report with another {@link Source#waitsFor}. The partition must have a source. */
    public MirrorProgress waitingFor(String reason) {
        Source waiting = new Source(
                source.highWatermark(),
                source.pendingStart(),
                source.delayMs(),
                source.contactAgoMs(),
                source.lostOffsets(),
                reason);
        return new MirrorProgress(
                topic,
                topicId,
                partition,
                leaderEpoch,
                mode,
                logStart,
                stableOffset,
                highWatermark,
                logEnd,
                fork,
                openTransactions,
                waiting,
                stop);
    }

    /** Returns the number of offsets that the copy is known to lack. */
    public long behind() {
        return source == null ? 0 : Math.max(0, source.highWatermark() - highWatermark);
    }
}
