package io.tidemark.broker.partition.remote;

import io.tidemark.model.metadata.ErrorCode;

/** A read needs bytes of the store that are not in memory. The message gives the reason. It has no stack trace. */
public final class NotLoaded extends Exception {
    private static final long serialVersionUID = 1L;

    /** NONE while the reader only has to wait. */
    public final ErrorCode error;

    /** The read is repeated within this time, even if nothing arrives. */
    public final long retryMs;

    NotLoaded(ErrorCode error, String reason, long retryMs) {
        super(reason, null, false, false);
        this.error = error;
        this.retryMs = retryMs;
    }
}
