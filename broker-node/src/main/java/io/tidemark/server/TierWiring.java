package io.tidemark.server;

import io.tidemark.broker.api.admin.TopicConfigs;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.core.tier.TierFigures;
import io.tidemark.broker.core.tier.TierLimits;
import io.tidemark.broker.health.tier.StoreProbe;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.remote.ReadLimits;
import io.tidemark.broker.partition.remote.RemoteCache;
import io.tidemark.broker.partition.tier.Tier;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.remote.PooledStore;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.broker.storage.remote.RemoteStore.Lane;
import io.tidemark.common.store.Store;
import io.tidemark.config.TierConfig;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.node.MonoClock;
import io.tidemark.node.Threads;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The {@link Part} that connects a broker to the store of the cold tier. A broker without a store does not have it. */
final class TierWiring implements Part {
    private static final long TICK_MS = 1_000;
    private static final long RETRY_MS = 5_000;
    private static final long PATIENCE_MS = 20_000;
    private static final int ROUND_SEGMENTS = 64;
    private static final long ROUND_BYTES = 1L << 29;
    /** Longer intervals are cut to this, so that adding one to a time cannot overflow. */
    private static final long LONGEST_MS = Long.MAX_VALUE / 4;

    private final BrokerContext broker;
    private final ScheduledExecutorService home;
    private final PooledStore store;
    private final TierLimits limits;
    private final Tier tier;
    private final RemoteCache cache;
    private final StoreProbe probe =
            new StoreProbe(this::readStoreId, () -> MonoClock.SYSTEM.now().ms());
    private final StoreWarmUp warmUp;

    TierWiring(BrokerContext broker, String url, Partitions partitions, QuorumPort quorum) {
        this.broker = broker;
        this.warmUp = new StoreWarmUp(broker.id(), TierWiring::needsStore, this::readStoreId);
        TierConfig config = broker.config().tier();
        String name = "broker-" + broker.id() + "-tier";
        // Calls to the store may still end when this part has closed.
        this.home = new ScheduledThreadPoolExecutor(1, Threads.daemon(name), new ThreadPoolExecutor.DiscardPolicy());
        long heapBytes = Runtime.getRuntime().maxMemory();
        // Objects take up to a seventh of the heap. A sixth leaves room for their manifests.
        this.store = new PooledStore(name + "-", config, PATIENCE_MS, heapBytes / 6, () -> Store.openForBroker(url));
        long lookMs = Math.min(config.taskIntervalMs(), LONGEST_MS);
        this.limits = new TierLimits(
                Math.min(TICK_MS, lookMs),
                lookMs,
                Math.min(RETRY_MS, lookMs),
                Math.min(config.sweepIntervalMs(), LONGEST_MS),
                config.copierThreads(),
                config.expirationThreads(),
                ROUND_SEGMENTS,
                ROUND_BYTES,
                heapBytes / 7,
                config.copyBytesPerSecond());
        RemoteSizes usual = RemoteSizes.DEFAULT;
        int objectBytes = (int) Math.min(usual.objectBytes(), limits.memoryBytes() / 2);
        Tier.Ports ports = new Tier.Ports(
                broker.node().clusterId(),
                broker.id(),
                broker.epoch(),
                partitions,
                store,
                quorum,
                task -> home.execute(UpkeepJob.of("run the tier", task::run)),
                MonoClock.SYSTEM,
                broker.clock()::wallMs,
                broker.clock()::trusted,
                new SecureRandom()::nextLong,
                new TopicConfigs(broker.id(), broker.config().shown().given())::defaults);
        this.tier = new Tier(ports, limits, new RemoteSizes(objectBytes, usual.blockBytes(), usual.manifestObjects()));
        ReadLimits reads = ReadLimits.standard(config.cacheBytes(), heapBytes, config.readerMaxPendingTasks());
        this.cache = new RemoteCache(
                store, ports.clusterId(), reads, () -> MonoClock.SYSTEM.now().ms());
        partitions.loops().forEach(loop -> loop.cache(cache));
    }

    private void resize(Lane lane, ClusterImage image, String key, int ofFile) {
        store.resize(lane, (int) BrokerKeys.number(image, broker.id(), key, ofFile));
    }

    @Override
    public void start() {
        home.scheduleWithFixedDelay(tier::tick, 0, limits.tickMs(), TimeUnit.MILLISECONDS);
        home.scheduleWithFixedDelay(cache::expire, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
        home.scheduleWithFixedDelay(this::watchStore, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void watchStore() {
        if (store.isSilent()) {
            probe.check();
        }
        probe.tick();
        warmUp.tick(broker.image().get());
    }

    /** True if the cluster has used its store, and a topic has the tier. */
    static boolean needsStore(ClusterImage image) {
        return !image.tier().storeId().isEmpty()
                && image.topics().values().stream().anyMatch(topic -> Tiering.covers(image, topic.name()));
    }

    /** Reads the file that identifies the cluster's store (H5). A cluster that needs no store gets no call. */
    private CompletableFuture<?> readStoreId() {
        ClusterImage image = broker.image().get();
        if (!needsStore(image)) {
            return CompletableFuture.completedFuture(null);
        }
        String path =
                RemoteFolder.storeIdPath(broker.node().clusterId(), image.tier().storeId());
        return store.get(Lane.PROBE, path, 0, 1, ByteBuffer::allocate);
    }

    StoreProbe probe() {
        return probe;
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        TierConfig config = broker.config().tier();
        resize(Lane.UPLOAD, image, TierConfig.COPIERS, config.copierThreads());
        resize(Lane.DELETE, image, TierConfig.DELETERS, config.expirationThreads());
        resize(Lane.READ, image, TierConfig.READERS, config.readerThreads());
        tier.onImage(image);
        cache.configure(
                BrokerKeys.number(image, broker.id(), TierConfig.FETCH_RATE, config.fetchBytesPerSecond()),
                BrokerKeys.number(image, broker.id(), TierConfig.LIST_OFFSETS_TIMEOUT, config.listOffsetsTimeoutMs()));
    }

    TierFigures figures() {
        return tier.figures();
    }

    @Override
    public void close() {
        home.shutdownNow();
        store.close();
    }
}
