package io.tidemark.quorum.ratis.judge;

import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.LogManager;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.FileUtils;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs plans against real controllers; {@code scripts/dev/sim.sh --quorum} explains the options. */
@Command(name = "sim.sh --quorum")
public final class QuorumSimMain implements Callable<Integer> {
    static final String SAVED = "src/test/resources/io/tidemark/quorum/ratis/judge/schedules";

    /** The order of threads differs between runs, so a smaller plan gets several chances to fail. */
    private static final int CHANCES = 3;

    /** Ratis takes a second to close, during which the next runs begin; each of its servers holds 8 MB. */
    private static final int CLOSING_RUNS = 8;

    private static final int LONGEST_RUN_MINUTES = 5;

    enum Kind {
        played,
        real
    }

    @Option(names = "--with")
    private Kind kind;

    @Option(names = "--seed")
    private Long seed;

    @Option(names = "--from")
    private long from = 1;

    @Option(names = "--count")
    private Integer count;

    @Option(names = "--minutes")
    private Long minutes;

    @Option(names = "--schedule")
    private List<String> schedules = List.of();

    @Option(names = "--shrink")
    private String shrunkName;

    @Option(names = "--failures")
    private int mostFailures = 10;

    @Option(names = "--threads")
    private int threads = 1;

    @Option(names = "--events")
    private int events = 60;

    @Option(names = "--each", arity = "1")
    private boolean each;

    @Option(names = "--log")
    private boolean log;

    @Option(names = "--module", description = "the folder of metadata-quorum")
    private Path module = Path.of("metadata-quorum");

    /** @param name of the saved schedule, or empty */
    private record Job(long seed, String name, Plan plan) {}

    private record Failure(String violation, List<String> trace) {
        String promise() {
            return violation.substring(0, violation.indexOf(':'));
        }
    }

    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();
    private final Semaphore closing = new Semaphore(CLOSING_RUNS);
    private Path folder;

    public static void main(String[] arguments) {
        ProcessStart.begin();
        Runtime.getRuntime().halt(new CommandLine(new QuorumSimMain()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!(module.getFileSystem().provider() instanceof WatchedFiles)) {
            throw new IllegalStateException("the JVM needs the option " + WatchedFiles.OPTION);
        }
        if (!log) {
            Configurator.setAllLevels("", Level.OFF);
            LogManager.getLogManager().reset();
            Thread.setDefaultUncaughtExceptionHandler((thread, problem) -> {});
        }
        ExitUtils.disableSystemExit();
        folder = Files.createTempDirectory("tidemark-judge");
        long start = System.nanoTime();
        Iterator<Job> jobs = jobs().takeWhile(job -> failed.get() < mostFailures
                        && (minutes == null || System.nanoTime() - start < TimeUnit.MINUTES.toNanos(minutes)))
                .iterator();
        Semaphore free = new Semaphore(threads);
        for (free.acquire(); jobs.hasNext(); free.acquire()) {
            Job job = jobs.next();
            CompletableFuture.runAsync(() -> take(job), Controller.THREADS).whenComplete((done, problem) -> {
                if (problem != null) {
                    failed.incrementAndGet();
                    System.out.println("seed " + job.seed + " cannot be run: " + problem.getCause());
                    problem.printStackTrace(System.out);
                }
                free.release();
            });
        }
        free.acquire(threads - 1);
        double took = (System.nanoTime() - start) / 60e9;
        System.out.printf(
                "%d schedules in %.1f minutes, %.0f a minute; %d failed%n",
                begun.get(), took, begun.get() / took, failed.get());
        if (closing.tryAcquire(CLOSING_RUNS, Judge.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            FileUtils.deleteFully(folder);
        }
        return failed.get() == 0 ? 0 : 1;
    }

    private Stream<Job> jobs() {
        int usual = schedules.isEmpty() ? 20 : 1;
        long seeds = count != null ? count : minutes != null ? Long.MAX_VALUE : seed != null ? 1 : usual;
        List<Kind> kinds = kind == null ? List.of(Kind.values()) : List.of(kind);
        return LongStream.iterate(seed == null ? from : seed, one -> one + 1)
                .limit(seeds)
                .boxed()
                .flatMap(one -> schedules.isEmpty()
                        ? kinds.stream().map(drawn -> new Job(one, "", Plan.draw(drawn.name(), one)))
                        : schedules.stream().map(name -> new Job(one, name, saved(name))));
    }

    private Plan saved(String name) {
        try {
            Path file = Files.isRegularFile(Path.of(name)) ? Path.of(name) : savedFile(name);
            return Plan.parse(Files.readAllLines(file));
        } catch (IOException e) {
            throw new UncheckedIOException("the schedule " + name + " cannot be read", e);
        }
    }

    private Path savedFile(String name) {
        return module.resolve(SAVED).resolve(name + ".txt");
    }

    private void take(Job job) {
        begun.incrementAndGet();
        String replay = "scripts/dev/sim.sh --quorum "
                + (job.name.isEmpty() ? "--with " + job.plan.kind() : "--schedule " + job.name) + " --seed " + job.seed;
        Optional<Failure> result = run(job.plan, job.seed);
        if (result.isEmpty()) {
            if (each) {
                System.out.println("held: " + replay);
            }
            return;
        }
        failed.incrementAndGet();
        Failure failure = result.get();
        List<String> trace = failure.trace;
        System.out.printf(
                "seed %d commit %s: Violation: %s%n%s%nreplay: %s%n%n",
                job.seed,
                System.getProperty("sim.commit", "unknown"),
                failure.violation,
                String.join("\n", trace.subList(Math.max(0, trace.size() - events), trace.size())),
                replay);
        if (shrunkName != null) {
            shrink(job, failure);
        }
    }

    private void shrink(Job job, Failure failure) {
        Plan small = job.plan.shrink(plan -> LongStream.range(job.seed, job.seed + CHANCES)
                .anyMatch(one -> run(plan, one)
                        .filter(other -> other.promise().equals(failure.promise()))
                        .isPresent()));
        try {
            Files.createDirectories(savedFile(shrunkName).getParent());
            Files.writeString(savedFile(shrunkName), "# " + failure.violation + "\n" + small.text());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        System.out.println("shrunk to " + small.steps().size() + " steps: " + savedFile(shrunkName));
    }

    private Optional<Failure> run(Plan plan, long chance) {
        Site site;
        try {
            site = new Site(folder, chance);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            boolean ended = CompletableFuture.supplyAsync(() -> follow(plan, site), Controller.THREADS)
                    .completeOnTimeout(false, LONGEST_RUN_MINUTES, TimeUnit.MINUTES)
                    .join();
            if (!ended) {
                site.judge().broken("every call is answered", "a controller blocks the judge");
            }
            site.judge().check();
            return Optional.empty();
        } catch (Judge.Violation e) {
            return Optional.of(new Failure(e.getMessage(), site.judge().trace()));
        } finally {
            closing.acquireUninterruptibly();
            site.close()
                    .orTimeout(Judge.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .whenComplete((closed, problem) -> closing.release());
        }
    }

    /** Returns true when the plan has ended, or has broken a promise. */
    private static boolean follow(Plan plan, Site site) {
        Run run = plan.kind().equals("played") ? new PlayedPeers(site) : new RealQuorum(site);
        try {
            for (String step : plan.steps()) {
                run.take(new Plan.Step(step));
                site.judge().check();
            }
            run.finish();
            return true;
        } catch (Judge.Violation e) {
            return true;
        }
    }
}
