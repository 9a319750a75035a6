package io.tidemark.drill.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Range;
import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.common.client.Reasons;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.plan.Action;
import io.tidemark.drill.plan.ApplicationOptions;
import io.tidemark.drill.plan.ApplicationPlan;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.report.ApplicationOutcome;
import io.tidemark.drill.report.JsonReport;
import io.tidemark.node.ClientSettings;
import io.tidemark.tool.watch.Watcher;
import io.tidemark.tool.watch.judge.Finding;
import io.tidemark.tool.watch.judge.Names;
import io.tidemark.tool.watch.judge.Scene;
import io.tidemark.tool.watch.judge.WatchReport;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs the user's application through a drill, watches it from the side of the brokers, and lets the user's check judge it. */
final class ApplicationRun implements AutoCloseable {
    private static final int START_S = 120;

    /** The steps begin when no further client has appeared for this long. A new group waits 3 s for its members. */
    private static final long COMPLETE_MS = 5_000;

    /** The same while there are fewer clients than programs, or none of them writes: a program may still be starting. */
    private static final long INCOMPLETE_MS = 30_000;

    /** Longer than a group waits for a killed member by default. */
    private static final int RECOVERY_S = 60;

    private static final int CHECK_S = 600;
    private static final int SHOWN_BYTES = 1_000;
    private static final String MARK = ".made-by-a-drill";
    private static final double LOOKS_PER_SECOND = 2;

    private final Drill drill;
    private final ApplicationPlan plan;
    private final DrillCluster cluster;
    private final Path work;
    private final Path outputs;
    private final Consumer<String> tell;
    private final Programs programs;
    private Watcher watcher;
    private long healedMs;

    /** @param outputs the folder for the output of the programs */
    ApplicationRun(Drill drill, DrillCluster cluster, Path work, Path outputs, Consumer<String> tell)
            throws IOException {
        this.drill = drill;
        this.plan = drill.application().orElseThrow();
        this.cluster = cluster;
        this.work = work.toAbsolutePath();
        this.outputs = outputs;
        this.tell = tell;
        renew(outputs);
        this.programs = new Programs(plan.programs(), variables(), outputs, tell);
    }

    /** Empties the folder of an earlier run. One of the user's could have the same name, and must stay. */
    static void renew(Path outputs) throws IOException {
        try (Stream<Path> files = Files.list(Files.createDirectories(outputs))) {
            if (files.findAny().isPresent() && !Files.exists(outputs.resolve(MARK))) {
                throw new DrillException(
                        "no drill has made the folder " + outputs + "; choose another place with --report");
            }
        }
        DrillCluster.emptyDirectory(outputs);
        Files.createFile(outputs.resolve(MARK));
    }

    /** A secured cluster has the files of the drill's user already. */
    private Map<String, String> variables() throws IOException {
        Path java = work.resolve("client.properties");
        Path librdkafka = java;
        if (System.getProperty(ClientSettings.FILE) == null) {
            Files.writeString(java, "bootstrap.servers=" + cluster.bootstrap() + "\n");
        } else {
            java = Path.of(System.getProperty(ClientSettings.FILE)).toAbsolutePath();
            librdkafka = java.resolveSibling("librdkafka.conf");
        }
        return Map.of(
                "TIDEMARK_BOOTSTRAP", cluster.bootstrap(),
                "KAFKA_BOOTSTRAP_SERVERS", cluster.bootstrap(),
                "SPRING_KAFKA_BOOTSTRAP_SERVERS", cluster.bootstrap(),
                "TIDEMARK_COMMAND_CONFIG", java.toString(),
                "TIDEMARK_LIBRDKAFKA_CONFIG", librdkafka.toString(),
                "TIDEMARK_DRILL_DIR", outputs.toString());
    }

    /**
     * Begins the watch, starts the programs, and waits until their clients are at work.
     *
     * @return the leader of the partition to which they write most
     */
    Optional<Integer> start(Admins admins) {
        if (cluster.isOwn()) {
            admins.awaitGroupCoordinators();
            plan.topics().forEach(topic -> admins.create(topic, true, new HashSet<>()));
        }
        tell.accept("watching the topics '" + plan.watch().expression() + "'");
        watcher = new Watcher(
                ClientSettings.withLogin(Map.of("bootstrap.servers", cluster.bootstrap())), plan.watch(), plan.id());
        programs.startAll();
        boolean stepsMayWrite = drill.steps().stream().anyMatch(step -> step.action() == Action.RUN);
        if (!plan.programs().isEmpty() || !stepsMayWrite) {
            awaitClients(stepsMayWrite);
        }
        return watcher.busiestLeader();
    }

