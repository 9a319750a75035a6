package io.tidemark.broker.disks;

import org.apache.kafka.common.protocol.Errors;

/** An order about a data directory cannot be carried out. The message names the remedy. */
public final class DiskRefusal extends RuntimeException {
    private final Errors error;

    DiskRefusal(Errors error, String message) {
        super(message);
        this.error = error;
    }

    DiskRefusal(String message) {
        this(Errors.INVALID_REQUEST, message);
    }

    public Errors error() {
        return error;
    }
}
