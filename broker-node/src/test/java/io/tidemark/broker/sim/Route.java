package io.tidemark.broker.sim;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.PartitionState;
import java.util.HashMap;
import java.util.Map;

/** A client's way to the leader of one partition. The connections to former leaders stay open, as real ones do. */
final class Route {
    private final Simulation sim;
    private final int node;
    private final PartitionId partition;
    private final Chance chance;
    private final Map<Integer, ClientConnection> connections = new HashMap<>();
    private int leader = 1;
    private int leaderEpoch;

    Route(Simulation sim, int node, PartitionId partition, Chance chance) {
        this.sim = sim;
        this.node = node;
        this.partition = partition;
        this.chance = chance;
        refresh();
    }

    int leader() {
        return leader;
    }

    ClientConnection connection() {
        return connections.compute(
                leader, (broker, old) -> old != null && old.usable() ? old : new ClientConnection(sim, node, broker));
    }

    /** Waits for a moment, asks any broker for the leader, and runs the task. */
    void retry(Runnable task) {
        sim.queue().after(chance.delay(20_000, sim.transactions().profile().backoffMicros()), () -> {
            refresh();
            task.run();
        });
    }

    private void refresh() {
        Process asked = sim.machine(chance.between(1, sim.profile().brokers())).process();
        PartitionState state = asked == null ? null : asked.image().partition(partition);
        if (state != null && state.hasLeader() && state.leaderEpoch() >= leaderEpoch) {
            leaderEpoch = state.leaderEpoch();
            leader = state.leader();
        }
    }
}
