package io.tidemark.broker.sim;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.tidemark.node.ProcessStart;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the simulation with many seeds or with one; see scripts/dev/sim.sh. */
public final class SimMain {
    private static final int LAST_EVENTS = 60;

    private SimMain() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        long first = 1;
        long count = 100;
        long minutes = 0;
        int events = LAST_EVENTS;
        int failures = 20;
        boolean single = false;
        boolean each = false;
        for (int i = 0; i + 1 < arguments.length; i += 2) {
            String value = arguments[i + 1];
            switch (arguments[i]) {
                case "--seed" -> {
                    first = Long.parseLong(value);
                    single = true;
                }
                case "--from" -> first = Long.parseLong(value);
                case "--count" -> count = Long.parseLong(value);
                case "--minutes" -> minutes = Long.parseLong(value);
                case "--failures" -> failures = Integer.parseInt(value);
                case "--each" -> each = Boolean.parseBoolean(value);
                case "--events" -> events = Integer.parseInt(value);
                default -> throw new IllegalArgumentException("unknown option " + arguments[i]);
            }
        }
        try (ErrorLog errors = new ErrorLog()) {
            System.exit(run(first, single ? 1 : count, single ? 0 : minutes, events, single || each, failures, errors));
        }
    }

    private static int run(
            long first, long count, long minutes, int lastEvents, boolean each, int failures, ErrorLog errors) {
        long start = System.nanoTime();
        long nextWord = start + TimeUnit.SECONDS.toNanos(10);
        long events = 0;
        long faults = 0;
        long acknowledged = 0;
        long unclean = 0;
        long deleted = 0;
        long slowestRest = 0;
        long done = 0;
        long restored = 0;
        long gaveWay = 0;
        long tooLate = 0;
        long unnoticed = 0;
        TransactionTally transactions = new TransactionTally();
        Multiset<String> care = TreeMultiset.create();
        Multiset<String> backups = TreeMultiset.create();
        Multiset<String> mirrors = TreeMultiset.create();
        Multiset<String> tier = TreeMultiset.create();
        List<Long> failed = new ArrayList<>();
        for (long seed = first; minutes > 0 ? minutes(start) < minutes : done < count; seed++) {
            Simulation simulation = errors.watch(seed);
            Simulation.Outcome outcome = simulation.run(lastEvents);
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
                failed.add(seed);
                tell(outcome);
                if (failed.size() >= failures) {
                    break;
                }
            }
            if (System.nanoTime() > nextWord) {
                nextWord = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
                System.out.printf("%d seeds, %d failed%n", done, failed.size());
            }
            if (each) {
                System.out.printf(
                        "seed %d: %d events, %d faults, %d batches acknowledged, %d unclean elections, trace %016x%n",
                        seed,
                        outcome.events(),
                        outcome.faults(),
                        outcome.acknowledged(),
                        outcome.uncleanElections(),
                        outcome.digest());
            }
        }
        transactions.lines().forEach(System.out::println);
        if (!care.isEmpty()) {
            System.out.println("moves and undo: " + care);
        }
        if (!backups.isEmpty()) {
            System.out.println("backups: " + backups);
        }
        if (!mirrors.isEmpty()) {
            System.out.println("seeds with mirrors: " + mirrors);
        }
        if (!tier.isEmpty()) {
            System.out.println("seeds with a cold tier: " + tier);
        }
        if (restored > 0) {
            System.out.printf(
                    "%d snapshots restored; %d leaders without all records gave way, %d times it was too late, %d of them unnoticed%n",
                    restored, gaveWay, tooLate, unnoticed);
        }
        double seconds = (System.nanoTime() - start) / 1e9;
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
                seconds,
                done * 60 / (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e9));
        return failed.isEmpty() ? 0 : 1;
    }

    private static long minutes(long start) {
        return TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - start);
    }

    private static void tell(Simulation.Outcome outcome) {
        outcome.last().forEach(System.out::println);
        RuntimeException breach = outcome.breach();
        System.out.println(
                "seed " + outcome.seed() + " commit " + System.getProperty("sim.commit", "unknown") + ": " + breach);
        if (!(breach instanceof Violation)) {
            breach.printStackTrace(System.out);
        }
        System.out.println("replay: scripts/dev/sim.sh --seed " + outcome.seed());
    }
}
