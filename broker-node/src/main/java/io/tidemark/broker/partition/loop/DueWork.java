package io.tidemark.broker.partition.loop;

import io.tidemark.broker.partition.BackgroundSyncs;
import io.tidemark.broker.partition.JournalLink;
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
    /**
     * @param background null if there is no bound
     * @param journal null if the directory has none
     */
    private record Of(
            LogDirectory directory,
            ArrayDeque<Runnable> syncs,
            LogCreations creations,
            BackgroundSyncs background,
            JournalLink journal)
            implements Executor {
        @Override
        public void execute(Runnable sync) {
            syncs.add(sync);
        }
    }

    private final List<Of> all = new ArrayList<>();
    private final int loops;
    private final int disks;
    private final LoopServices loop;
    /** Null if unsynced writes may be of any age. */
    private final BackgroundSyncs.Settings bound;

    /** @param loops the number of loops that the broker has */
    DueWork(LoopServices loop, int loops, LoopSettings settings) {
        this.loop = loop;
        this.loops = loops;
        this.disks = settings.disks();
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
        JournalLink journal =
                directory.journal() == null ? null : new JournalLink(directory.journal(), loop, loops, disks);
        all.add(new Of(directory, new ArrayDeque<>(), creations, background, journal));
        return all.getLast();
    }

    Executor syncs(LogDirectory directory) {
        return of(directory);
    }

    LogCreations creations(LogDirectory directory) {
        return of(directory).creations;
    }

    JournalLink journal(LogDirectory directory) {
        return of(directory).journal;
    }

    BackgroundSyncs backgroundSyncs(LogDirectory directory) {
        return bound == null ? null : of(directory).background;
    }

    void begin(long nowMs) {
        for (int i = 0; i < all.size(); i++) {
            Of one = all.get(i);
            if (one.journal != null) {
                one.journal.beginDue(nowMs);
            }
            while (!one.syncs.isEmpty()) {
                one.directory.workers().syncs().execute(one.syncs.remove());
            }
            one.creations.beginDue();
            if (bound != null) {
                one.background.beginDue(nowMs);
            }
        }
    }

    /** Returns when a background sync or a tick of a journal is due; {@link Long#MAX_VALUE} if none waits for a time. */
    long nextDeadlineMs() {
        long next = Long.MAX_VALUE;
        for (int i = 0; i < all.size(); i++) {
            Of one = all.get(i);
            next = bound == null ? next : Math.min(next, one.background.nextDeadlineMs());
            next = one.journal == null ? next : Math.min(next, one.journal.nextDeadlineMs());
        }
        return next;
    }

    boolean hasSyncs() {
        for (int i = 0; i < all.size(); i++) {
            Of one = all.get(i);
            if (!one.syncs.isEmpty() || one.journal != null && one.journal.hasWrites()) {
                return true;
            }
        }
        return false;
    }

    void dropFailed() {
        all.removeIf(one -> one.directory.failed());
    }
}
