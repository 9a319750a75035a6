package io.tidemark.broker.net.peer;

import io.tidemark.broker.partition.FollowingPartition;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.traffic.FetchedFrom;
import io.tidemark.model.metadata.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Keeps one {@link LeaderFetch} for each leader, for the follower partitions of all loops of a thread. They belong to
 * the first of these loops, and are used on its thread only.
 */
final class LeaderFetches {
    private final PartitionLoop loop;
    private final Function<Endpoint, PeerLink> links;
    private final IntFunction<Endpoint> endpoints;
    private final AheadGate gate;
    private final FollowerFetchers.Settings settings;
    private final FetchThrottle throttle;
    private final Map<Integer, LeaderFetch> leaders = new HashMap<>();
    private final Map<FollowingPartition, LeaderFetch> following = new HashMap<>();

    LeaderFetches(
            PartitionLoop loop,
            Function<Endpoint, PeerLink> links,
            IntFunction<Endpoint> endpoints,
            AheadGate gate,
            FollowerFetchers.Settings settings) {
        this.loop = loop;
        this.links = links;
        this.endpoints = endpoints;
        this.gate = gate;
        this.settings = settings;
        this.throttle = new FetchThrottle(loop, settings.partitionMaxBytes(), this::moved);
    }

    void add(FollowingPartition partition, int leader) {
        LeaderFetch fetch = leaders.computeIfAbsent(
                leader, id -> new LeaderFetch(id, loop, links, endpoints, gate, settings, throttle));
        following.put(partition, fetch);
        fetch.add(partition);
    }

    /** Closes the connection to the leader with its last partition. */
    void remove(FollowingPartition partition) {
        throttle.remove(partition);
        LeaderFetch fetch = following.remove(partition);
        if (fetch != null && fetch.remove(partition)) {
            leaders.remove(fetch.leader());
        }
    }

    void askOffsets(FollowingPartition partition, int leaderEpoch) {
        LeaderFetch fetch = following.get(partition);
        if (fetch != null) {
            fetch.askOffsets(partition, leaderEpoch);
        }
    }

    void moved(FollowingPartition partition) {
        LeaderFetch fetch = following.get(partition);
        if (fetch != null) {
            fetch.moved(partition);
        }
    }

    void sendDue(long nowMs) {
        for (LeaderFetch fetch : leaders.values()) {
            fetch.sendIfDue(nowMs);
        }
    }

    List<FetchedFrom> fetched() {
        return leaders.values().stream().map(LeaderFetch::fetched).toList();
    }
}