    private void awaitClients(boolean stepsMayWrite) {
        Set<String> seen = new TreeSet<>();
        AtomicLong lastNewMs = new AtomicLong();
        look(START_S, () -> {
            programs.requireSound();
            if (seen.addAll(watcher.clients())) {
                lastNewMs.set(System.currentTimeMillis());
            }
            boolean complete = seen.size() >= programs.countRunning() && (stepsMayWrite || watcher.hasSeenWrites());
            return !seen.isEmpty()
                    && System.currentTimeMillis() - lastNewMs.get() > (complete ? COMPLETE_MS : INCOMPLETE_MS);
        });
        if (seen.isEmpty()) {
            throw new DrillException("no client has used a topic that matches '"
                    + plan.watch().expression() + "' within " + START_S + " s"
                    + (plan.programs().isEmpty()
                            ? ""
                            : "; a program must connect to $TIDEMARK_BOOTSTRAP, and its output is in " + outputs));
        }
        tell.accept("the application is at work: "
                + Reasons.some(seen.stream().map(Names::client).toList()));
    }

    private static boolean look(int seconds, BooleanSupplier condition) {
        RateLimiter looks = RateLimiter.create(LOOKS_PER_SECOND);
        return Waiting.atMost(seconds, () -> looks.tryAcquire() && condition.getAsBoolean());
    }

    Programs programs() {
        return programs;
    }

    /** Called when the cluster is whole again. Gives the clients time to write again, and the groups to catch up. */
    void recover() {
        programs.startAll();
        healedMs = System.currentTimeMillis();
        tell.accept("waiting until the application writes again, and its groups have caught up");
        if (!look(RECOVERY_S, () -> watcher.unrecovered(scene()).isEmpty())) {
            tell.accept("not recovered after " + RECOVERY_S + " s: " + Reasons.some(watcher.unrecovered(scene())));
        }
    }

    private Scene scene() {
        return new Scene(
                OptionalLong.of(healedMs),
                System.currentTimeMillis(),
                programs.faults().stream()
                        .map(fault -> Range.closedOpen(fault.startMs(), fault.endMs()))
                        .toList(),
                plan.maxWaitMs());
    }

    /** Stops the programs, and judges them. */
    ApplicationOutcome finish(List<Fault> ofCluster, long startMs) {
        Scene scene = scene();
        tell.accept("judging the application");
        programs.stopAll();
        WatchReport report = watcher.report(scene).with(programs.findings());
        List<Fault> faults = Stream.concat(ofCluster.stream(), programs.faults().stream())
                .sorted(Comparator.comparingLong(Fault::startMs))
                .toList();
        return new ApplicationOutcome(
                report.with(
                        plan
                                .check()
                                .flatMap(check -> check(check, JsonReport.ofFaults(faults, startMs, scene.endMs())))
                                .stream()
                                .toList()),
                plan,
                programs.faults(),
                outputs.toString(),
                startMs);
    }

    private Optional<Finding> check(String command, String json) {
        tell.accept("running the check");
        Path faults = outputs.resolve("faults.json");
        try {
            Files.writeString(faults, json + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Path output = programs.output(ApplicationOptions.CHECK);
        try (Program check = programs.start(command, Map.of("TIDEMARK_FAULTS", faults.toString()), faults, output)) {
            OptionalInt status = check.await(CHECK_S);
            if (status.orElse(-1) != 0) {
                showEnd(output);
            }
            return status.orElse(-1) == 0
                    ? Optional.empty()
                    : Optional.of(new Finding(
                            Finding.Kind.CHECK,
                            ApplicationOptions.CHECK,
                            status.isEmpty()
                                    ? "the check did not end within " + CHECK_S + " s"
                                    : "the check ended with status " + status.getAsInt(),
                            "its output says why, in " + output));
        }
    }

    /** The output may quote records, so it goes to the terminal, and not into the report. */
    private static void showEnd(Path output) {
        try (InputStream bytes = Files.newInputStream(output)) {
            bytes.skipNBytes(Math.max(0, Files.size(output) - SHOWN_BYTES));
            System.out.print(new String(bytes.readAllBytes(), UTF_8).indent(11));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        programs.close();
        if (watcher != null) {
            watcher.close();
        }
    }
}
