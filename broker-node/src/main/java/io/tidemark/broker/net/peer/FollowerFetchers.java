package io.tidemark.broker.net.peer;

import io.tidemark.broker.core.replica.DepartingLog;
import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.partition.FollowingPartition;
import io.tidemark.broker.partition.loop.LoopFetchers;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.traffic.FetchedFrom;
import io.tidemark.broker.storage.scrub.Copy;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Fetches for the follower partitions of one loop, with one connection and one session for each leader. */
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
    private final FetchThrottle throttle;
    private final LastComparisons comparisons;
    private final Map<Integer, LeaderFetch> leaders = new HashMap<>();
    private final Map<FollowingPartition, LeaderFetch> following = new HashMap<>();

    /** @param links opens a connection to a broker; if connecting fails, the requests sent on it fail */
    public FollowerFetchers(
            PartitionLoop loop, Function<Endpoint, PeerLink> links, Supplier<ClusterImage> image, Settings settings) {
        this.loop = loop;
        this.links = links;
        this.image = image;
        this.settings = settings;
        this.throttle = new FetchThrottle(loop, settings.partitionMaxBytes(), this::positionMoved);
        this.comparisons = new LastComparisons(loop, image, new PeerLinks(image, settings.listener(), links));
    }

    @Override
    public void start(FollowingPartition partition, int leader, int leaderEpoch) {
        stop(partition);
        LeaderFetch fetch = leaders.computeIfAbsent(
                leader, id -> new LeaderFetch(id, loop, links, this::endpointOf, settings, throttle));
        following.put(partition, fetch);
        fetch.add(partition);
    }

    /** Null while the leader's address is unknown. It is looked up again before each connection attempt (O24). */
    private Endpoint endpointOf(int leader) {
        BrokerState broker = image.get().broker(leader);
        return broker == null ? null : broker.endpoint(settings.listener());
    }

    @Override
    public void stop(FollowingPartition partition) {
        partition.stopped();
        throttle.remove(partition);
        LeaderFetch fetch = following.remove(partition);
        if (fetch != null && fetch.remove(partition)) {
            leaders.remove(fetch.leader());
        }
    }

    @Override
    public void askLeaderOffsets(FollowingPartition partition, int leaderEpoch) {
        LeaderFetch fetch = following.get(partition);
        if (fetch != null) {
            fetch.askOffsets(partition, leaderEpoch, image.get().level());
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
        LeaderFetch fetch = following.get(partition);
        if (fetch != null) {
            fetch.moved(partition);
        }
    }

    @Override
    public void endOfTurn(MonoTime now) {
        for (LeaderFetch fetch : leaders.values()) {
            fetch.sendIfDue(now.ms());
        }
    }

    @Override
    public List<FetchedFrom> fetchedFrom() {
        return leaders.values().stream().map(LeaderFetch::fetched).toList();
    }

    @Override
    public long nextDeadlineMs() {
        // Pauses are timers on the loop.
        return Long.MAX_VALUE;
    }
}
