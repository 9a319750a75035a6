package io.tidemark.broker.sim;

import io.tidemark.broker.core.tier.ReadAhead;
import io.tidemark.broker.core.tier.TierLimits;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.remote.ReadLimits;
import io.tidemark.broker.partition.remote.RemoteCache;
import io.tidemark.broker.partition.tier.Tier;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.model.metadata.ClusterImage;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.Executor;

/** Connects the real uploads and cold reads of one process to the {@link SimBucket}, with tiny sizes and short times. */
final class SimTier {
    static final long TICK_MS = 200;

    private final Tier tier;
    private final RemoteCache cache;

    SimTier(Simulation sim, Process process, Partitions partitions, QuorumClient quorum, Chance chance) {
        RemoteStore store = sim.tier().bucket.portOf(process);
        Executor pool = task -> sim.queue().after(100, () -> process.run(task, null));
        // The tasks keep their order also when the machine pauses between them.
        ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        Executor home = task -> {
            tasks.add(task);
            pool.execute(() -> tasks.remove().run());
        };
        Tier.Ports ports = new Tier.Ports(
                sim.clusterId(),
                process.id(),
                process::brokerEpoch,
                partitions,
                store,
                quorum,
                home,
                sim.queue()::mono,
                process::wallMs,
                process::trusted,
                chance::bits,
                image -> Map.of());
        TierLimits limits = new TierLimits(
                TICK_MS,
                chance.between(200, 1_000),
                chance.between(200, 600),
                sim.tier().sweepMs,
                chance.between(1, 4),
                chance.between(1, 4),
                chance.between(2, 16),
                8 << 10,
                chance.between(4, 16) << 10,
                chance.oneIn(6) ? 8 << 10 : Long.MAX_VALUE);
        this.tier = new Tier(
                ports,
                limits,
                new RemoteSizes(chance.between(400, 2_000), chance.between(200, 1_200), chance.between(2, 12)));
        long cacheBytes = chance.oneIn(3) ? 24 << 10 : 1 << 20;
        this.cache = new RemoteCache(
                store,
                sim.clusterId(),
                new ReadLimits(cacheBytes, new ReadAhead.Window(2_000, 800), chance.between(2, 8), 2_000, 100),
                () -> sim.queue().mono().ms());
        partitions.loops().forEach(loop -> loop.cache(cache));
    }

    void published(ClusterImage image) {
        tier.onImage(image);
    }

    void tick() {
        tier.tick();
        cache.expire();
    }
}
