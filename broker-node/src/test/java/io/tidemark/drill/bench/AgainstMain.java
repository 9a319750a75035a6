package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.bench.Alternation.Block;
import io.tidemark.drill.bench.Alternation.Contender;
import io.tidemark.drill.bench.ComparedCluster.Build;
import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Compares this build with another build, setting or Java in an {@link Alternation}; scripts/dev/bench.sh starts it. */
@Command(
        name = "bench.sh",
        sortOptions = false,
        description = {
            "Runs two clusters of Tidemark at once, loads them in turn for a second each, and prints the figures of the"
                    + " own cluster divided by those of the other. The options --against... say how the other differs.",
            "Exit status: 0 measured, 1 a failure or an ISR that has shrunk, 2 wrong usage."
        })
public final class AgainstMain implements Callable<Integer> {
    private static final int OWN_PORT = 26092;
    private static final int OTHER_PORT = 26192;
    private static final long SLICE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int SECONDS_OF_A_BLOCK = 4;

    /** Keeps a comparison at full speed from filling the disk. */
    private static final List<String> RETENTION = List.of(
            "log.segment.bytes=33554432",
            "log.retention.bytes=1",
            "log.retention.check.interval.ms=2000",
            "log.segment.delete.delay.ms=0");

    @Spec
    private CommandSpec command;

    @Option(names = "--against", paramLabel = "COMMIT", description = "a commit, a folder with its jars, or 'itself'")
    private String against = "itself";

    @Option(names = "--against-loops", paramLabel = "N", description = "the other brokers' event loops")
    private Integer otherLoops;

    @Option(names = "--against-java", paramLabel = "DIR", description = "the other cluster's Java")
    private Path otherJava;

    @Option(names = "--against-set", paramLabel = "KEY=VALUE", description = "a setting of the other brokers only")
    private List<String> otherSettings = new ArrayList<>();

    @Option(names = "--against-jvm-opts", paramLabel = "OPTIONS", description = "replaces --jvm-opts for the other")
    private String otherJvmOptions;

    @Option(names = "--loops", paramLabel = "N", description = "event loops of a broker (${DEFAULT-VALUE})")
    private int loops = 4;

