package io.tidemark.broker.api.records;

/**
 * Finds out whether a fetch of cold records waits mainly for the store, or for a limit of this broker: the cache's size
 * or the quota. Every such wait ends with a call to the store, so the last reason alone would always blame the store.
 */
final class ColdWait {
    /** The key of the last limit that has delayed the fetch. */
    private String limit = "";

    /** The time that the fetch has waited for limits, minus the time that it has waited for the store. */
    private long limitedNanos;

    private long sinceNanos;
    private boolean limited;
    private boolean ofStore;

    /** Notes the reason for one partition: the key of a limit, or an empty text for the store. */
    void add(String reason) {
        limited |= !reason.isEmpty();
        ofStore |= reason.isEmpty();
        limit = reason.isEmpty() ? limit : reason;
    }

    /** Starts a wait. Call it after {@link #add} for each partition. */
    void begins(long nowNanos) {
        sinceNanos = nowNanos;
    }

    /**
     * Ends the wait, and returns the main reason so far: the key of a limit, or an empty text for the store. A wait
     * counts for the store if that was loading any of the partitions.
     */
    String ends(long nowNanos) {
        if (sinceNanos != 0) {
            limitedNanos += limited && !ofStore ? nowNanos - sinceNanos : sinceNanos - nowNanos;
        }
        sinceNanos = 0;
        limited = false;
        ofStore = false;
        return limitedNanos > 0 ? limit : "";
    }
}
