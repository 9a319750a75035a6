package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import java.util.List;
import java.util.function.Supplier;

/** Ends the run of one cluster: waits until it is at rest, has everything read once more, and checks it as a whole. */
final class Ending {
    private static final long SECOND = 1_000_000;
    private static final long REST_WITHIN = 44 * SECOND;

    /** A consumer may first have to find the leader and the log start. */
    private static final long SERVED_WITHIN = 10 * SECOND;

    private final Simulation sim;
    private final EventQueue queue;
    private final Checks checks;
    private final Convergence convergence;

    Ending(Simulation sim) {
        this.sim = sim;
        this.queue = sim.queue();
        this.checks = sim.checks();
        this.convergence = new Convergence(sim);
    }

    /**
     * Returns the time from the end of the faults until the cluster was at rest, in microseconds; -1 if it never was.
     */
    long awaitRest() {
        String missing = "never looked";
        String hanging = null;
        while (checks.breach() == null && queue.now() < sim.repairedAt() + REST_WITHIN) {
            sim.until(queue.now() + Simulation.LOOK_EVERY);
            missing = unrest();
            hanging = missing == null && sim.transactions() != null
                    ? sim.transactions().hanging()
                    : null;
            if (missing == null && hanging == null) {
                return queue.now() - sim.repairedAt();
            }
        }
        checks.breached(
                missing == null ? new Violation("none hangs", hanging) : new Violation("comes to rest", missing));
        return -1;
    }

    private String unrest() {
        if (!sim.producers().stream().allMatch(Producer::idle)) {
            return "a producer waits";
        } else if (!sim.consumers().stream().allMatch(Consumer::idle)) {
            return "a consumer waits";
        } else if (sim.backups() != null && sim.backups().unfinished() != null) {
            return sim.backups().unfinished();
        } else if (sim.mirrors() != null && sim.mirrors().unfinished() != null) {
            return sim.mirrors().unfinished();
        }
        String missing = convergence.missing();
        if (missing == null && sim.queues() != null) {
            missing = sim.queues().unfinished();
        }
        return missing == null && sim.tier() != null ? sim.tier().unfinished() : missing;
    }

    void check() {
        if (checks.judgeAlone) {
            readForJudge();
            return;
        }
        if (checks.breach() == null) {
            List<Process> atRest = sim.processes();
            readForJudge();
            checkTier();
            checkReaders();
            checkTransactions();
            if (!sim.processes().equals(atRest)) {
                throw new Violation("stays at rest", "a broker ended while nothing but readers asked for anything");
            }
        }
        if (checks.breach() == null) {
            awaitRetention();
            convergence.checkLogs();
            sim.checkLedger();
            checks.notices.checkAtRest();
        }
    }

    private void readForJudge() {
        if (sim.strict() || sim.queues() != null) {
            List<LastReader> readers = LastReader.startAll(sim);
            awaitReaders(
                    "readable",
                    () -> readers.stream().filter(reader -> !reader.done()).toList());
        }
    }

    /** The replicas serve all records within retention, from whichever tier has them. */
    private void checkTier() {
        if (sim.tier() != null) {
            sim.tier().checkAtRest();
            awaitReaders("readable", sim.tier()::reading);
        }
    }

    /** R4.31: without faults and new records, each consumer still receives the records that it requests, twice. */
    private void checkReaders() {
        List<Consumer> readers = sim.consumers().stream()
                .filter(consumer -> convergence.hasRecords(consumer.partition()))
                .toList();
        readers.forEach(Consumer::readOnceMore);
        awaitReaders(
                "readers",
                () -> readers.stream().filter(reader -> !reader.servedTwice()).toList());
        readers.forEach(Consumer::stop);
    }

    /** T4.1, T4.3: every replica serves exactly the committed records. */
    private void checkTransactions() {
        if (sim.transactions() != null && checks.breach() == null) {
            sim.transactions().checkAtRest();
            awaitReaders("readers", sim.transactions()::reading);
        }
    }

    /** @param waiting returns the readers that have not received all their records */
    private void awaitReaders(String check, Supplier<List<?>> waiting) {
        long by = queue.now() + SERVED_WITHIN;
        while (checks.breach() == null && !waiting.get().isEmpty()) {
            if (queue.now() >= by) {
                throw new Violation(check, waiting.get() + " wait for records that are there");
            }
            sim.until(queue.now() + Simulation.LOOK_EVERY);
        }
    }

    /** In the middle of a round of retention, files are gone although the replica still has its old log start. */
    private void awaitRetention() {
        long by = queue.now() + SECOND;
        while (sim.processes().stream()
                        .flatMap(process -> process.hosts().stream())
                        .anyMatch(PartitionHost::paused)
                && queue.step(by)) {
            // The events do all the work.
        }
    }
}