    @Option(names = "--java", paramLabel = "DIR", description = "the servers' Java (JAVA_HOME, or the newest JDK)")
    private Path java = Path.of(System.getProperty("java.home"));

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "a setting of all brokers")
    private List<String> settings = new ArrayList<>();

    @Option(names = "--jvm-opts", paramLabel = "OPTIONS", description = "more options for the JVMs of all nodes")
    private String jvmOptions = "";

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "WORK",
            description = "${COMPLETION-CANDIDATES} (everyday,steady)")
    private List<SlicedWork> works;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "of each work, for both together; 8 at least (${DEFAULT-VALUE})")
    private int seconds = 120;

    @Option(names = "--warm-up-seconds", paramLabel = "N", description = "before each work (${DEFAULT-VALUE})")
    private int warmUpSeconds = 80;

    @Option(names = "--rounds", paramLabel = "N", description = "each with new clusters (${DEFAULT-VALUE})")
    private int rounds = 1;

    @Option(
            names = "--plant",
            paramLabel = "PERCENT",
            description = "tests the method: the own cluster gets so much more load, which does not count as work")
    private double plantedPercent;

    @Option(
            names = "--disk",
            paramLabel = "DISK",
            description = "of both clusters: real, memory, cloud, slow, or the time of a sync such as 5ms (real)")
    private String disk = "real";

    @Option(names = "--data", paramLabel = "DIR", description = "for the clusters' data (a temporary directory)")
    private Path data;

    @Option(names = "--keep", description = "leaves the servers' logs")
    private boolean keep;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "shows this help")
    private boolean help;

    private final Path scripts = Path.of(System.getProperty("tidemark.scripts", "scripts"));
    /** Those of the other commit, which name its main classes. */
    private Path otherScripts = scripts;

    private final Map<SlicedWork, List<List<Block>>> measured = new EnumMap<>(SlicedWork.class);

    public static void main(String[] arguments) {
        ProcessStart.begin();
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new AgainstMain())
                .registerConverter(SlicedWork.class, AgainstMain::workNamed)
                .setParameterExceptionHandler((wrong, arguments) -> {
                    wrong.getCommandLine()
                            .getErr()
                            .println("bench.sh: " + wrong.getMessage() + " (--against itself --help explains)");
                    return CommandLine.ExitCode.USAGE;
                });
    }

    private static SlicedWork workNamed(String name) {
        return Stream.of(SlicedWork.values())
                .filter(work -> work.toString().equals(name))
                .findAny()
                .orElseThrow(() -> new TypeConversionException(name + " is none of " + List.of(SlicedWork.values())));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        Build own = new Build(System.getProperty("java.class.path"), java, jvmOptions, loops, settings);
        Build other = new Build(
                otherClassPath(own),
                Objects.requireNonNullElse(otherJava, java),
                Objects.requireNonNullElse(otherJvmOptions, jvmOptions),
                Objects.requireNonNullElse(otherLoops, loops),
                Stream.concat(settings.stream(), otherSettings.stream()).toList());
        Path folder = Files.createTempDirectory(Files.createDirectories(parentOfData()), "tidemark-bench.");
        MemoryGuard.watch(folder);
        if (!keep) {
            // Java does this after the hooks that empty the folder, so also after an interrupt.
            folder.toFile().deleteOnExit();
        }
        System.out.println("== own: this build, " + own.inWords());
        System.out.println("== other: " + (against.equals("itself") ? "this build" : against) + ", " + other.inWords());
        System.out.println("== disk: " + disk);
        boolean valid = true;
        try {
            String launcher = launcher(folder);
            for (int round = 1; round <= rounds; round++) {
                System.out.println("== round " + round + " of " + rounds + ", in " + folder);
                valid &= round(
                        new ComparedCluster(scripts, folder.resolve("own-" + round), OWN_PORT, own, launcher),
                        new ComparedCluster(
                                otherScripts, folder.resolve("other-" + round), OTHER_PORT, other, launcher));
            }
        } catch (DrillException | KafkaException | CompletionException e) {
            System.out.println("FAILED: " + e.getMessage());
            valid = false;
        }
        measured.forEach((work, ofRounds) -> System.out.print(AgainstReport.of(work.toString(), ofRounds)));
        return valid ? 0 : 1;
    }

    private Path parentOfData() {
        String usual = disk.equals("memory") ? "/dev/shm" : System.getenv().getOrDefault("TMPDIR", "/tmp");
        return Objects.requireNonNullElse(data, Path.of(usual));
    }

    /** Returns an empty string if the disk is not modelled. */
    private String launcher(Path folder) throws IOException {
        DiskModel model = DiskModel.named(disk);
        if (model.equals(DiskModel.REAL)) {
            return "";
        }
        Path launcher = VolumeLibrary.launcher(model, scripts.toAbsolutePath().getParent(), folder);
        try (Stream<Path> files = Files.list(folder)) {
            files.forEach(file -> file.toFile().deleteOnExit());
        }
        return launcher.toString();
    }

    private void checkOptions() {
        try {
            DiskModel.named(disk);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
        require(data == null || !disk.equals("memory"), "--disk memory uses /dev/shm, so leave out --data");
        require(seconds >= 2 * SECONDS_OF_A_BLOCK, "--seconds must be 8 at least, because a range needs two blocks");
        require(rounds >= 1 && warmUpSeconds >= 0, "--rounds must be positive, and --warm-up-seconds not negative");
        require(plantedPercent >= 0, "--plant must not be negative");
        require(loops >= 1 && (otherLoops == null || otherLoops >= 1), "a broker needs one loop at least");
        Stream.of(java, otherJava)
                .filter(Objects::nonNull)
                .forEach(home -> require(Files.isExecutable(home.resolve("bin/java")), home + " has no bin/java"));
        Stream.concat(settings.stream(), otherSettings.stream())
                .forEach(setting -> require(setting.matches("[^=\\s]+=.*"), setting + " is not KEY=VALUE"));
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ParameterException(command.commandLine(), otherwise);
        }
    }

    private String otherClassPath(Build own) throws IOException, InterruptedException {
        if (against.equals("itself")) {
            return own.classPath();
        }
        Path jars = Path.of(against);
        if (!Files.isDirectory(jars)) {
            Process git = new ProcessBuilder(
                            "git", "-C", scripts.toString(), "rev-parse", "-q", "--verify", against + "^{commit}")
                    .start();
            String commit = Objects.requireNonNullElse(git.inputReader().readLine(), "");
            require(git.waitFor() == 0, against + " is neither a commit of this clone nor a folder");
            jars = scripts.resolveSibling("target/revisions/" + commit);
            System.out.println("== building " + against + " into " + jars + ", unless it is there; that takes minutes");
            Process build = new ProcessBuilder(
                            scripts.resolve("dev/build-revision.sh").toString(), commit, jars.toString())
                    .inheritIO()
                    .start();
            require(build.waitFor() == 0, against + " cannot be built");
        }
        if (Files.isDirectory(jars.resolve("scripts"))) {
            otherScripts = jars.toAbsolutePath().resolve("scripts");
        }
        return jars.toAbsolutePath() + "/*";
    }

    /** Returns false if an ISR has shrunk, which spares its cluster work. */
    private boolean round(ComparedCluster own, ComparedCluster other) throws IOException {
        Thread cleanUp = new Thread(() -> Stream.of(own, other).forEach(cluster -> cluster.destroy(keep)));
        Runtime.getRuntime().addShutdownHook(cleanUp);
        try {
            own.start(RETENTION);
            other.start(RETENTION);
            for (SlicedWork work : works == null ? List.of(SlicedWork.EVERYDAY, SlicedWork.STEADY) : works) {
                System.out.println("-- " + work);
                List<Block> blocks = measure(work, own, other);
                measured.computeIfAbsent(work, any -> new ArrayList<>()).add(blocks);
            }
            boolean ownCounts = keptItsIsrs("own", own);
            return keptItsIsrs("other", other) && ownCounts;
        } finally {
            own.destroy(keep);
            other.destroy(keep);
        }
    }

    private List<Block> measure(SlicedWork work, ComparedCluster own, ComparedCluster other) {
        try (SlicedLoad ofOwn = work.open(own.bootstrap());
                SlicedLoad ofOther = work.open(other.bootstrap())) {
            Alternation alternation = new Alternation(
                    new Contender(ofOwn, own.clocks()::lap, plantedPercent / 100),
                    new Contender(ofOther, other.clocks()::lap, 0),
                    SLICE_NANOS);
            alternation.run(warmUpSeconds / SECONDS_OF_A_BLOCK);
            return alternation.run(seconds / SECONDS_OF_A_BLOCK);
        }
    }

    private static boolean keptItsIsrs(String name, ComparedCluster cluster) {
        List<Shrinks.Shrink> shrinks = cluster.shrinks();
        if (!shrinks.isEmpty()) {
            System.out.println("FAILED: the " + name + " cluster had " + shrinks.size()
                    + " shrinks of an ISR, which favour it. The first: "
                    + shrinks.get(0).text());
        }
        return shrinks.isEmpty();
    }
}
