package io.tidemark.broker.api;

import io.tidemark.broker.loop.PartitionLoop;

/**
 * Counts the parts of a request that are in progress on several partition loops, and completes the request on the loop
 * of its connection when all parts are done.
 */
public final class Gather {
    private final PartitionLoop home;
    private final Runnable whenAllDone;
    /** Parts in progress, plus one while the request is still being split into parts. */
    private int waiting = 1;

    public Gather(PartitionLoop home, Runnable whenAllDone) {
        this.home = home;
        this.whenAllDone = whenAllDone;
    }

    /** The loop of the connection. */
    public PartitionLoop home() {
        return home;
    }

    /** Counts another part. Called on the connection's loop only. */
    public void oneMore() {
        waiting++;
    }

    /** Counts one part, or the splitting of the request, as done. Called on the connection's loop only. */
    public void oneDone() {
        if (--waiting == 0) {
            whenAllDone.run();
        }
    }

    /** Runs {@code fill} on the connection's loop and counts one part as done. May be called on any thread. */
    public void done(Runnable fill) {
        home.execute(() -> {
            fill.run();
            oneDone();
        });
    }
}
