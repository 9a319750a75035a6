package io.tidemark.drill;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Records what a producer was promised: the offset at which each numbered record was acknowledged, and the longest time
 * without an acknowledgement after the first one. Thread-safe: the producer's callbacks write while the drill reads.
 */
public final class AckLedger {
    /** The offset of an acknowledgement without one: a broker may omit the offset of a repeated batch. */
    public static final long UNKNOWN_OFFSET = -1;

    /** The time that one record waited for its acknowledgement, and when it was sent, by the wall clock. */
    public record Delay(long sentMs, long micros) {}

    private final TreeMap<Long, Long> offsetByNumber = new TreeMap<>();
    private final TreeMap<Long, Long> nanosByNumber = new TreeMap<>();
    private long failed;
    private final List<Delay> delays = new ArrayList<>();
    private long lastNanos;
    private long longestGapNanos;
    private boolean started;

    /** @param offset {@link #UNKNOWN_OFFSET} if the broker did not return one */
    public synchronized void acked(long number, long offset, long nowNanos) {
        offsetByNumber.put(number, offset);
        nanosByNumber.put(number, nowNanos);
        gapEndsAt(nowNanos);
        started = true;
    }

    synchronized void waited(Delay delay) {
        delays.add(delay);
    }

    public synchronized List<Delay> delays() {
        return List.copyOf(delays);
    }

    /** Discards the gaps measured so far, which belong to the start of the load. */
    public synchronized void forgetGaps() {
        longestGapNanos = 0;
    }

    /** Counts a record for which the producer reported an error; it may have been written or not. */
    synchronized void failed() {
        failed++;
    }

    /** Ends the last gap now, so that the time after the last acknowledgement counts too. */
    synchronized void stop(long nowNanos) {
        gapEndsAt(nowNanos);
        started = false;
    }

    public synchronized long ackedCount() {
        return offsetByNumber.size();
    }

    public synchronized long failedCount() {
        return failed;
    }

    public synchronized long longestGapMs() {
        return longestGapNanos / 1_000_000;
    }

    /** Returns a copy: offset by record number. */
    public synchronized TreeMap<Long, Long> acks() {
        return new TreeMap<>(offsetByNumber);
    }

    /** One past the highest offset acknowledged, 0 if none is known. */
    public synchronized long end() {
        return offsetByNumber.values().stream().mapToLong(Long::longValue).max().orElse(-1) + 1;
    }

    /** Returns a copy: the time of each acknowledgement (System.nanoTime of this process) by record number. */
    public synchronized TreeMap<Long, Long> ackNanos() {
        return new TreeMap<>(nanosByNumber);
    }

    private void gapEndsAt(long nowNanos) {
        if (started) {
            longestGapNanos = Math.max(longestGapNanos, nowNanos - lastNanos);
        }
        lastNanos = nowNanos;
    }
}
