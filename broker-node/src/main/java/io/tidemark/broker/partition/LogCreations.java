package io.tidemark.broker.partition;

import java.util.ArrayDeque;

/**
 * Paces the creation of the logs of one loop. Creating a log is mostly work for the processor, so thousands at once
 * would starve the loop. So the loop begins a few in each turn, and the other threads wait while it is busy. A large
 * topic starts slowly, so that the answer to CreateTopics goes out first. Called on the partition loop only.
 */
public final class LogCreations {
    /** The most creations at a time. Syncs that run at once share the commits of the file system's journal. */
    static final int MOST = 16;

    /** With more logs waiting than this, one more may run for every {@link #STEP} that have ended. */
    static final int MANY = 100;

    static final int STEP = 16;

    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private int running;

    /** The creations that have ended since there was last nothing to do. */
    private int ended;

    /** @param begin starts the work on another thread; {@link #ended} must follow, whatever the outcome */
    void add(Runnable begin) {
        waiting.add(begin);
    }

    /** True if a new log may have to wait for several rounds of others. */
    boolean crowded() {
        return waiting.size() > MOST;
    }

    void ended() {
        running--;
        ended = running == 0 && waiting.isEmpty() ? 0 : ended + 1;
    }

    /** Called once in each turn. */
    public void beginDue() {
        int limit = waiting.size() > MANY ? Math.min(MOST, 1 + ended / STEP) : MOST;
        while (running < limit && !waiting.isEmpty()) {
            running++;
            waiting.remove().run();
        }
    }
}
