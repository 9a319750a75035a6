package io.tidemark.broker.sim;

import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.ControlRecordType;

/**
 * Plays the consumer groups of a cluster in which nobody has set {@code retention.ms} or {@code delete.retention.ms}, and checks
 * each deletion against the true time and against what the readers have done (G2.20, G2.21). The clients write old timestamps,
 * so only the arrival and the readers keep a record.
 */
final class UnsetTimesWork {
    /** How much older the timestamp of a client's record is than the record. */
    static final long BACKDATED_MS = TimeUnit.DAYS.toMillis(8);

    /** A group that has read nothing and has long had no member, so it holds nothing back. */
    static final String RESTING = "gone";

    private final Simulation sim;
    private final Chance chance;

    /** The offsets of a group that falls behind for seconds, and catches up. */
    private final Map<PartitionId, Long> committed = new TreeMap<>();

    private boolean diskWasFull;

    UnsetTimesWork(Simulation sim, Chance chance) {
        this.sim = sim;
        this.chance = chance;
    }

    /** The operators of the other features set these times, or copy records whose arrival the checks do not know. */
    static boolean suits(Set<Feature> features) {
        return Collections.disjoint(features, Set.of(Feature.TIER, Feature.MIRROR, Feature.BACKUPS));
    }

    long retentionMs() {
        return sim.plan().get(Setting.UNSET_RETENTION_MS);
    }

    void subscribe(PartitionId id) {
        committed.put(id, 0L);
        commitLater(id);
    }

    private void commitLater(PartitionId id) {
        sim.queue().after(chance.delay(100_000, 9_000_000), () -> {
            long end = sim.checks().history(id).end();
            committed.merge(id, end - chance.delay(0, 20), Math::max);
            commitLater(id);
        });
    }

    /** Returns the offsets as a coordinator with that image lists them: by name, and without those of deleted topics. */
    List<CommittedOffsets.Group> groups(ClusterImage image) {
        // A topic has this reader from its creation on. A survey from before its clients would outlive the short times
        // here.
        Set<PartitionId> all = new TreeSet<>();
        image.allTopics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(state -> !Topic.isInternal(topic.name()))
                        .forEach(state -> all.add(state.id())));
        List<CommittedOffsets.Group> groups = new ArrayList<>(List.of(
                group("billing", "consumer", image, all, id -> committed.getOrDefault(id, 0L)),
                group(RESTING, "classic", image, all, id -> 0)));
        for (QueueGroup queue : queues()) {
            groups.add(group(
                    queue.name,
                    "share",
                    image,
                    committed.keySet(),
                    id -> sim.queues().states.stored.startOffset(queue.name, id)));
        }
        return groups;
    }

    private CommittedOffsets.Group group(
            String name,
            String type,
            ClusterImage image,
            Set<PartitionId> partitions,
            ToLongFunction<PartitionId> offsets) {
        return new CommittedOffsets.Group(
                name,
                type,
                "Stable",
                true,
                true,
                partitions.stream()
                        .filter(id -> image.topic(id.topicId()) != null)
                        .map(id -> new CommittedOffsets.Offset(
                                image.topic(id.topicId()).name(), id.partition(), offsets.applyAsLong(id), 0))
                        .toList());
    }

    private List<QueueGroup> queues() {
        return sim.queues() == null ? List.of() : sim.queues().groups;
    }

    // ---- checks ----

    /** Receives each measurement of a disk. Deletion waits for no reader once a disk is 80 % full, or lacks its reserve. */
    void measured(DiskRoom room) {
        diskWasFull |= room.low() || 5 * room.freeBytes() <= room.totalBytes();
    }

    /** Checks the records that a replica has deleted for their age, up to its new log start offset. */
    void expired(int broker, PartitionHistory history, long logStart) {
        for (StoredRecord record : history.records(history.deletedBelow(), logStart)) {
            if (record.marker() != null || (sim.compacts() && isReplaced(history, record))) {
                continue;
            }
            long ageMs = sim.wallMs() - record.timestamp() - BACKDATED_MS;
            // On a full disk one replica decides alone, and the simulated files always have the times of their machine.
            if (ageMs < retentionMs()
                    && !(diskWasFull && sim.controllers().clocks.wasBehind())) {
                throw new Violation(
                        "G2.20",
                        "broker " + broker + " deletes " + record + " of " + history.id() + ", which was sent " + ageMs
                                + " ms ago");
            }
            requireRead(broker, history, record);
        }
        saw("retention by arrival");
    }

    /** Checks the tombstones that a replica has purged. */
    void purged(Machine machine, PartitionHost host, PartitionHistory history) {
        Set<Long> kept = StoredRecord.of(machine, host).stream()
                .map(StoredRecord::offset)
                .collect(Collectors.toSet());
        long from = Math.max(history.deletedBelow(), host.replica().logStart());
        long to = Math.min(
                host.replica().logEnd(), host.log().cleaned().settlement().purgedTo());
        for (StoredRecord record : from < to ? history.records(from, to) : List.<StoredRecord>of()) {
            if (record.value() == null && !kept.contains(record.offset()) && !isReplaced(history, record)) {
                requireRead(machine.id(), history, record);
                saw("a tombstone goes after its readers");
            }
        }
    }

    private void requireRead(int broker, PartitionHistory history, StoredRecord record) {
        PartitionId id = history.id();
        String reader = record.offset() < committed.get(id) ? null : "the group billing";
        for (QueueGroup queue : queues()) {
            if (!queue.partitions.get(id).hasEverFinished(record.offset()) && !isAborted(history, record)) {
                reader = "the queue " + queue.name;
            }
        }
        if (reader != null && diskWasFull) {
            saw("a full disk ends the wait");
        } else if (reader != null) {
            throw new Violation(
                    "G2.21",
                    "broker " + broker + " deletes " + record + " of " + id + ", which " + reader
                            + " has not finished");
        } else if (sim.queues() != null) {
            saw("a record goes after its queues");
        }
    }

    private static List<StoredRecord> behind(PartitionHistory history, StoredRecord record) {
        return history.records(record.offset() + 1, history.end());
    }

    /** True if compaction may have removed the record, whatever its age. */
    private static boolean isReplaced(PartitionHistory history, StoredRecord record) {
        return isAborted(history, record)
                || behind(history, record).stream()
                        .anyMatch(later -> later.marker() == null
                                && later.key().equals(record.key())
                                && !isAborted(history, later));
    }

    private static boolean isAborted(PartitionHistory history, StoredRecord record) {
        return record.producer() >= 0
                && behind(history, record).stream()
                        .filter(later -> later.marker() != null && later.producer() == record.producer())
                        .limit(1)
                        .anyMatch(marker -> marker.marker() == ControlRecordType.ABORT);
    }

    private void saw(String situation) {
        sim.checks().care.seen.add(situation);
    }
}
