package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.share.Acknowledgement;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the acknowledged records and dead letters of all share groups since the broker started, and keeps the
 * durations of the last load and acquisition, for the metrics (Q6.2). Thread-safe.
 */
public final class ShareCounts {
    private final Map<Acknowledgement.Verdict, LongAdder> acknowledged = new EnumMap<>(Acknowledgement.Verdict.class);
    private final LongAdder letters = new LongAdder();
    private volatile long lastLoadMs;
    private volatile long lastAcquisitionMs;

    ShareCounts() {
        for (Acknowledgement.Verdict verdict : Acknowledgement.Verdict.values()) {
            acknowledged.put(verdict, new LongAdder());
        }
    }

    void count(Acknowledgement one) {
        acknowledged.get(one.verdict()).add(one.last() - one.first() + 1);
    }

    void wroteLetters(int count) {
        letters.add(count);
    }

    void loaded(long tookMs) {
        lastLoadMs = tookMs;
    }

    void acquired(long tookMs) {
        lastAcquisitionMs = tookMs;
    }

    public long acknowledged(Acknowledgement.Verdict verdict) {
        return acknowledged.get(verdict).sum();
    }

    public long letters() {
        return letters.sum();
    }

    public long lastLoadMs() {
        return lastLoadMs;
    }

    public long lastAcquisitionMs() {
        return lastAcquisitionMs;
    }
}
