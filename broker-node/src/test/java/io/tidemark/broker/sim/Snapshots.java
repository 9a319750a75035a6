package io.tidemark.broker.sim;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A fault of the simulation: copies the data directory of a running broker, and puts the copy back some seconds later.
 * Unless the broker has restarted in between, it takes the directory for intact.
 */
record Snapshots(Simulation sim, Chance chance, FaultAtlas atlas) {
    private static final long SECOND = 1_000_000;

    /** After this time the controllers have fenced a broker that is down. */
    static final long FENCED = Controllers.SESSION_MS * 1_000 + SECOND / 2;

    private enum Course {
        /** Only the restored broker is killed. */
        ALONE,
        /** All nodes are killed, and the restored broker starts first. */
        FIRST,
        /** The same, but a broker that has been down since the copy starts second, long before the others. */
        WITH_LAGGARD
    }

    void next() {
        sim.faultAfter(chance.delay(SECOND / 2, 5 * SECOND), () -> take(chance.of(machines()), this::next));
    }

    /** @param then runs after the restore, or as soon as the restore is ruled out */
    void take(Machine machine, Runnable then) {
        if (!machine.up() || !machine.process().unfenced() || !atlas.mayRestore(machine.id())) {
            then.run();
            return;
        }
        Course course = chance.of(List.of(Course.ALONE, Course.FIRST, Course.FIRST, Course.WITH_LAGGARD));
        Machine laggard = course == Course.WITH_LAGGARD ? chance.of(others(machine)) : null;
        Runnable copy = machine.copy();
        if (laggard != null) {
            laggard.crash(Machine.Crash.PROCESS);
        }
        sim.faultAfter(chance.delay(SECOND / 10, 3 * SECOND) + (laggard == null ? 0 : FENCED), () -> {
            if (atlas.mayRestore(machine.id())) {
                restore(machine, copy, course);
            }
            if (laggard != null) {
                sim.faultAfter(FENCED + chance.delay(SECOND / 2, SECOND), laggard::start);
            }
            then.run();
        });
    }

    private void restore(Machine machine, Runnable copy, Course course) {
        sim.trace().note("snapshot", machine.id(), course.name());
        atlas.loses(machine.id());
        sim.checks().restores().restored(machine.id());
        machine.crash(Machine.Crash.PROCESS);
        copy.run();
        if (course == Course.ALONE) {
            sim.operator().machineWentDown(machine);
            return;
        }
        sim.controllers().changeLeader();
        sim.faultAfter(FENCED, machine::start);
        for (Machine other : others(machine)) {
            if (other.up()) {
                other.crash(Machine.Crash.PROCESS);
                long later = course == Course.FIRST ? SECOND / 2 : 3 * SECOND;
                sim.faultAfter(FENCED + later + chance.delay(0, 2 * SECOND), other::start);
            }
        }
    }

    private List<Machine> machines() {
        return IntStream.rangeClosed(1, sim.profile().brokers())
                .mapToObj(sim::machine)
                .toList();
    }

    private List<Machine> others(Machine machine) {
        return machines().stream().filter(other -> other != machine).toList();
    }
}
