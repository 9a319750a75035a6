package io.tidemark.broker.disks;

import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.Site;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the moves of replicas between the disks of a broker, from the request (the order) until the metadata has their
 * end (D9). The metadata is the queue, so it survives a restart: the {@link Site} of a replica names its directory and
 * the target of its move. Called on the thread of the {@link DiskKeeper} only.
 */
final class MoveQueue {
    private static final Logger LOG = LoggerFactory.getLogger(MoveQueue.class);
    private static final long RETRY_MS = 1_000;

    /** An order that the metadata does not have yet. */
    private record Wish(String directory, CompletableFuture<Void> noted) {}

    private final Map<PartitionId, Wish> wishes = new TreeMap<>();
    /** The time of the last attempt at each move, by the monotonic clock. */
    private final Map<PartitionId, Long> triedMs = new HashMap<>();
    /** The sites from which {@link #noted} was computed; null at first. */
    private Map<PartitionId, Site> sites;
    /** The moves that the metadata has, each with the id of its target directory. */
    private final Map<PartitionId, String> noted = new TreeMap<>();

    /** Completes when the metadata has the move, or when the replica is in that directory. */
    CompletableFuture<Void> order(PartitionId id, String directory) {
        Wish earlier = wishes.get(id);
        Wish wish = new Wish(directory, earlier == null ? new CompletableFuture<>() : earlier.noted);
        wishes.put(id, wish);
        return wish.noted;
    }

    boolean isOrdered(PartitionId id) {
        return wishes.containsKey(id);
    }

    /** Returns the directory that each replica is to go to, or to stay in. */
    Map<PartitionId, String> wanted(BrokerDisks disks) {
        if (sites != disks.sites()) {
            sites = disks.sites();
            noted.clear();
            for (Map.Entry<PartitionId, Site> site : disks.sites()) {
                if (site.getValue().moving()) {
                    noted.put(site.getKey(), site.getValue().target());
                }
            }
            triedMs.keySet().retainAll(noted.keySet());
        }
        Map<PartitionId, String> wanted = new TreeMap<>(noted);
        wishes.forEach((id, wish) -> wanted.put(id, wish.directory));
        return wanted;
    }

    /**
     * Returns the sites to report.
     *
     * @param all true to include those that {@code disks} has, because a report without an answer may have changed them
     */
    static Map<PartitionId, Site> sites(
            BrokerDisks disks,
            Map<PartitionId, String> wanted,
            Map<PartitionId, ReplicaOnDisk> seen,
            Map<String, LogDirectory> serving,
            boolean all) {
        Map<PartitionId, Site> sites = new TreeMap<>();
        wanted.forEach((id, directory) -> {
            ReplicaOnDisk replica = seen.get(id);
            Site known = disks.site(id);
            if (replica != null && !replica.renaming()) {
                boolean moves = !replica.directory().equals(directory)
                        && serving.containsKey(directory)
                        && (known.target().equals(directory)
                                || serving.get(directory).isFreeFor(id));
                String target = moves ? directory : "";
                if (all
                        || !known.directory().equals(replica.directory())
                        || !known.target().equals(target)) {
                    sites.put(id, new Site(replica.directory(), target, 0));
                }
            }
        });
        return sites;
    }

    /** Completes or fails the waiting orders. Called after a round that had nothing to report. */
    void settle(BrokerDisks disks, Map<PartitionId, String> wanted, Map<PartitionId, ReplicaOnDisk> seen) {
        for (PartitionId id : List.copyOf(wishes.keySet())) {
            String directory = wishes.get(id).directory;
            Site site = disks.site(id);
            if (!directory.equals(wanted.get(id))) {
                continue;
            }
            if (!disks.isOnline(directory) || disks.isOffline(id)) {
                wishes.remove(id)
                        .noted
                        .completeExceptionally(
                                new DiskRefusal(Errors.KAFKA_STORAGE_ERROR, "a directory of this move is offline"));
            } else if (!seen.containsKey(id)) {
                wishes.remove(id)
                        .noted
                        .completeExceptionally(
                                new DiskRefusal(Errors.REPLICA_NOT_AVAILABLE, "this broker has no such replica"));
            } else if (directory.equals(site.moving() ? site.target() : site.directory())) {
                wishes.remove(id).noted.complete(null);
            }
        }
    }

    /** Refuses the orders whose replicas do not fit into their targets. */
    void refuseUnfit(
            BrokerDisks disks,
            Map<PartitionId, String> wanted,
            Map<PartitionId, ReplicaOnDisk> seen,
            Map<String, LogDirectory> serving) {
        for (PartitionId id : List.copyOf(wishes.keySet())) {
            String directory = wishes.get(id).directory;
            ReplicaOnDisk replica = seen.get(id);
            LogDirectory target = serving.get(directory);
            if (replica != null
                    && target != null
                    && directory.equals(wanted.get(id))
                    && !disks.site(id).names(directory)
                    && !Targets.fits(target.room(), replica.bytes())) {
                LOG.warn("the move of {} is refused: {}", id, lacksRoom(target, replica));
                wanted.put(id, noted.getOrDefault(id, replica.directory()));
                wishes.remove(id)
                        .noted
                        .completeExceptionally(new DiskRefusal(Errors.KAFKA_STORAGE_ERROR, lacksRoom(target, replica)));
            }
        }
    }

    private static String lacksRoom(LogDirectory target, ReplicaOnDisk replica) {
        return target.path() + " has no room for " + Quantities.bytes(replica.bytes())
                + " besides its reserve; make room there, or choose another directory";
    }

    /**
     * Returns the replicas whose copies may begin, one after the other; none while one runs. A move that has failed
     * lets the others pass.
     */
    Deque<PartitionId> due(Map<PartitionId, ReplicaOnDisk> seen, long nowMs) {
        if (seen.values().stream().anyMatch(replica -> !replica.target().isEmpty())) {
            return new ArrayDeque<>();
        }
        return noted.keySet().stream()
                .filter(id -> seen.containsKey(id)
                        && seen.get(id).movable()
                        && triedMs.getOrDefault(id, Long.MIN_VALUE) <= nowMs - RETRY_MS)
                .sorted(Comparator.comparing(id -> triedMs.getOrDefault(id, Long.MIN_VALUE)))
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    /** Takes the replica from {@code due} whose copy begins now, and drops the moves before it that lack room. */
    Optional<PartitionId> next(
            Deque<PartitionId> due,
            Map<PartitionId, ReplicaOnDisk> seen,
            Map<String, LogDirectory> serving,
            long nowMs) {
        for (PartitionId id = due.poll(); id != null; id = due.poll()) {
            LogDirectory target = serving.get(noted.get(id));
            if (!isOrdered(id) && target.isFreeFor(id)) {
                triedMs.put(id, nowMs);
                if (Targets.fits(target.room(), seen.get(id).bytes())) {
                    return Optional.of(id);
                }
                LOG.warn("the move of {} is cancelled: {}", id, lacksRoom(target, seen.get(id)));
                order(id, seen.get(id).directory());
            }
        }
        return Optional.empty();
    }
}
