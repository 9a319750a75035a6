package io.tidemark.broker.sim;

import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.broker.storage.journal.JournalSettings;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** Gives a simulated data directory a tiny journal, so that a run of seconds fills, frees and outgrows it many times. */
final class SimJournal {
    static final int BLOCK = 128;

    private SimJournal() {}

    /** @param threads stands for the journal's threads */
    static void start(Simulation sim, int broker, LogStore logs, Executor threads) {
        // A task takes no virtual time, so this clock lets each frame take a quarter of the slowest sync.
        AtomicLong nanos = new AtomicLong();
        long frameNanos = 250 * sim.profile().slowestSyncMicros();
        logs.startJournal(
                settings(new Chance(sim.plan().seed() * 0x9E3779B97F4A7C15L + 31L * broker + 7)),
                new Journal.Threads(threads, threads, () -> nanos.addAndGet(frameNanos)));
    }

    private static JournalSettings settings(Chance chance) {
        int file = BLOCK * chance.of(List.of(8, 16, 64));
        boolean heats = chance.oneIn(4);
        return new JournalSettings(
                chance.oneIn(12) ? 0 : (long) file * chance.of(List.of(4, 6, 32)),
                chance.between(1, 4),
                new JournalSettings.Sizes(BLOCK, BLOCK * chance.of(List.of(4, 8, 32)), file),
                new JournalSettings.Checkpoint(
                        chance.of(List.of(1 << 10, 8 << 10)),
                        chance.of(List.of(500, 3_000, 30_000)),
                        chance.of(List.of(1_000, 5_000, 120_000))),
                new JournalSettings.OwnSyncs(
                        heats ? chance.between(100, 1_000) : Integer.MAX_VALUE,
                        chance.between(80, 200),
                        chance.of(List.of(300, 1 << 20))));
    }
}
