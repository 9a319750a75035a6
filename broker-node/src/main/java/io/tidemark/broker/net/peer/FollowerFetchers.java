package io.tidemark.broker.net.peer;

import io.tidemark.broker.core.replica.DepartingLog;
import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.partition.FollowingPartition;
import io.tidemark.broker.partition.loop.LoopFetchers;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.traffic.FetchedFrom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.scrub.Copy;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Fetches for the follower partitions of one loop. The loops of a thread share a connection to each leader. */
public final class FollowerFetchers implements LoopFetchers {
    /**
     * The part of the broker's configuration that fetchers need.
     *
     * @param brokerEpoch of the registration; fetches carry it (B15)
     * @param maxWaitMs maximum wait at the leader; {@code minBytes} of new records end it earlier
     * @param partitionMaxBytes maximum size of the records of one partition, which a single batch may exceed
     * @param responseMaxBytes maximum size of a response, which a single batch may exceed
     */
    public record Settings(
            int brokerId,
            LongSupplier brokerEpoch,
            String listener,
            int maxWaitMs,
            int minBytes,
            int partitionMaxBytes,
            int responseMaxBytes) {}

    private final PartitionLoop loop;
    private final Function<Endpoint, PeerLink> links;
    private final Supplier<ClusterImage> image;
    private final Settings settings;
    private final LastComparisons comparisons;
    private final LeaderFetches own;
    private final Map<FollowingPartition, Integer> leaders = new LinkedHashMap<>();
    /** The fetches of this loop's thread; null while the loop changes its thread. */
    private LeaderFetches shared;

    /** @param links opens a connection to a broker; if connecting fails, the requests sent on it fail */
    public FollowerFetchers(
            PartitionLoop loop, Function<Endpoint, PeerLink> links, Supplier<ClusterImage> image, Settings settings) {
        this(loop, links, image, settings, LogDirectory::syncMicros);
    }

    /** @param syncMicros returns the usual time of a small sync in a directory; 0 if that is unknown */
    public FollowerFetchers(
            PartitionLoop loop,
            Function<Endpoint, PeerLink> links,
            Supplier<ClusterImage> image,
            Settings settings,
            ToLongFunction<LogDirectory> syncMicros) {
        this.loop = loop;
        this.links = links;
        this.image = image;
        this.settings = settings;
        this.own = new LeaderFetches(loop, links, this::endpointOf, new AheadGate(image, syncMicros), settings);
        this.shared = own;
        this.comparisons = new LastComparisons(loop, image, new PeerLinks(image, settings.listener(), links));
    }

    @Override
    public void start(FollowingPartition partition, int leader, int leaderEpoch) {
        stop(partition);
        leaders.put(partition, leader);
        if (shared != null) {
            shared.add(partition, leader);
        }
    }

    @Override
    public void shareWith(LoopFetchers first) {
        withdraw();
        shared = ((FollowerFetchers) first).own;
        leaders.forEach(shared::add);
    }

    /** When all loops of a thread have withdrawn, its connections are closed, and no answer reaches a partition. */
    @Override
    public void withdraw() {
        LeaderFetches left = shared;
        shared = null;
        if (left != null) {
            List.copyOf(leaders.keySet()).forEach(left::remove);
        }
    }

    /** Null while the leader's address is unknown. It is looked up again before each connection attempt (O24). */
    private Endpoint endpointOf(int leader) {
        BrokerState broker = image.get().broker(leader);
        return broker == null ? null : broker.endpoint(settings.listener());
    }

    @Override
    public void stop(FollowingPartition partition) {
        partition.stopped();
        if (leaders.remove(partition) != null && shared != null) {
            shared.remove(partition);
        }
    }

    @Override
    public void askLeaderOffsets(FollowingPartition partition, int leaderEpoch) {
        if (shared != null) {
            shared.askOffsets(partition, leaderEpoch);
        } else {
            loop.post(() -> askLeaderOffsets(partition, leaderEpoch));
        }
    }

    @Override
    public void copy(PartitionId partition, int replica, int leaderEpoch, long offset, Consumer<Copy> then) {
        Endpoint endpoint = endpointOf(replica);
        if (endpoint == null) {
            loop.post(() -> then.accept(null));
        } else {
            new RangeRead(loop, links.apply(endpoint), offset, then)
                    .ask(partition, leaderEpoch, settings.partitionMaxBytes());
        }
    }

    @Override
    public void compare(PartitionId partition, DepartingLog departure, Consumer<Effect.SetAside> then) {
        comparisons.begin(partition, departure, then);
    }

    @Override
    public void positionMoved(FollowingPartition partition) {
        if (shared != null) {
            shared.moved(partition);
        }
    }

    @Override
    public void endOfTurn(MonoTime now) {
        own.sendDue(now.ms());
    }

    @Override
    public List<FetchedFrom> fetchedFrom() {
        return own.fetched();
    }

    @Override
    public long nextDeadlineMs() {
        // Pauses are timers on the loop.
        return Long.MAX_VALUE;
    }
}
