package io.tidemark.broker.core.mirror.driver;

/** Thrown if a cluster refuses a call of the driver or does not answer. The status of the mirror shows the message. */
public final class CallFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CallFailed(String message) {
        super(message);
    }
}
