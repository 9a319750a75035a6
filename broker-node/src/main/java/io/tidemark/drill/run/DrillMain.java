package io.tidemark.drill.run;

import io.tidemark.common.yaml.FileMistake;
import io.tidemark.config.SavedText;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.plan.ApplicationOptions;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.plan.DrillReader;
import io.tidemark.drill.plan.Loops;
import io.tidemark.drill.plan.SoakPlan;
import io.tidemark.drill.report.DrillOutcome;
import io.tidemark.drill.report.HtmlReport;
import io.tidemark.drill.report.JsonReport;
import io.tidemark.drill.report.SoakJson;
import io.tidemark.drill.report.SoakOutcome;
import io.tidemark.drill.report.SoakPage;
import io.tidemark.drill.report.SoakText;
import io.tidemark.drill.report.TextReport;
import io.tidemark.drill.report.XmlReport;
import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads and runs drills; scripts/drill.sh starts this program and cleans up after it. */
@Command(name = "drill", mixinStandardHelpOptions = true, description = "Runs failover drills.")
public final class DrillMain implements Callable<Integer> {
    private static final int NOT_HELD = 1;
    private static final int BAD_FILE = 2;
    private static final int NOT_RUN = 3;
    /** The script's option --seed takes up to nine digits. */
    private static final long SEEDS = 1_000_000_000;

    @Option(names = "--list", description = "only print the name and the promise of each file")
    private boolean list;

    @Option(names = "--kafka", description = "on a real Kafka")
    private boolean kafka;

    @Option(names = "--equal", description = "on a Kafka with the session and the memory options of Tidemark's nodes")
    private boolean equal;

    @Option(names = "--secure", description = "on a cluster with TLS, logins and ACLs")
    private boolean secure;

    @Option(names = "--scripts", description = "where the operator's scripts are")
    private Path scripts;

    @Option(
            names = "--work",
            description = "an empty directory for the cluster, and for a file that says that there is a verdict")
    private Path work;

    @Option(names = "--report", description = "directory for the reports, which are named after the drill")
    private Path report;

    @Option(names = "--cluster-id", description = "use the running cluster with this id")
    private String clusterId;

    @Option(names = "--inventory", description = "inventory of the running cluster")
    private Path inventory;

    @Option(names = "--data", description = "data directory of the running cluster")
    private Path data;

    @Option(names = "--force", description = "do not ask the running cluster whether nodes are safe to stop")
    private boolean force;

    @Option(names = "--minutes", description = "the length of a soak, in place of that in its file")
    private Integer minutes;

    @Option(names = "--seed", description = "chooses the brokers' event loops, and the faults of a soak")
    private Long seed;

    @Mixin
    private ApplicationOptions application = new ApplicationOptions();

    @Parameters(arity = "1..*", description = "drill files; only one to run")
    private List<Path> files;

    private final PrintStream out = System.out;

    public static void main(String[] arguments) {
        ProcessStart.begin();
        System.exit(status(new CommandLine(new DrillMain()), arguments));
    }

    /**
     * Returns the exit status of {@link #call}, or 3 (not run) if the runner fails with any exception: then nothing is
     * known about the drill's promise.
     */
    static int status(CommandLine line, String... arguments) {
        line.getCommandSpec().exitCodeOnExecutionException(NOT_RUN);
        try {
            return line.execute(arguments);
        } catch (Throwable e) {
            e.printStackTrace();
            return NOT_RUN;
        }
    }

    /** Returns 0 if the promise held, 1 if it did not, 2 for a mistake in a file or a flag, 3 if the drill could not be run. */
    @Override
    public Integer call() throws IOException {
        try {
            if (list) {
                for (Path file : files) {
                    Drill drill = DrillReader.read(file.toString(), read(file));
                    out.printf("%-30s %s%n", drill.name(), drill.promise());
                }
                return 0;
            }
            return run(files.get(0));
        } catch (FileMistake | ApplicationOptions.Mistake e) {
            return wrongUsage(e.getMessage());
        } catch (DrillException | KafkaException e) {
            System.err.println("drill: not run: " + e.getMessage());
            return NOT_RUN;
        }
    }

    private static int wrongUsage(String problem) {
        System.err.println("drill: " + problem);
        return BAD_FILE;
    }

    private static String read(Path file) {
        try {
            return SavedText.read(file);
        } catch (SavedText.EncodingException e) {
            throw new FileMistake(file.toString(), 1, "the file is not text in UTF-8");
        } catch (FileSystemException e) {
            throw new DrillException(file + " cannot be read: " + e, e);
        } catch (IOException e) {
            throw new FileMistake(file.toString(), 1, e.getMessage());
        }
    }

