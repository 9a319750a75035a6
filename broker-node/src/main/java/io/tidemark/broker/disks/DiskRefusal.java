package io.tidemark.broker.disks;

import org.apache.kafka.common.protocol.Errors;

/** The failure of a command of {@link DiskOrders}, with the Kafka error and the message for the operator. */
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
