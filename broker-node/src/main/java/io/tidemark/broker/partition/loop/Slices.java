package io.tidemark.broker.partition.loop;

import io.tidemark.broker.partition.PartitionHost;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Spreads work that concerns very many partitions over several turns of a loop, which serves its other connections in
 * between (X22). Work that fits into one slice is not delayed.
 */
public final class Slices {
    /** The most partitions that one request reads or writes in one turn. */
    public static final int ROWS = 256;

    /**
     * The most tasks in one turn. It is below {@link #ROWS}: a transaction marker costs several times as much as a
     * batch.
     */
    private static final int TASKS = 64;

    private final PartitionLoop loop;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    /** The tasks of {@link #execute} that have run in this turn. */
    private int done;

    Slices(PartitionLoop loop) {
        this.loop = loop;
    }

    /** Runs {@code task} in a later turn, when this one has written its batches. Called on the loop only. */
    public void next(Runnable task) {
        loop.atTurnEnd(() -> loop.post(task));
    }

    /**
     * Like {@link #next}, but also waits until the other loops have run the tasks posted so far, and written their
     * batches. A loop with less to do would otherwise pile up slices for them.
     */
    public void nextOfAll(List<PartitionLoop> loops, Runnable task) {
        AtomicInteger left = new AtomicInteger(loops.size());
        for (PartitionLoop one : loops) {
            one.execute(() -> one.atTurnEnd(() -> {
                if (left.decrementAndGet() == 0) {
                    loop.post(task);
                }
            }));
        }
    }

    /**
     * Like {@link PartitionLoop#execute}, for a task that concerns one partition of possibly very many. At most {@link
     * #TASKS} such tasks run in a turn. They keep their order, but other work may overtake them. May be called on any
     * thread.
     */
    public void execute(Runnable task) {
        loop.execute(() -> {
            if (done < loop.crew.shareOf(TASKS) && waiting.isEmpty()) {
                done++;
                task.run();
            } else {
                waiting.add(task);
            }
        });
    }

    /** Runs {@code work} for each partition that the loop has now, unless it is removed before its slice. Called on the loop only. */
    public void forEachHost(Consumer<PartitionHost> work) {
        forEach(List.copyOf(loop.hosts()).iterator(), work);
    }

    private void forEach(Iterator<PartitionHost> left, Consumer<PartitionHost> work) {
        for (int rows = 0; rows < ROWS && left.hasNext(); rows++) {
            PartitionHost host = left.next();
            if (loop.host(host.id()) == host) {
                work.accept(host);
            }
        }
        if (left.hasNext()) {
            next(() -> forEach(left, work));
        }
    }

    /** Called at the end of each turn. */
    void turnEnded() {
        done = 0;
        if (!waiting.isEmpty()) {
            loop.post(this::runWaiting);
        }
    }

    private void runWaiting() {
        while (done < loop.crew.shareOf(TASKS) && !waiting.isEmpty()) {
            done++;
            waiting.remove().run();
        }
    }
}