    private int run(Path file) throws IOException {
        String source = read(file);
        Journal journal = new Journal(
                file.toAbsolutePath().normalize().toString(),
                source,
                clusterId == null ? "started by the drill" : clusterId + " of " + inventory,
                out::println);
        ClusterMaker maker = new ClusterMaker(scripts, equal ? List.of("--equal") : List.of());
        DrillCluster cluster = clusterId == null ? null : maker.take(clusterId, inventory, data, work);
        Drill drill = DrillReader.read(
                file.toString(),
                source,
                cluster == null ? null : cluster.layout(),
                "drill-" + Long.toString(Instant.now().getEpochSecond(), Character.MAX_RADIX) + "-",
                application);
        if (application.areGiven() && drill.soak().isPresent()) {
            return wrongUsage("a soak has its own clients, and cannot have an application");
        }
        if (drill.application().isPresent() && kafka) {
            return wrongUsage("only Tidemark's brokers can watch an application: leave out --target");
        }
        if (drill.soak().isEmpty() && minutes != null) {
            return wrongUsage("--minutes is for a soak, such as everything");
        }
        if (seed != null && (cluster != null || kafka)) {
            return wrongUsage("--seed is for a drill that starts its own Tidemark");
        }
        String target = kafka ? equal ? "-kafka-equal" : "-kafka" : "";
        String name = drill.name() + target;
        out.println("== " + name);
        Files.createDirectories(report);
        // If this run ends without a verdict, the report of an earlier one must not be taken for it.
        for (String kind : List.of(".txt", ".json", ".html", ".xml")) {
            Files.deleteIfExists(report.resolve(name + kind));
        }
        long chosen = seed != null
                ? seed
                : drill.soak()
                        .map(SoakPlan::seed)
                        .orElse(ThreadLocalRandom.current().nextLong(SEEDS));
        if (cluster == null && !kafka && !drill.cluster().setsLoops()) {
            Loops loops = new Loops(chosen);
            journal.tell("--seed " + chosen + " chooses the "
                    + loops.describe(drill.cluster().layout().brokers()));
            // The long run also tries loops on several threads, which the load of a drill would not start.
            maker = maker.withLoops(drill.soak().isPresent() ? loops::settingsWithThreadsOf : loops::settingOf);
        }
        Breakdowns breakdowns = Breakdowns.watch();
        if (drill.soak().isPresent()) {
            return soak(drill, chosen, journal, maker, breakdowns);
        }
        DrillStore store = null;
        if (drill.tier().isPresent()) {
            if (cluster != null || kafka) {
                throw new DrillException(
                        "a drill with a tier starts its own Tidemark and its own store: leave out --cluster-id and --target");
            }
            journal.tell("starting SeaweedFS");
            store = DrillStore.start(work, InetAddress.getLoopbackAddress());
            maker = store.serve(maker);
        }
        Sites sites = null;
        if (drill.source().isPresent()) {
            if (cluster != null || kafka || secure) {
                throw new DrillException(
                        "a drill with a source starts both clusters as its file says: leave out --cluster-id, --target and --secure");
            }
            journal.tell("starting the source, and the nodes "
                    + drill.cluster().layout().nodes());
            sites = Sites.start(drill, maker, work);
            cluster = sites.copy().cluster();
        } else if (cluster == null) {
            boolean secured = secure || drill.needsSecurity();
            journal.tell("starting the nodes " + drill.cluster().layout().nodes() + (secured ? ", secured" : ""));
            cluster = maker.make(drill, kafka, secured, work);
        }
        DrillRun.checkFits(drill, cluster);
        StopGuard guard = cluster.isOwn() || force ? StopGuard.NONE : new StopGuard(cluster::objection);
        DrillOutcome outcome;
        try (ApplicationRun own = drill.application().isEmpty()
                ? null
                : new ApplicationRun(drill, cluster, work, report.resolve(name + "-app"), journal::tell)) {
            outcome = new DrillRun(drill, cluster, sites, store, own, guard, journal, maker, work).run();
        }
        breakdowns.check();
        Map<String, String> reports = Map.of(
                ".txt",
                TextReport.of(outcome),
                ".json",
                JsonReport.of(outcome) + "\n",
                ".html",
                HtmlReport.of(outcome),
                ".xml",
                XmlReport.of(outcome));
        return conclude(name, reports, TextReport.findings(outcome), outcome.held());
    }

    private int soak(Drill drill, long chosen, Journal journal, ClusterMaker maker, Breakdowns breakdowns)
            throws IOException {
        long lengthMs = minutes == null ? drill.lengthMs() : TimeUnit.MINUTES.toMillis(minutes);
        if (!SoakPlan.allows(lengthMs)) {
            return wrongUsage("--minutes needs a number from 5 to 1440");
        }
        if (clusterId != null || kafka) {
            throw new DrillException("a soak starts its own Tidemark: leave out --cluster-id and --target");
        }
        journal.tell(
                "starting SeaweedFS and the nodes " + drill.cluster().layout().nodes() + ", secured");
        SoakOutcome outcome = new SoakRun(SoakSite.start(drill, maker, work), chosen, lengthMs, journal).run();
        breakdowns.check();
        Map<String, String> reports = Map.of(
                ".txt", SoakText.of(outcome), ".json", SoakJson.of(outcome) + "\n", ".html", SoakPage.of(outcome));
        return conclude(drill.name(), reports, SoakText.findings(outcome), outcome.held());
    }

    /** @param reports by the endings of their files */
    private int conclude(String name, Map<String, String> reports, String findings, boolean held) throws IOException {
        for (Map.Entry<String, String> one : reports.entrySet()) {
            Files.writeString(report.resolve(name + one.getKey()), one.getValue());
        }
        out.println();
        out.print(findings);
        out.println("report: " + report.resolve(name + ".html"));
        // Tells the script that there is a verdict, and that the JVM has not just ended early.
        Files.writeString(work.resolve("verdict"), held ? "held" : "not held");
        return held ? 0 : NOT_HELD;
    }
}
