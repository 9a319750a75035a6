package io.tidemark.broker.sim;

import io.tidemark.broker.coordinator.group.GroupSettings;
import io.tidemark.broker.sim.judge.Delivery;
import io.tidemark.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The queues of one simulation: two share groups without settings that work on the topics of the clients. One keeps up with the
 * producers. The other begins late, so that it reads records that are compacted, deleted or in the cold tier.
 */
final class QueueWork {
    static final int LOCK_MS = 1_500;

    /** A write times out before a {@link ClientConnection} does. */
    static final GroupSettings BROKER_SETTINGS = new GroupSettings(Map.of(
            "group.share.min.record.lock.duration.ms", String.valueOf(LOCK_MS),
            "group.share.record.lock.duration.ms", String.valueOf(LOCK_MS),
            "share.coordinator.write.timeout.ms", "800"));

    private static final long STEP_MICROS = 250_000;

    final QueueStates states;
    final List<QueueGroup> groups;

    private final Simulation sim;

    QueueWork(Simulation sim, Chance chance) {
        this.sim = sim;
        this.states = new QueueStates(sim, chance.fork());
        QueueGroup late = new QueueGroup(sim, "late", 1, chance.fork());
        late.leaveFor(chance.between(8_000, Schedule.FAULTS_UNTIL_MS) * 1_000L);
        this.groups = List.of(new QueueGroup(sim, "early", chance.between(2, 3), chance.fork()), late);
    }

    /** Keeps the groups supplied with workers. */
    void step() {
        groups.forEach(QueueGroup::addWorkers);
        sim.queue().after(STEP_MICROS, this::step);
    }

    /** Returns why a queue is not drained; null if all are (Q7.3). The cluster must be at rest. */
    String unfinished() {
        return groups.stream()
                .flatMap(group -> group.partitions.values().stream())
                .map(QueueChecks::unfinished)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    boolean workOn(PartitionId id) {
        return groups.stream().anyMatch(group -> group.partitions.containsKey(id));
    }

    /** Receives what the {@link LastReader} has found in a partition. */
    void readWhole(PartitionId id, List<Delivery> records) {
        groups.stream()
                .map(group -> group.partitions.get(id))
                .filter(Objects::nonNull)
                .forEach(checks -> checks.atRest(records));
    }
}
