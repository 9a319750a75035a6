package io.tidemark.broker.core.share;

/** The offsets from {@code first} to {@code last}, both included, as the protocol of share groups counts them. */
public record Span(long first, long last) {
    public long size() {
        return last - first + 1;
    }
}
