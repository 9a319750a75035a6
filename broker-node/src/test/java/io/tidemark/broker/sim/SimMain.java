package io.tidemark.broker.sim;

import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** Runs the simulation with many seeds or with one, or shrinks a failure; see scripts/dev/sim.sh. */
public final class SimMain {
    private static final int SECONDS_BETWEEN_WORDS = 10;

    private long first = 1;
    private long count = 100;
    private long minutes;
    private int lastEvents = 60;
    private int failures = 20;
    private int threads = 1;
    private boolean single;
    private boolean each;
    private boolean judgeAlone;

    /** The schedule that runs with each seed; null if each seed draws its own faults. */
    private Schedule schedule;

    private String scheduleName;

    /** Only the seeds that draw this feature run; null if all do. */
    private Feature wanted;

    /** The file for the shrunk failure; null if nothing is shrunk. */
    private Path shrinkTo;

    private final Summary summary = new Summary();
    private double nextWord = SECONDS_BETWEEN_WORDS;
    private long nextSeed;
    private long begun;

    SimMain(String[] arguments) {
        String with = null;
        long from = 0;
        for (int i = 0; i + 1 < arguments.length; i += 2) {
            String value = arguments[i + 1];
            switch (arguments[i]) {
                case "--seed" -> {
                    first = Long.parseLong(value);
                    single = true;
                }
                case "--from" -> {
                    from = Long.parseLong(value);
                    first = from;
                }
                case "--count" -> count = Long.parseLong(value);
                case "--minutes" -> minutes = Long.parseLong(value);
                case "--failures" -> failures = Integer.parseInt(value);
                case "--threads" -> threads = Integer.parseInt(value);
                case "--each" -> each = Boolean.parseBoolean(value);
                case "--events" -> lastEvents = Integer.parseInt(value);
                case "--judge-alone" -> judgeAlone = Boolean.parseBoolean(value);
                case "--schedule" -> scheduleName = value;
                case "--with" -> with = value;
                case "--shrink" -> shrinkTo = SavedSchedules.newFile(value);
                default -> throw new IllegalArgumentException("unknown option " + arguments[i]);
            }
        }
        if (scheduleName != null) {
            schedule = SavedSchedules.read(scheduleName);
            first = single ? first : schedule.seed();
        }
        if (threads < 1) {
            throw new IllegalArgumentException("--threads needs at least 1");
        }
        if (single) {
            count = 1;
            minutes = 0;
        }
        if (with != null && (single || schedule != null)) {
            throw new IllegalArgumentException("--with excludes --seed and --schedule");
        } else if (with != null && first >= Schedule.Mode.STRICT.firstSeed) {
            wanted = SeedRange.named(Feature.values(), with);
        } else if (with != null) {
            first = Math.max(1, SeedRange.named(SeedRange.values(), with).seed(from));
        }
        nextSeed = first;
        if (shrinkTo != null && scheduleOf(first) == null) {
            throw new IllegalArgumentException("--shrink needs --schedule, or a --seed of --strict, --loss or --sites");
        }
    }

    public static void main(String[] arguments) throws IOException {
        ProcessStart.begin();
        try (ErrorLog errors = new ErrorLog()) {
            SimMain command = new SimMain(arguments);
            System.exit(command.shrinkTo == null ? command.run(errors) : command.shrink(errors));
        } catch (IllegalArgumentException e) {
            System.err.println("sim.sh: " + e.getMessage());
            System.exit(2);
        }
    }

    private Schedule scheduleOf(long seed) {
        return schedule == null ? ScheduleDraw.of(seed) : schedule.withSeed(seed);
    }

    private Simulation judged(Simulation simulation) {
        simulation.clusters().forEach(one -> one.checks().judgeAlone = judgeAlone);
        return simulation;
    }

    /** Runs the seeds on several threads of one JVM, which then compiles the product only once. */
    private int run(ErrorLog errors) {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(() -> runSeeds(errors), pool))
                        .limit(threads)
                        .toArray(CompletableFuture[]::new))
                .join();
        summary.print(first);
        return summary.failed.isEmpty() ? 0 : 1;
    }

    private void runSeeds(ErrorLog errors) {
        for (long seed = takeSeed(); seed >= 0; seed = takeSeed()) {
            Simulation simulation = judged(schedule == null ? errors.watch(seed) : errors.watch(scheduleOf(seed)));
            report(simulation, simulation.run(lastEvents));
        }
    }

    /** Returns the next seed to run; -1 if enough have begun or failed. */
    synchronized long takeSeed() {
        if (summary.failed.size() >= failures || (minutes > 0 ? summary.seconds() >= 60 * minutes : begun >= count)) {
            return -1;
        }
        while (wanted != null && !scheduleOf(nextSeed).features().contains(wanted)) {
            nextSeed++;
        }
        begun++;
        return nextSeed++;
    }

    private synchronized void report(Simulation simulation, Simulation.Outcome outcome) {
        summary.add(simulation, outcome);
        if (outcome.breach() != null) {
            tell(outcome);
        }
        if (summary.seconds() > nextWord) {
            nextWord = summary.seconds() + SECONDS_BETWEEN_WORDS;
            System.out.printf("%d seeds, %d failed%n", summary.done, summary.failed.size());
        }
        if (single && simulation.scheduled()) {
            System.out.print(scheduleOf(outcome.seed()));
        }
        if (single || each) {
            System.out.printf(
                    "seed %d: %d events, %d faults, %d batches acknowledged, %d unclean elections, trace %016x%n",
                    outcome.seed(),
                    outcome.events(),
                    outcome.faults(),
                    outcome.acknowledged(),
                    outcome.uncleanElections(),
                    outcome.digest());
        }
    }

    private void tell(Simulation.Outcome outcome) {
        outcome.last().forEach(System.out::println);
        RuntimeException breach = outcome.breach();
        System.out.println(
                "seed " + outcome.seed() + " commit " + System.getProperty("sim.commit", "unknown") + ": " + breach);
        if (!(breach instanceof Violation)) {
            breach.printStackTrace(System.out);
        }
        String replay = "scripts/dev/sim.sh " + (schedule == null ? "" : "--schedule " + scheduleName + " ") + "--seed "
                + outcome.seed();
        System.out.println("replay: " + replay);
        if (scheduleOf(outcome.seed()) != null) {
            System.out.println("shrink, and save as a test: " + replay + " --shrink NAME");
        }
    }

    private int shrink(ErrorLog errors) throws IOException {
        Schedule smallest = Shrinker.shrink(scheduleOf(first), candidate -> {
            Simulation simulation = judged(errors.watch(candidate));
            RuntimeException breach = simulation.run(0).breach();
            String check = breach instanceof Violation violation
                    ? violation.check()
                    : breach == null ? null : breach.getClass().getName();
            if (check != null) {
                System.out.println(candidate.steps().size() + " steps fail in the check " + check);
            }
            return new Shrinker.Result(check, simulation.situations());
        });
        RuntimeException breach = judged(errors.watch(smallest)).run(0).breach();
        String text =
                "# " + String.valueOf(breach.getMessage()).lines().findFirst().orElse("") + "\n" + smallest;
        Files.writeString(shrinkTo, text);
        System.out.print(text);
        System.out.println(
                "saved as " + shrinkTo + "; explain the fault in its comment, and keep the situations that matter");
        return 0;
    }
}
