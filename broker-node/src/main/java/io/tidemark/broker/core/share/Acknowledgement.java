package io.tidemark.broker.core.share;

/** A member's verdict on the records from {@code first} to {@code last}. */
public record Acknowledgement(long first, long last, Verdict verdict) {
    /** In the order of the protocol's numbers. */
    public enum Verdict {
        GAP,
        ACCEPT,
        RELEASE,
        REJECT,
        RENEW
    }
}
