package io.tidemark.broker.sim;

import io.tidemark.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Stands in for the group coordinator of one share group: initializes its partitions, and assigns workers to each. */
final class QueueGroup {
    final String name;
    final Map<PartitionId, QueueChecks> partitions = new TreeMap<>();

    private final Simulation sim;
    private final int workersEach;
    private final Chance chance;
    private final List<QueueWorker> workers = new ArrayList<>();
    private int members;
    private long awayUntil;

    QueueGroup(Simulation sim, String name, int workersEach, Chance chance) {
        this.sim = sim;
        this.name = name;
        this.workersEach = workersEach;
        this.chance = chance;
    }

    void subscribe(String topic, PartitionId id) {
        sim.queues().states.stored.initialize(name, id);
        partitions.put(id, new QueueChecks(sim, name, topic, id));
    }

    /** Starts the workers that are missing, unless the group is away. */
    void addWorkers() {
        workers.removeIf(QueueWorker::gone);
        if (sim.faultsGoOn() && sim.queue().now() < awayUntil) {
            return;
        }
        for (PartitionId id : partitions.keySet()) {
            long assigned = workers.stream().filter(one -> one.home.equals(id)).count();
            if (assigned < workersEach && !sim.checks().history(id).deleted()) {
                QueueWorker worker = new QueueWorker(sim, this, name + "-" + ++members, id, chance.fork());
                workers.add(worker);
                worker.start();
            }
        }
    }

    void leaveFor(long micros) {
        awayUntil = Math.max(awayUntil, sim.queue().now() + micros);
        workers.forEach(QueueWorker::vanish);
    }

    /** Stops the workers and removes the offsets of the group, which then gets all records again (Q3.10). */
    void reset() {
        leaveFor(0);
        sim.checks().care.seen.add("a queue is reset");
        partitions.forEach((id, checks) -> {
            sim.queues().states.stored.initialize(name, id);
            checks.reset();
        });
    }
}
