package io.tidemark.broker.health.hold;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.log.Arrivals;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.DiskFill;
import io.tidemark.model.metadata.TierPointer;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Looks up the arrival times and the disks of this broker's replicas. Each result is null if the replica is not open, or
 * if its loop or its disk does not answer in time.
 */
final class LocalReplicas {
    private static final long PATIENCE_MS = 5_000;

    private LocalReplicas() {}

    /**
     * A replica outside the ISR may lack old records or have just copied them, so it says nothing on their arrival.
     *
     * @param behindMs how far this machine's clock is behind the asker's time
     * @param own this broker's time, which may have gaps that a newer broker does not know
     */
    static CompletableFuture<HoldQuery.Copy> copy(
            Partitions partitions, int brokerId, HoldQuery.Row row, long behindMs, TrustedTime own) {
        // A file has the time of this machine until it is synced. If that clock is behind, it seems older by that much.
        long askedMs = row.agedMs() - behindMs;
        return look(partitions, row.id(), (host, arrivals) -> {
            DiskRoom room = host.directory().room();
            double used = room.low() ? 1 : DiskFill.used(room.totalBytes(), room.freeBytes());
            if (row.agedMs() < 0 || !host.state().isr().contains(brokerId)) {
                return () -> new HoldQuery.Copy(used, -1);
            }
            if (own.nowMs() < 0) {
                return () -> new HoldQuery.Copy(used, arrivals.before(askedMs));
            }
            long ownMs = own.nowMs()
                    - own.lengthened(host.log().settings().retention().ms());
            return () -> {
                arrivals.correct(own.nowMs());
                return new HoldQuery.Copy(used, arrivals.before(Math.min(askedMs, ownMs)));
            };
        });
    }

    /** Returns the arrival time of the first record from this offset on; Long.MAX_VALUE if there is none. */
    static CompletableFuture<Long> arrivalOf(Partitions partitions, PartitionId id, long from) {
        return look(partitions, id, (host, arrivals) -> {
            long offset = Math.max(from, host.log().logStartOffset());
            TierPointer tier = host.pointer();
            if (offset < host.log().localStartOffset() && offset < tier.remoteEnd()) {
                // An estimate suffices for a warning, and needs no call to the store.
                double part = (offset - tier.remoteStart()) / (double) (tier.remoteEnd() - tier.remoteStart());
                return () -> tier.oldestMs() + (long) (part * (tier.newestMs() - tier.oldestMs()));
            }
            return () -> arrivals.of(offset);
        });
    }

    /** @param onLoop returns the part of the work that may block */
    private static <T> CompletableFuture<T> look(
            Partitions partitions, PartitionId id, BiFunction<PartitionHost, Arrivals, Callable<T>> onLoop) {
        CompletableFuture<T> result = new CompletableFuture<>();
        PartitionLoop loop = partitions.loopOf(id);
        loop.slices().execute(() -> {
            PartitionHost host = loop.host(id);
            if (host == null || host.log() == null || host.state() == null) {
                result.complete(null);
                return;
            }
            host.upkeep().hold().withArrivals(arrivals -> {
                Callable<T> blocking = arrivals == null ? () -> null : onLoop.apply(host, arrivals);
                host.directory().workers().readers().execute(() -> {
                    try {
                        result.complete(blocking.call());
                    } catch (Exception e) {
                        result.complete(null);
                    }
                });
            });
        });
        return result.completeOnTimeout(null, PATIENCE_MS, TimeUnit.MILLISECONDS);
    }
}
