package io.tidemark.tool.cli.tier;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.common.store.Store;
import io.tidemark.config.TierConfig;
import io.tidemark.model.metadata.TierView;
import io.tidemark.node.Threads;
import io.tidemark.tool.cli.common.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Option;

/** Opens the cluster's store from the tool's machine, and reads several partitions at a time. A picocli mixin. */
final class StoreAccess {
    private static final int THREADS = 8;

    /** The work on one partition. */
    interface Work<T> {
        T on(TierView.Partition partition) throws IOException;
    }

    @Option(
            names = "--store",
            paramLabel = "LOCATION",
            description = "the store, if this machine reaches it elsewhere than the brokers do")
    private String location;

    Store open(TierView view) throws IOException {
        if (location == null && view.store().isEmpty()) {
            throw new Failure("the broker that was asked has no " + TierConfig.URL + "; name the store with --store");
        }
        return Store.open(location == null ? view.store() : location);
    }

    /** Returns the results in the order of the partitions. */
    static <T> List<T> each(TierView view, Work<T> work) throws IOException {
        ExecutorService pool = Executors.newFixedThreadPool(THREADS, Threads.daemon("tier-reader"));
        try {
            List<T> results = new ArrayList<>();
            for (Future<T> result : view.partitions().stream()
                    .map(row -> pool.submit(() -> work.on(row)))
                    .toList()) {
                results.add(Uninterruptibles.getUninterruptibly(result));
            }
            return results;
        } catch (ExecutionException e) {
            Throwables.throwIfUnchecked(e.getCause());
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } finally {
            pool.shutdownNow();
        }
    }
}
