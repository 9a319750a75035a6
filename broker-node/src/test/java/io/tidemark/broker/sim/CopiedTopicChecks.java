package io.tidemark.broker.sim;

import com.google.common.collect.Sets;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.tool.backup.format.Contents;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.record.internal.ControlRecordType;

/**
 * Checks the records that restores have copied into topics (W9, M9 to M12, M23). The usual checks judge everything that
 * is written behind them.
 */
final class CopiedTopicChecks {
    /** A topic of a backup that the operator restores. */
    record Origin(KeptBackups.Backup backup, Contents.Topic topic) {}

    /** By the key of the restore. */
    final Map<String, Origin> origins = new HashMap<>();

    private final Simulation sim;
    private final Set<PartitionHost> compared = Sets.newIdentityHashSet();

    CopiedTopicChecks(Simulation sim) {
        this.sim = sim;
    }

    /** Follows the metadata log. */
    void applied(ClusterImage before, ClusterImage after) {
        for (TopicState topic : after.allTopics()) {
            TopicState old = before.anyTopic(topic.id());
            if (topic.partition(0).copy().mirrored()) {
                continue;
            }
            if (topic.copied() && !topic.hidden()) {
                throw new Violation("hidden", "clients see the unfinished " + topic.name());
            } else if (old == null && topic.copied()) {
                begun(topic, origins.get(after.backups().restores().get(topic.id())));
            } else if (old != null && old.copied() && !topic.copied()) {
                named(topic, origins.get(before.backups().restores().get(topic.id())), after);
            } else if (topic.copied()
                    && topic.partitions().stream()
                            .anyMatch(state -> state.leader()
                                    != before.partition(state.id()).leader())) {
                sim.backups().saw("election in a copied topic");
            }
        }
    }

    private void begun(TopicState topic, Origin origin) {
        for (PartitionState state : topic.partitions()) {
            int number = state.id().partition();
            Contents.Log log = origin.topic.partitions().get(number);
            PartitionHistory history = sim.checks().history(state.id());
            // A restore writes whole batches, and sets the log start offset only in the end (W9).
            history.beginAsCopy(origin.backup.batches().get(origin.topic.partition(number)), log.end());
            history.mayDelete(log.start());
        }
    }

    private void named(TopicState topic, Origin origin, ClusterImage image) {
        sim.backups().saw("topic named", topic.name(), topic.id().toString());
        for (PartitionState state : topic.partitions()) {
            sim.checks()
                    .history(state.id())
                    .deletedTo(origin.topic
                            .partitions()
                            .get(state.id().partition())
                            .start());
        }
        Set<String> expected = origin.topic.offsets().stream()
                .filter(offset -> !offset.share())
                .map(offset -> offset.group() + " " + offset.partition() + " " + offset.offset())
                .collect(Collectors.toSet());
        Set<String> saved = new HashSet<>();
        image.undo()
                .offsets(topic.id())
                .forEach(offset -> saved.add(offset.group() + " " + offset.partition() + " " + offset.offset()));
        if (!saved.equals(expected)) {
            throw new Violation("restored", topic.name() + " has the offsets " + saved + ", not " + expected);
        }
        sim.topicCreated(topic);
    }

    /** Checks a replica after a turn. Returns true if it is writable and has all copied records. */
    boolean isFilled(Machine machine, PartitionHost host, PartitionHistory history) {
        Replica replica = host.replica();
        if (replica.state() != null && replica.state().copy().copied()) {
            return false;
        }
        if (replica.logEnd() < history.copiedTo()) {
            if (replica.leads() && !replica.state().recovering()) {
                throw breach(
                        machine, host, "leads with " + replica.logEnd() + " of " + history.copiedTo() + " offsets");
            } else if (replica.leads()) {
                sim.backups().saw("restored log lost in an unclean election");
                history.forfeit();
            }
            return false;
        }
        // A leader that has lost a segment is compared after its repair.
        if (replica.leads()
                && !host.paused()
                && host.log().damage().lost().isEmpty()
                && host.log().cleaned().completeFrom() == 0
                && host.pointer().compactedTo() == 0
                && compared.add(host)) {
            compare(machine, host, history, history.copiedTo(), false);
        }
        return true;
    }

    /** Checks a replica when the cluster is at rest. */
    void checkAtRest(Machine machine, PartitionHost host, PartitionHistory history) {
        List<StoredRecord> copied = history.records(host.replica().logStart(), history.copiedTo());
        List<StoredRecord> all = history.records(host.replica().logStart(), history.end());
        if (!StoredRecord.within(StoredRecord.committed(all), 0, history.copiedTo())
                .equals(StoredRecord.committed(copied))) {
            throw breach(machine, host, "has committed a transaction that was open in the backup");
        }
        compare(machine, host, history, history.end(), sim.compacts());
        sim.backups().saw(all.size() > copied.size() ? "restored replica written to" : "restored replica unchanged");
        if (all.size() > copied.size() && all.get(copied.size()).marker() == ControlRecordType.ABORT) {
            sim.backups().saw("restored transaction aborted");
        }
    }

    private static void compare(
            Machine machine, PartitionHost host, PartitionHistory history, long end, boolean compacted) {
        long start = host.replica().logStart();
        if (start > history.deletedBelow()) {
            throw breach(machine, host, "begins at " + start + ", not at " + history.deletedBelow());
        }
        List<StoredRecord> stored = StoredRecord.of(machine, host);
        String difference =
                history.difference(history.records(start, end), StoredRecord.within(stored, start, end), compacted);
        if (difference != null) {
            throw breach(machine, host, difference);
        }
    }

    private static Violation breach(Machine machine, PartitionHost host, String what) {
        return new Violation("restored", "broker " + machine.id() + " " + host.name() + " " + host.id() + " " + what);
    }
}
