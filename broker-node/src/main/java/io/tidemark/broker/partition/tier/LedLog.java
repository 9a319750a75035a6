package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.partition.LogTier;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.TierPointer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reaches the log of a partition for as long as this broker leads it in one epoch. The end of that epoch fails all calls, so
 * that a disk which hangs keeps no turn and no memory from other partitions.
 */
final class LedLog {
    final PartitionId id;
    final int epoch;

    private final TierContext tier;
    private final PartitionLoop loop;
    private final List<CompletableFuture<?>> calls = new ArrayList<>(2);
    private boolean ended;
    /** Null before the first look. */
    private volatile LogTier log;

    LedLog(TierContext tier, PartitionId id, int epoch) {
        this.tier = tier;
        this.id = id;
        this.epoch = epoch;
        this.loop = tier.ports.partitions().loopOf(id);
    }

    /** Completes with null while the replica has not taken up its role. */
    CompletableFuture<LogTier.Look> look() {
        TrustedTime time = tier.ports.trusted().get();
        return onLoop((host, result) -> {
            log = host.tier();
            log.look(epoch, time, result);
        });
    }

    /**
     * Gives the replica the producers and leader epochs at the remote end, if it was elected without those records
     * (H8).
     */
    CompletableFuture<Void> supplyBase() {
        return this.<TierPointer>onLoop((host, result) ->
                        result.complete(host.replica() != null && host.replica().awaitsBase() ? host.pointer() : null))
                .thenCompose(pointer -> new ManifestFiles(tier, id, RemoteStore.Lane.READ)
                        .manifest(pointer == null ? TierPointer.NONE : pointer))
                .thenCompose(manifest -> manifest == null
                        ? CompletableFuture.completedFuture(null)
                        : offer(new LogBase(manifest.end(), manifest.epochs(), manifest.producers())));
    }

    private CompletableFuture<Void> offer(LogBase base) {
        return onLoop((host, result) -> {
            host.continueAt(base, epoch);
            result.complete(null);
        });
    }

    /** Runs a task on a thread of the log's disk. */
    <T> CompletableFuture<T> read(LogTier.Look look, Callable<T> task) {
        return call(result -> look.log().read(result, task));
    }

    void show(TierStatus status) {
        if (log != null && !ended) {
            log.status(status);
        }
    }

    /** Returns the name for log lines. */
    Object name() {
        return log == null ? id : log.name();
    }

    boolean ended() {
        return ended;
    }

    void end() {
        show(null);
        ended = true;
        calls.forEach(call -> call.completeExceptionally(deposed()));
    }

    private static TierFailure deposed() {
        return new TierFailure(TierStatus.Reason.COMMIT, "the leader epoch has ended");
    }

    /** Completes with null if the loop does not have the partition. */
    private <T> CompletableFuture<T> onLoop(BiConsumer<PartitionHost, CompletableFuture<T>> task) {
        return call(result -> loop.post(() -> loop.slices().execute(() -> {
            PartitionHost host = loop.host(id);
            if (host == null) {
                result.complete(null);
            } else {
                task.accept(host, result);
            }
        })));
    }

    private <T> CompletableFuture<T> call(Consumer<CompletableFuture<T>> start) {
        if (ended) {
            return CompletableFuture.failedFuture(deposed());
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        calls.add(result);
        start.accept(result);
        return tier.atHome(result).handle((value, failure) -> {
            calls.remove(result);
            if (failure != null) {
                throw TierFailure.of(failure, TierStatus.Reason.LOCAL_LOG);
            }
            return value;
        });
    }
}
