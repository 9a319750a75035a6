package io.tidemark.quorum.inspect;

import com.google.common.collect.Sets;
import io.tidemark.model.PartitionId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Failures that came close together: what failed, what that cost, and when it was over. {@link Incidents} fills it while it
 * reads the log. Times are those of the entries.
 */
final class Incident {
    /** Holds the cost for one topic. The sets have the numbers of partitions. */
    static final class Cost {
        final BitSet moved = new BitSet();
        final BitSet stopped = new BitSet();
        final BitSet unclean = new BitSet();

        /** The longest time without writes that has ended. */
        long pauseMs;
    }

    /** A partition with its topic's name, which the image forgets after a deletion. */
    record Part(PartitionId id, String topic) {}

    final long index;
    final long fromMs;

    /** The time of the latest failure, and that of the latest change. */
    long failedMs;

    long changedMs;
    boolean over;

    /** True if some of its entries were not read. */
    boolean partial;

    /** The brokers of each kind of failure, such as "died". */
    final Map<String, SortedSet<Integer>> brokers = new LinkedHashMap<>();

    /** The brokers of each site that has failed as a whole. */
    final SortedMap<String, Set<Integer>> sites = new TreeMap<>();

    final Set<Outage> outages = new LinkedHashSet<>();
    final SortedMap<String, Cost> costs = new TreeMap<>();
    final Set<String> waivers = new TreeSet<>();

    // These brokers, disks and partitions have not recovered yet.
    final SortedSet<Integer> away = new TreeSet<>();
    final Map<String, Integer> offlineDisks = new HashMap<>();
    final Map<Part, Set<Integer>> outOfSync = new HashMap<>();
    final Map<Part, Long> stoppedSinceMs = new HashMap<>();
    final Set<Part> leaderless = new HashSet<>();
    final Set<Part> awaitingReport = new HashSet<>();

    Incident(long index, long fromMs) {
        this.index = index;
        this.fromMs = fromMs;
        this.failedMs = fromMs;
        this.changedMs = fromMs;
    }

    void failed(String how, int broker, long timeMs) {
        brokers.computeIfAbsent(how, _ -> new TreeSet<>()).add(broker);
        failedMs = timeMs;
        changedMs = timeMs;
    }

    Set<Integer> failedBrokers() {
        return brokers.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    }

    Cost cost(Part partition) {
        return costs.computeIfAbsent(partition.topic(), _ -> new Cost());
    }

    /** Returns the partitions that keep it from being over. */
    Set<Part> troubled() {
        return Sets.union(Sets.union(outOfSync.keySet(), stoppedSinceMs.keySet()), awaitingReport);
    }
}
