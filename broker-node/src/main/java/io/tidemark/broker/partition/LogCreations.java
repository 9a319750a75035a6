package io.tidemark.broker.partition;

import java.util.ArrayDeque;

/**
 * Paces the creation of the logs of one loop. Creating a log is mostly work for the processor, so thousands at once
 * would starve the loop. So the loop begins a few in each turn, and the other threads wait while it is busy. A large
 * topic starts slowly, so that the answer to CreateTopics goes out first. It speeds up only while the loop is prompt:
 * on busy cores, further threads would only take their time from the loop. All loops use the same threads, which also
 * roll segments and store epochs, so the limits hold for the broker and each loop has its share of them. Called on the
 * partition loop only.
 */
public final class LogCreations {
    /** The most creations at a time. Syncs that run at once share the commits of the file system's journal. */
    static final int MOST = 16;

    /** With more logs waiting than this, one may run, and one more for every {@link #STEP} of the credit. */
    static final int MANY = 100;

    static final int STEP = 16;

    /** The loop is late if the end of a creation has waited for it longer than this. */
    static final int LATE_MS = 10;

    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final int loops;
    private int running;

    /** Each creation that ends adds one. Once it allows two at a time, a late loop halves it, but not below that. */
    private int credit;

    public LogCreations(int loops) {
        this.loops = loops;
    }

    /** @param begin starts the work on another thread; {@link #ended} must follow, whatever the outcome */
    void add(Runnable begin) {
        waiting.add(begin);
    }

    /** True if a new log may have to wait for several rounds of others. */
    boolean crowded() {
        return waiting.size() > shareOf(MOST);
    }

    /** @param waitedMs the time from the end of the work until the loop has made this call */
    void ended(long waitedMs) {
        running--;
        if (running == 0 && waiting.isEmpty()) {
            credit = 0;
        } else if (waitedMs > LATE_MS && credit >= STEP) {
            credit = Math.max(STEP, credit / 2);
        } else {
            credit++;
        }
    }

    /** Called once in each turn. */
    public void beginDue() {
        int limit = shareOf(waiting.size() > shareOf(MANY) ? Math.min(MOST, 1 + credit * loops / STEP) : MOST);
        while (running < limit && !waiting.isEmpty()) {
            running++;
            waiting.remove().run();
        }
    }

    private int shareOf(int limit) {
        return Math.max(1, limit / loops);
    }
}
