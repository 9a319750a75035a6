package io.tidemark.broker.sim;

import io.tidemark.broker.storage.compaction.Cleaner;

/** Runs the cleaner of one process on virtual time, in slices so small that faults fall into its rounds. */
record SimCleanerHost(Simulation sim, Process process, Chance chance, int longestDelayMicros) implements Cleaner.Host {
    @Override
    public void after(long nanos, Runnable task) {
        sim.queue().after(nanos / 1000 + chance.delay(50, longestDelayMicros), () -> process.run(task, null));
    }

    @Override
    public long nanoTime() {
        return sim.queue().now() * 1000;
    }

    @Override
    public long wallMs() {
        return Simulation.WALL_START_MS + sim.queue().now() / 1000;
    }

    @Override
    public boolean loopsLate() {
        return false;
    }

    @Override
    public Cleaner.Limits limits() {
        return new Cleaner.Limits(
                1024, chance.oneIn(4) ? 400 : sim.plan().get(Setting.KEY_TABLE_BYTES), Double.MAX_VALUE);
    }
}
