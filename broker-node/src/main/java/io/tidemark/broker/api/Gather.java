package io.tidemark.broker.api;

import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/**
 * Counts the parts of a request that are in progress on several partition loops, and completes the request when all
 * parts are done. The thread of the handler splits the request; the results of the parts are entered on the loop of the
 * connection.
 */
public final class Gather {
    /** A worker lets the loops catch up after this many parts, so that other work never waits behind more (X22). */
    private static final int PARTS_AT_A_TIME = 256;

    private static final long PATIENCE_MS = 10_000;
    private static final AtomicIntegerFieldUpdater<Gather> WAITING =
            AtomicIntegerFieldUpdater.newUpdater(Gather.class, "waiting");

    private final PartitionLoop home;
    private final Runnable whenAllDone;
    /** The loops that a worker waits for; null if the request is split on the loop of its connection. */
    private final List<PartitionLoop> paced;

    private int started;
    /** Parts in progress, plus one while the request is still being split into parts. */
    private volatile int waiting = 1;

    /** For a handler that runs on the loop {@code home}. */
    public Gather(PartitionLoop home, Runnable whenAllDone) {
        this(home, null, whenAllDone);
    }

    private Gather(PartitionLoop home, List<PartitionLoop> paced, Runnable whenAllDone) {
        this.home = home;
        this.paced = paced;
        this.whenAllDone = whenAllDone;
    }

    /** For a handler that runs on the loop of the call or on a worker. {@code whenAllDone} may run on either. */
    public static Gather of(Partitions partitions, Call call, Runnable whenAllDone) {
        PartitionLoop home = partitions.loop(call.loopIndex());
        if (call.onWorker()) {
            return new Gather(home, partitions.loops(), whenAllDone);
        }
        home.refreshTime();
        return new Gather(home, whenAllDone);
    }

    /** The loop of the connection. */
    public PartitionLoop home() {
        return home;
    }

    /** Counts another part. Called on the thread of the handler only. */
    public void oneMore() {
        WAITING.incrementAndGet(this);
        if (paced != null && ++started % PARTS_AT_A_TIME == 0) {
            OnLoops.ask(paced, loop -> true, PATIENCE_MS);
        }
    }

    /** Counts one part, or the splitting of the request, as done. */
    public void oneDone() {
        if (WAITING.decrementAndGet(this) == 0) {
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
