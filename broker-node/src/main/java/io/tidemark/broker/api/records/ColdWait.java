package io.tidemark.broker.api.records;

/**
 * Finds out whether a fetch of cold records waits mainly for the store, or for a limit of this broker: the cache's size
 * or the quota. Every such wait ends with a call to the store, so the last reason alone would always blame the store.
 */
final class ColdWait {
    /** The key of the last limit that has delayed the fetch. */
    private String limit = "";

    /** The time spent on limits, less that spent on the store. */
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

    /** Starts the wait, after all partitions were looked at. */
    void begins(long nowNanos) {
        sinceNanos = nowNanos;
    }

    /**
     * Ends the wait, and returns the main reason so far. The store is to blame while it is loading any of the
     * partitions.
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
