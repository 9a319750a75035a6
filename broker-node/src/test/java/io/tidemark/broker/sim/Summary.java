package io.tidemark.broker.sim;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;

/** Adds up what the seeds of one command have done, and prints it. */
final class Summary {
    final List<Long> failed = new ArrayList<>();
    long done;

    private final long startNanos = System.nanoTime();
    private final TransactionTally transactions = new TransactionTally();
    private final Multiset<String> care = TreeMultiset.create();
    private final Multiset<String> backups = TreeMultiset.create();
    private final Multiset<String> mirrors = TreeMultiset.create();
    private final Multiset<String> tier = TreeMultiset.create();

    /** The seeds of the mode of loss in which no exposed batch was lost. */
    private final List<Long> withoutLoss = new ArrayList<>();

    private long seedsOfLoss;
    private long judged;
    private long excused;
    private long events;
    private long faults;
    private long acknowledged;
    private long unclean;
    private long deleted;
    private long slowestRest;
    private long restored;
    private long gaveWay;
    private long tooLate;
    private long unnoticed;

    void add(Simulation simulation, Simulation.Outcome outcome) {
        transactions.add(simulation);
        care.addAll(simulation.checks().care.seen);
        if (simulation.backups() != null) {
            backups.addAll(simulation.backups().seen);
        }
        if (simulation.mirrors() != null) {
            mirrors.addAll(simulation.mirrors().seen.elementSet());
        }
        if (simulation.tier() != null) {
            tier.addAll(simulation.tier().seen);
        }
        for (Simulation cluster : simulation.clusters()) {
            judged += cluster.ledger().size();
            excused += cluster.ledger().excused();
        }
        if (simulation.scheduled() && !simulation.strict()) {
            seedsOfLoss++;
            if (!simulation.hasLostRecords() && outcome.breach() == null) {
                withoutLoss.add(outcome.seed());
            }
        }
        done++;
        restored += simulation.checks().restores().restored;
        gaveWay += simulation.checks().restores().gaveWay;
        tooLate += simulation.checks().restores().tooLate;
        unnoticed += simulation.checks().restores().unnoticed;
        events += outcome.events();
        faults += outcome.faults();
        acknowledged += outcome.acknowledged();
        unclean += outcome.uncleanElections();
        deleted += outcome.deletedPartitions();
        slowestRest = Math.max(slowestRest, outcome.restMicros());
        if (outcome.breach() != null) {
            failed.add(outcome.seed());
        }
    }

    double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** @param first the first seed */
    void print(long first) {
        transactions.lines().forEach(System.out::println);
        print("elections, moves and undo", care);
        print("backups", backups);
        print("seeds with mirrors", mirrors);
        print("seeds with a cold tier", tier);
        if (restored > 0) {
            System.out.printf(
                    "%d snapshots restored; %d leaders without all records gave way, %d times it was too late, %d of them unnoticed%n",
                    restored, gaveWay, tooLate, unnoticed);
        }
        if (seedsOfLoss > 0) {
            System.out.printf(
                    "%d of %d seeds of the mode of loss have lost no record%s%n",
                    withoutLoss.size(),
                    seedsOfLoss,
                    withoutLoss.isEmpty()
                            ? ""
                            : ", such as " + withoutLoss.subList(0, Math.min(5, withoutLoss.size())));
        }
        // Rounded down, so that 100 % means all.
        System.out.printf(
                "%d of %d acknowledgements with acks=all were judged without an excuse: %.1f %%%n",
                judged - excused,
                judged,
                judged == 0 ? 100.0 : Math.floorDiv(1_000 * (judged - excused), judged) / 10.0);
        System.out.printf(
                "%s: %d seeds from %d, %d failed%s; %d events, %d faults, %d batches acknowledged, %d unclean elections, "
                        + "%d partitions deleted, at rest after %.1f s at most; %.0f s, %.0f seeds a CPU minute%n",
                failed.isEmpty() ? "OK" : "FAILED",
                done,
                first,
                failed.size(),
                failed.isEmpty() ? "" : " " + failed,
                events,
                faults,
                acknowledged,
                unclean,
                deleted,
                slowestRest / 1e6,
                seconds(),
                done * 60 / cpuSeconds());
    }

    /** Returns the processor time of the whole JVM, whose compilers take much of it in the first minutes. */
    private static double cpuSeconds() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime() / 1e9;
    }

    private static void print(String title, Multiset<String> counts) {
        if (!counts.isEmpty()) {
            System.out.println(title + ": " + counts);
        }
    }
}
