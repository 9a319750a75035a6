package io.tidemark.broker.partition.loop;

import io.tidemark.broker.partition.BackgroundSyncs;
import io.tidemark.broker.partition.LogCreations;
import io.tidemark.broker.partition.LoopServices;
import io.tidemark.broker.storage.directory.LogDirectory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Collects the syncs and log creations that a {@link PartitionLoop} passes to disk threads at the end of its turn. Each
 * data directory has its own queues, so that none waits for another (D1). Called on that loop only.
 */
final class DueWork {
    /** @param background null if there is no bound */
    private record Of(
            LogDirectory directory, ArrayDeque<Runnable> syncs, LogCreations creations, BackgroundSyncs background)
            implements Executor {
        @Override
        public void execute(Runnable sync) {
            syncs.add(sync);
        }
    }

    private final List<Of> all = new ArrayList<>();
    private final int loops;
    private final LoopServices loop;
    /** Null if unsynced writes may be of any age. */
    private final BackgroundSyncs.Settings bound;

    /** @param loops the number of loops that the broker has */
    DueWork(LoopServices loop, int loops, LoopSettings settings) {
        this.loop = loop;
        this.loops = loops;
        this.bound = settings.unsyncedMaxMs() == 0
                ? null
                : new BackgroundSyncs.Settings(settings.unsyncedMaxMs(), loops, settings.disks());
    }

    private Of of(LogDirectory directory) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).directory == directory) {
                return all.get(i);
            }
        }
        BackgroundSyncs background = bound == null ? null : new BackgroundSyncs(bound);
        LogCreations creations = new LogCreations(loops, directory.workers().blocking(), loop::postTimed);
        all.add(new Of(directory, new ArrayDeque<>(), creations, background));
        return all.getLast();
    }

    Executor syncs(LogDirectory directory) {
        return of(directory);
    }

    LogCreations creations(LogDirectory directory) {
        return of(directory).creations;
    }

    BackgroundSyncs backgroundSyncs(LogDirectory directory) {
        return bound == null ? null : of(directory).background;
    }

    void begin(long nowMs) {
        for (int i = 0; i < all.size(); i++) {
            Of one = all.get(i);
            while (!one.syncs.isEmpty()) {
                one.directory.workers().syncs().execute(one.syncs.remove());
            }
            one.creations.beginDue();
            if (bound != null) {
                one.background.beginDue(nowMs);
            }
        }
    }

    /** Returns when a background sync is due; {@link Long#MAX_VALUE} if none waits for a time. */
    long nextDeadlineMs() {
        long next = Long.MAX_VALUE;
        for (int i = 0; bound != null && i < all.size(); i++) {
            next = Math.min(next, all.get(i).background.nextDeadlineMs());
        }
        return next;
    }

    boolean hasSyncs() {
        for (int i = 0; i < all.size(); i++) {
            if (!all.get(i).syncs.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    void dropFailed() {
        all.removeIf(one -> one.directory.failed());
    }
}
