package io.tidemark.broker.partition.loop;

import io.tidemark.broker.partition.LogCreations;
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
    private record Of(LogDirectory directory, ArrayDeque<Runnable> syncs, LogCreations creations) implements Executor {
        @Override
        public void execute(Runnable sync) {
            syncs.add(sync);
        }
    }

    private final List<Of> all = new ArrayList<>();

    private Of of(LogDirectory directory) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).directory == directory) {
                return all.get(i);
            }
        }
        all.add(new Of(directory, new ArrayDeque<>(), new LogCreations()));
        return all.get(all.size() - 1);
    }

    Executor syncs(LogDirectory directory) {
        return of(directory);
    }

    LogCreations creations(LogDirectory directory) {
        return of(directory).creations;
    }

    void begin() {
        for (int i = 0; i < all.size(); i++) {
            Of one = all.get(i);
            while (!one.syncs.isEmpty()) {
                one.directory.workers().syncs().execute(one.syncs.remove());
            }
            one.creations.beginDue();
        }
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
