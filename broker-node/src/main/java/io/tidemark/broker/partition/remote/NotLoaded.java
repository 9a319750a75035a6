package io.tidemark.broker.partition.remote;

import io.tidemark.model.metadata.ErrorCode;

/** A read needs bytes of the store that are not in memory. The message gives the reason. It has no stack trace. */
public final class NotLoaded extends Exception {
    private static final long serialVersionUID = 1L;

    /** NONE while the reader only has to wait. */
    public final ErrorCode error;

    /** The read is repeated within this time, even if nothing arrives. */
    public final long retryMs;

    /**
     * The key of the broker's setting that keeps the bytes from being loaded; empty if the reader waits for the store.
     */
    public final String limit;

    NotLoaded(ErrorCode error, String reason, long retryMs) {
        this(error, reason, retryMs, "");
    }

    NotLoaded(ErrorCode error, String reason, long retryMs, String limit) {
        super(reason, null, false, false);
        this.limit = limit;
        this.error = error;
        this.retryMs = retryMs;
    }
}
