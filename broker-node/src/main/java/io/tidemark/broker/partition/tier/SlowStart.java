package io.tidemark.broker.partition.tier;

/**
 * Lets a broker begin with two uploads at a time, and doubles that number as calls to the store succeed. The store's
 * client is slow until Java has compiled it. On busy cores, ten threads in that code keep the event loops waiting for
 * so long that the broker leaves the ISRs of the partitions that it follows.
 */
final class SlowStart {
    private static final long FIRST = 2;
    private static final int CALLS_TO_DOUBLE = 64;

    private final Permits turns;
    private long configured;
    private long reached = FIRST;
    private long calls;

    SlowStart(Permits turns, long configured) {
        this.turns = turns;
        configure(configured);
    }

    /** Sets the number of uploads at a time at which the doubling ends. */
    void configure(long most) {
        configured = most;
        turns.limit(Math.min(configured, reached));
    }

    void callSucceeded() {
        if (++calls % CALLS_TO_DOUBLE == 0 && reached < Integer.MAX_VALUE) {
            reached *= 2;
            configure(configured);
        }
    }
}
