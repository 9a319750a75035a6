package io.tidemark.broker.core.share;

/**
 * A member's verdict on the records from {@code first} to {@code last}, both included, as a ShareFetch or
 * ShareAcknowledge request carries it.
 */
public record Acknowledgement(long first, long last, Verdict verdict) {
    /** Kafka's acknowledge types. The ordinal is the number in the protocol. */
    public enum Verdict {
        GAP,
        ACCEPT,
        RELEASE,
        REJECT,
        RENEW
    }
}
