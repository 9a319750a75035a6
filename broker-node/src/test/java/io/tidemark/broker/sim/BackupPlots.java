package io.tidemark.broker.sim;

import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.stream.IntStream;

/** Plays the sequences of faults that matter to backups, restores and the tier, and that are very unlikely by chance. */
record BackupPlots(Simulation sim, Chance chance, QuorumClient quorum) {
    private static final long SECOND = 1_000_000;

    /**
     * W5: takes a partition from its leader for a moment, while that broker hears nothing from the controllers. Strict
     * seeds are left out, because their partitions must keep three replicas.
     */
    void deposeUnnoticed() {
        PartitionState state = chance.of(sim.topic().partitions());
        if (state.isr().size() < 3 || state.reassigning() || sim.restoresSnapshots() || sim.strict()) {
            return;
        }
        if (sim.backups() != null) {
            sim.backups().saw("leader deposed before a cut", state.leader());
        }
        IntStream.range(Controllers.FIRST_ID, Controllers.FIRST_ID + Controllers.COUNT)
                .forEach(controller -> {
                    sim.network().cut(controller, state.leader());
                    sim.faultAfter(SECOND, () -> sim.network().mend(controller, state.leader()));
                });
        removeLeaderFor(state, 2 * SECOND);
    }

    /** W5: takes from a broker all partitions that it leads. It stays unfenced, and learns nothing for that long. */
    void deposeUnaware(Machine machine, long micros) {
        if (!machine.up() || sim.topic() == null) {
            return;
        }
        machine.process().holdFeed(micros);
        for (PartitionState state : sim.topic().partitions()) {
            if (state.leader() == machine.id()) {
                removeLeaderFor(state, micros);
            }
        }
    }

    /** Takes the leader out of the partition's replicas, and puts it back after that time. */
    private void removeLeaderFor(PartitionState state, long micros) {
        resize(
                state,
                state.replicas().stream()
                        .filter(broker -> broker != state.leader())
                        .toList());
        sim.queue().after(micros, () -> resize(state, state.replicas()));
    }

    /** Reassigns a partition, and allows its replication factor to change. */
    private void resize(PartitionState state, List<Integer> replicas) {
        quorum.submit(new QuorumCommand.AlterReassignments(
                List.of(new QuorumCommand.Reassignment(state.id(), replicas)), true, "operator"));
    }

    /** W6, W7: a broker is down while records are compacted and backed up. It then wins unclean elections. */
    void electLaggardLater() {
        Machine laggard = sim.machine(chance.between(1, 3));
        long away = chance.between(1, 3) * SECOND;
        long back = away + Snapshots.FENCED + chance.between(2, 5) * SECOND;
        List<Machine> all = IntStream.rangeClosed(1, sim.profile().brokers())
                .mapToObj(sim::machine)
                .toList();
        sim.faultAfter(away, () -> laggard.crash(Machine.Crash.PROCESS));
        sim.faultAfter(back, () -> {
            all.forEach(machine -> machine.crash(Machine.Crash.PROCESS));
            laggard.start();
        });
        sim.faultAfter(
                back + Snapshots.FENCED,
                () -> quorum.submit(new QuorumCommand.ElectLeaders(
                        sim.topic().partitions().stream()
                                .map(PartitionState::id)
                                .toList(),
                        true,
                        "operator")));
        sim.faultAfter(back + Snapshots.FENCED + SECOND / 5, () -> all.forEach(Machine::start));
    }

    /** W9: a machine loses power during the restore that begins now. */
    void losePowerSoon() {
        Machine machine = sim.machine(chance.between(1, sim.profile().brokers()));
        sim.faultAfter(chance.between(100_000, 500_000), () -> sim.operator().loseAndReturn(machine, chance.oneIn(2)));
    }
}
