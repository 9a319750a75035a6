package io.tidemark.broker.sim;

import io.tidemark.broker.core.mirror.driver.Driver;
import io.tidemark.broker.core.mirror.driver.SourceCluster;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.Mirrors;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks the promises of mirrors that compare two clusters: those of switches and rewinds, and of the rest in the end. */
final class MirrorChecks {
    final MirroredOffsets offsets;

    private final MirrorWork work;
    private final Map<PartitionId, MirroredRecords> partitions = new TreeMap<>();
    private final Map<Long, Simulation> producerIds = new HashMap<>();
    private OffsetsAtSwitch offsetsAtSwitch = new OffsetsAtSwitch(Map.of());
    /** When the last planned switch began, in microseconds. */
    private long switchBegan;

    MirrorChecks(MirrorWork work) {
        this.work = work;
        this.offsets = new MirroredOffsets(work);
    }

    MirroredRecords created(String topic, PartitionHistory history) {
        return partitions.computeIfAbsent(history.id(), id -> new MirroredRecords(work, topic, history));
    }

    MirroredRecords of(PartitionId id) {
        return partitions.get(id);
    }

    /** Receives each offset that the group itself commits. */
    void committed(PartitionId id, SourceCluster.Offset offset) {
        offsetsAtSwitch.committed(id, offset);
    }

    /** Follows the metadata log of either cluster. */
    void applied(Simulation cluster, ClusterImage before, ClusterImage after) {
        for (Mirror mirror : after.mirrors().all()) {
            if (mirror.phase() == Mirror.Phase.SWITCHING
                    && !mirror.equals(before.mirrors().named(mirror.name()))) {
                offsetsAtSwitch = new OffsetsAtSwitch(work.source.group());
                switchBegan = cluster.queue().now();
            } else if (mirror.phase() == Mirror.Phase.COPYING && !mirror.fence().isEmpty()) {
                // An undo also lifts the fence of a topic whose copy was deleted after the switch.
                work.partitions(work.source).forEach(log -> log.fencedAt = Long.MAX_VALUE);
            }
        }
        for (TopicState topic : after.allTopics()) {
            for (PartitionState state : topic.partitions()) {
                PartitionState old = before.partition(state.id());
                if (state != old && (MirrorWork.covers(topic.name()) || of(state.id()) != null)) {
                    changed(created(topic.name(), cluster.checks().history(state.id())), old, state, after.mirrors());
                }
            }
        }
    }

    private void changed(MirroredRecords log, PartitionState old, PartitionState state, Mirrors mirrors) {
        log.epochBegins(state.leaderEpoch(), state.copy());
        Mirror mirror = mirrors.of(state.id().topicId());
        if (state.copy().copied()) {
            log.source = of(new PartitionId(
                    mirrors.topic(state.id().topicId()).sourceId(), state.id().partition()));
            log.source.fencedAt = Long.MAX_VALUE;
            log.fencedAt = Long.MAX_VALUE;
            if (old != null && old.leader() != state.leader()) {
                work.saw("election in a copy");
            }
        } else if (old != null && old.copy().copied() && mirror != null && mirror.phase() == Mirror.Phase.SWITCHED) {
            switched(
                    log,
                    mirrors.topic(state.id().topicId()).forks().get(state.id().partition()));
        } else if (old != null && old.copy().copied()) {
            work.saw(mirror == null ? "copy renamed" : "copy forced");
            log.source.overruled = true;
            log.doubtValues();
        } else if (state.copy().writable()
                && log.fencedAt < Long.MAX_VALUE
                && work.partitions(work.source).contains(log)
                && old.copy().sealed()
                && mirrors.seal(state.id().topicId()) != null) {
            throw log.breach("MI3", "is writable again, although its copy has taken over");
        }
    }

    /** MI3, MI5, MI6: a planned switch leaves nothing behind. */
    private void switched(MirroredRecords log, long fork) {
        MirroredRecords source = log.source;
        work.saw("switched from " + (work.source instanceof KafkaModel ? "Kafka" : "a twin"), log.toString(), fork);
        source.fencedAt = fork;
        source.fencedInEpoch =
                work.source instanceof KafkaModel ? -1 : source.history.state().leaderEpoch();
        if (work.source instanceof KafkaModel kafka
                ? !kafka.fences(log.topic)
                : !source.history.state().copy().sealed()) {
            throw log.breach("MI3", "is writable, and so is its source");
        } else if (source.history.losses().since(switchBegan)) {
            return;
        }
        List<StoredRecord> behind = source.records(fork, source.history.end()).stream()
                .filter(record -> record.marker() == null && !source.leaked.contains(record.offset()))
                .toList();
        require(log, "MI3", behind.isEmpty() ? log.difference(fork) : "has switched without " + behind);
        require(
                log,
                "MI5",
                log.mayLose() || log.history.losses().since(switchBegan)
                        ? null
                        : MirroredOffsets.lack(work.copy, log, offsetsAtSwitch.of(source.history.id())));
        require(
                log,
                "MI6",
                StoredRecord.open(log.records(log.certainFrom(), fork)).isEmpty()
                        ? null
                        : "has switched with an open transaction");
    }

