package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.TierFigures;
import io.tidemark.broker.core.tier.TierLimits;
import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.broker.storage.remote.SpareBuffers;
import io.tidemark.common.store.Store;
import io.tidemark.config.TierConfig;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The ports, limits and counters that all of a broker's work for the tier shares. Its futures complete on the tier's
 * executor.
 */
final class TierContext {
    final Tier.Ports ports;
    final TierLimits limits;
    final RemoteSizes sizes;
    /** The permits to call the store. A partition holds one while it uploads or sweeps. */
    final Permits turns;
    /** The permits to check objects outside a round. They are no turns, because slow uploads hold those for long. */
    final Permits checks;
    /** The permits for memory: one for each byte of the objects and checked blocks on the heap. */
    final Permits memory;

    /**
     * The single permit to compact objects. Only one partition does so at a time, because the keys take much memory.
     */
    final Permits compactions;

    final SpareBuffers spares = new SpareBuffers();
    final CopyQuota quota = new CopyQuota();
    final StoreIdentity identity = new StoreIdentity(this);
    final CommitSender commits = new CommitSender(this);
    volatile ClusterImage image = ClusterImage.EMPTY;

    private final SlowStart slowStart;
    private final Permits deletions;
    private long copyRequests;
    private long copyErrors;
    private long copyBytes;
    private long deleteRequests;
    private long deleteErrors;

    TierContext(Tier.Ports ports, TierLimits limits, RemoteSizes sizes) {
        this.ports = ports;
        this.limits = limits;
        this.sizes = sizes;
        this.turns = new Permits(ports.home(), limits.rounds());
        this.slowStart = new SlowStart(turns, limits.rounds());
        this.checks = new Permits(ports.home(), limits.rounds());
        this.compactions = new Permits(ports.home(), 1);
        this.memory = new Permits(ports.home(), limits.memoryBytes());
        this.deletions = new Permits(ports.home(), limits.deletions());
    }

    /** Applies the limits that requests can change. */
    void configure(ClusterImage newer) {
        slowStart.configure(BrokerKeys.number(newer, ports.brokerId(), TierConfig.COPIERS, limits.rounds()));
        deletions.limit(BrokerKeys.number(newer, ports.brokerId(), TierConfig.DELETERS, limits.deletions()));
    }

    long nowMs() {
        return ports.clock().now().ms();
    }

    long wallMs() {
        return ports.wallMs().getAsLong();
    }

    RemoteFolder folder(PartitionId id) {
        return new RemoteFolder(ports.clusterId(), id);
    }

    <T> CompletableFuture<T> atHome(CompletionStage<T> elsewhere) {
        return elsewhere.whenCompleteAsync((value, failure) -> {}, ports.home()).toCompletableFuture();
    }

    CompletableFuture<Void> put(String path, ByteBuffer content) {
        int bytes = content.remaining();
        copyRequests++;
        return atHome(ports.store().put(path, content)).whenComplete((done, failure) -> {
            if (failure == null) {
                copyBytes += bytes;
                slowStart.callSucceeded();
            }
        });
    }

    /** Counts a round that the store has failed, in whichever call. */
    void copyFailed() {
        copyErrors++;
    }

    CompletableFuture<Void> delete(String path) {
        return deletions.with(1, () -> atHome(ports.store().delete(path))).whenComplete((done, failure) -> {
            deleteRequests++;
            deleteErrors += failure == null ? 0 : 1;
        });
    }

    /** Lists a folder of the right store (H5). */
    CompletableFuture<List<Store.Entry>> list(String folder) {
        return identity.check()
                .thenCompose(right -> atHome(ports.store().list(RemoteStore.Lane.UPLOAD, folder)))
                .thenCompose(entries -> {
                    slowStart.callSucceeded();
                    return identity.confirm(entries);
                });
    }

    /** Runs a task for one item after the other, up to the first failure. */
    static <T> CompletableFuture<Void> inOrder(List<T> items, Function<T, CompletableFuture<Void>> task) {
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (T item : items) {
            all = all.thenCompose(before -> task.apply(item));
        }
        return all;
    }

    TierFigures figures(TierStatus.Problem ofStore) {
        return new TierFigures(
                ofStore,
                copyRequests,
                copyErrors,
                copyBytes,
                deleteRequests,
                deleteErrors,
                turns.waiting(),
                quota.throttledMs());
    }
}
