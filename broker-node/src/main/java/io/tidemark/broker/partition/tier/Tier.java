package io.tidemark.broker.partition.tier;

import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.core.tier.TierFigures;
import io.tidemark.broker.core.tier.TierLimits;
import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.config.TierConfig;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.node.MonoClock;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link TierLeader} for each tiered partition that this broker leads. Any thread may call it. */
public final class Tier {
    private static final Logger LOG = LoggerFactory.getLogger(Tier.class);

    /**
     * @param home runs all work of this package, one task at a time, and never within the caller
     * @param trusted returns the time that decides what has expired
     * @param topicDefaults returns the settings of a topic that sets none, for the manifests
     */
    public record Ports(
            String clusterId,
            int brokerId,
            LongSupplier brokerEpoch,
            Partitions partitions,
            RemoteStore store,
            QuorumPort quorum,
            Executor home,
            MonoClock clock,
            LongSupplier wallMs,
            Supplier<TrustedTime> trusted,
            LongSupplier random,
            Function<ClusterImage, Map<String, String>> topicDefaults) {}

    private final Ports ports;
    private final TierContext tier;
    private final Leftovers leftovers;
    private final Map<PartitionId, TierLeader> leaders = new LinkedHashMap<>();
    /** The image that {@link #leaders} agrees with. */
    private ClusterImage applied = ClusterImage.EMPTY;

    private long tickedMs;
    private volatile TierFigures figures = TierFigures.NONE;

    public Tier(Ports ports, TierLimits limits, RemoteSizes sizes) {
        this.ports = ports;
        this.tier = new TierContext(ports, limits, sizes);
        this.leftovers = new Leftovers(tier);
        this.tickedMs = tier.nowMs();
    }

    /** Receives each image, after the partitions. The next tick acts on it. */
    public void onImage(ClusterImage image) {
        tier.image = image;
    }

    /** To be called every {@link TierLimits#tickMs}. */
    public void tick() {
        ports.home().execute(this::run);
    }

    public TierFigures figures() {
        return figures;
    }

    private void run() {
        ClusterImage image = tier.image;
        long nowMs = tier.nowMs();
        if (!image.hasTopicsOf(applied) || image.configs() != applied.configs() || !image.hasBrokerFilesOf(applied)) {
            applied = image;
            followLeadership(image);
            tier.configure(image);
        }
        long rate = BrokerKeys.number(image, ports.brokerId(), TierConfig.COPY_RATE, tier.limits.bytesPerSecond());
        tier.quota.elapsed(nowMs - tickedMs, rate);
        tickedMs = nowMs;
        TierStatus.Problem ofStore = storeProblem();
        leaders.values().forEach(leader -> leader.tick(nowMs, ofStore));
        tier.commits.send();
        leftovers.tick(image);
        figures = tier.figures(ofStore);
    }

    private void followLeadership(ClusterImage image) {
        leaders.entrySet().removeIf(entry -> {
            boolean ended = ledEpoch(image, entry.getKey()) != entry.getValue().epoch();
            if (ended) {
                entry.getValue().end(leftovers);
            }
            return ended;
        });
        for (PartitionId id : image.partitionsOf(ports.brokerId())) {
            if (!leaders.containsKey(id) && ledEpoch(image, id) >= 0) {
                leaders.put(id, new TierLeader(tier, id, ledEpoch(image, id)));
            }
        }
    }

    /** Returns -1 unless this broker leads the partition, and that has the tier or may still have files from it. */
    private int ledEpoch(ClusterImage image, PartitionId id) {
        PartitionState state = image.partition(id);
        boolean leads = state != null
                && state.leader() == ports.brokerId()
                && (image.tier().pointer(id).number() > 0
                        || Tiering.covers(image, image.anyTopic(id.topicId()).name()));
        return leads ? state.leaderEpoch() : -1;
    }

    /** Logs one line when the first partition has a problem with the store, and one when the last has recovered. */
    private TierStatus.Problem storeProblem() {
        TierStatus.Problem oldest = Stream.concat(
                        leaders.values().stream().flatMap(TierLeader::problems), leftovers.problems())
                .filter(one -> one.reason() == TierStatus.Reason.STORE || one.reason() == TierStatus.Reason.WRONG_STORE)
                .min(Comparator.comparingLong(TierStatus.Problem::sinceMs))
                .orElse(null);
        if (oldest != null && figures.storeProblem() == null) {
            LOG.warn("uploads or deletions of the tier fail, and the broker retries them: {}", oldest.text());
        } else if (oldest == null && figures.storeProblem() != null) {
            LOG.info("no upload or deletion of the tier fails any more");
        }
        return oldest;
    }
}