    /** MI4: called when a leader takes over that lacks the exposed records from that offset on. A rewind must keep them. */
    void elected(Simulation cluster, PartitionHost host, long from) {
        MirroredRecords log = of(host.id());
        PartitionState state = host.state();
        if (state.copy().rewoundEpoch() != state.leaderEpoch()
                || log.history.leaderOf(state.leaderEpoch() - 1) != state.leader()
                || cluster.machine(state.leader()).powerLostAt() >= 0) {
            log.doubtValues();
            return;
        }
        SetAsideFiles files = new SetAsideFiles(cluster, log.topic, host.id());
        // The cleaner may pass the cut after the order. The leader then copies the records below the cut again (G1.37).
        boolean startsOver =
                log.compacted() && host.replica().logEnd() == host.replica().logStart();
        for (StoredRecord cut :
                log.records(Math.max(startsOver ? state.copy().cutAt() : from, log.floor()), log.history.end())) {
            work.seen.add("records set aside");
            if (!files.have(log.history.exposedAt(cut.offset()))) {
                throw log.breach("MI4", "has cut " + cut + ", which is not in " + files);
            } else if (cut.equals(log.source.at(cut.offset()))
                    && !log.hasRecordLostBySource()
                    && cut.offset() >= log.source.floor()) {
                throw log.breach("MI4", "has cut " + cut + ", which the source has");
            }
        }
    }

    /** True if a replica reports with this message that it has set aside records of a rewound partition. */
    boolean isOfRewind(String message) {
        return message.contains("set aside in")
                && partitions.values().stream()
                        .map(log -> log.history.state())
                        .anyMatch(state -> state != null
                                && state.copy().rewoundEpoch() > 0
                                && message.contains(state.id().partition() + "."
                                        + state.id().topicId()));
    }

    /** MI6. */
    void producerIdGiven(Simulation cluster, long id) {
        if (producerIds.computeIfAbsent(id, first -> cluster) != cluster
                || (work.source instanceof KafkaModel && id < KafkaModel.PRODUCERS)) {
            throw new Violation("MI6", "both clusters have given out the producer id " + id);
        }
    }

    /** MI7: a partition stops only for a reason. */
    void reported(PartitionId id, MirrorProgress row) {
        MirroredRecords log = of(id);
        if (row.source() != null && row.source().lostOffsets() > 0) {
            work.seen.add("retention overtakes");
        }
        if (!row.stopped()) {
            return;
        }
        work.saw("stop " + row.stop().cause(), log.toString(), row.stop().reason());
        log.hasStopped = true;
        boolean founded = switch (row.stop().cause()) {
            case DIVERGED, DAMAGED ->
                log.overruled
                        || !log.leaked.isEmpty()
                        || log.hasRecordLostBySource()
                        || work.first.clusters().stream()
                                .anyMatch(one -> one.decays() || one.checks().restores().restored > 0);
            case LATE -> log.compacted();
            default -> log.topic.equals(MirrorWork.CHANGING);
        };
        require(log, "MI7", founded ? null : "stops without a cause: " + row);
    }

    /** MI7, M29: returns what the mirror has yet to do or to report; null if nothing. */
    String unrest() {
        Mirror mirror = work.mirror();
        List<MirroredRecords> copies = work.partitions(work.copy);
        for (MirroredRecords original : work.partitions(work.source)) {
            MirroredRecords log = copies.stream()
                    .filter(one -> one.source == original)
                    .findFirst()
                    .orElse(null);
            String lack = mirror.phase().switched() ? unreported(original) : log == null ? "has no copy" : lag(log);
            if (lack != null) {
                return "MI7: " + original + " " + lack + "; " + work.copy.progress(Side.CONTROLLERS, mirror.name())
                        + " " + report();
            }
        }
        return mirror.phase().switched()
                        || copies.size() == work.partitions(work.source).size()
                ? null
                : "MI7: a copy without a source has not stopped";
    }

    private String lag(MirroredRecords log) {
        PartitionHistory original = log.source.history;
        if (original.state() != null && !original.state().copy().writable()) {
            return "is still fenced";
        } else if (log.end() != original.end()) {
            return "ends at " + original.end() + ", and its copy at " + log.end();
        }
        String difference = log.difference(original.end());
        return difference != null
                ? "has a copy that " + difference
                : MirroredOffsets.lack(work.copy, log, work.source.group().get(original.id()));
    }

    private String unreported(MirroredRecords original) {
        String name = original.topic + "-" + original.history.id().partition();
        if (original.history.end() <= original.fencedAt
                || work.partitions(work.copy).stream().noneMatch(log -> log.source == original)) {
            return null;
        }
        work.seen.add("record beyond the fence");
        return report() != null && report().problems().toString().contains(name)
                ? null
                : "has passed the fence unreported";
    }

    private MirrorStatus.DriverReport report() {
        Process driver = work.copy.serving(Driver.brokerIn(work.copy.image()));
        return driver == null ? null : driver.mirrors().report(null);
    }

    /** MI6: no transaction is left open in a topic that has been a copy. */
    void atRest() {
        for (MirroredRecords log : partitions.values()) {
            if (log.source != null && !log.history.deleted()) {
                Map<Long, Long> open = StoredRecord.open(log.records(log.certainFrom(), log.history.end()));
                require(log, "MI6", open.isEmpty() ? null : "is left with the open transactions " + open);
            }
        }
    }

    /** @param problem null if the check holds */
    private static void require(MirroredRecords log, String check, String problem) {
        if (problem != null) {
            throw log.breach(check, problem);
        }
    }
}
