package io.tidemark.server;

import java.util.function.IntConsumer;

/**
 * The state of one orderly stop, which is passed to {@link Part#closeInOrder} of each part on one thread. The parts
 * report their progress to it, and learn from it if the shutdown counts as clean.
 */
final class Shutdown {
    private final boolean registered;
    private final IntConsumer left;
    private boolean logsClosed;

    Shutdown(boolean registered, IntConsumer left) {
        this.registered = registered;
        this.left = left;
    }

    /** True if the broker had its epoch when the stop began. */
    boolean registered() {
        return registered;
    }

    /** Receives the number of partitions that the broker still leads, then the number of open logs. */
    IntConsumer left() {
        return left;
    }

    void logsClosed(boolean all) {
        logsClosed = all;
    }

    /** True if the marker of a clean shutdown may be written (R7.4). */
    boolean clean() {
        return registered && logsClosed;
    }
}
