package io.tidemark.broker.net.quota;

/**
 * Measures for how much of the last minute a quota has held the clients of one {@link Account}. Throttles that overlap,
 * such as those of several connections, count once, and a throttle counts only as far as it has passed. Times are
 * monotonic milliseconds. Not thread-safe.
 */
final class HeldTime {
    static final int SECONDS = 60;

    /** The milliseconds held in each second, as a ring that ends with the second of {@link #countedUntil}. */
    private final short[] bySecond = new short[SECONDS];

    private long countedUntil;
    /** The end of the throttle that ends last. */
    private long heldUntil;

    HeldTime(long now) {
        countedUntil = now;
        heldUntil = now;
    }

    void hold(int ms, long now) {
        countUntil(now);
        heldUntil = Math.max(heldUntil, now + ms);
    }

    int lastMinuteMs(long now) {
        countUntil(now);
        int sum = 0;
        for (short ms : bySecond) {
            sum += ms;
        }
        return sum;
    }

    private void countUntil(long now) {
        countedUntil = Math.max(countedUntil, now - (SECONDS + 1) * 1000L);
        while (countedUntil < now) {
            long second = Math.floorDiv(countedUntil, 1000);
            int slot = Math.floorMod(second, SECONDS);
            long end = Math.min(now, (second + 1) * 1000);
            int earlier = countedUntil == second * 1000 ? 0 : bySecond[slot];
            bySecond[slot] = (short) (earlier + Math.max(0, Math.min(end, heldUntil) - countedUntil));
            countedUntil = end;
        }
    }
}
