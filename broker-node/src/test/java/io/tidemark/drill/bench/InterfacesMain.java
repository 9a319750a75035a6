package io.tidemark.drill.bench;

import com.google.common.base.Splitter;
import io.tidemark.drill.bench.ComparedCluster.Build;
import io.tidemark.drill.bench.InterfaceRow.Kind;
import io.tidemark.drill.run.Tool;
import io.tidemark.node.ProcessStart;
import io.tidemark.quorum.inspect.LogSpeed;
import io.tidemark.tls.SecretFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Times each {@link InterfaceRow} on a cluster that grows; scripts/dev/bench.sh starts it. */
@Command(
        name = "bench.sh --only interfaces",
        sortOptions = false,
        description = {
            "Times every command that reads, every route of the console, the pages of the health port, and the calls of"
                    + " Kafka's admin client. One cluster of six nodes grows to each size. Kafka's tools and kcat run"
                    + " beside the commands, on the same cluster.",
            "Exit status: 0 measured, also if a target is missed; 1 a row has failed; 2 wrong usage."
        })
public final class InterfacesMain implements Callable<Integer> {
    private static final int PORT = 26092;
    private static final int HEALTH_PORT = PORT + 1000;
    private static final int CONSOLE_PORT = PORT + 4000;
    private static final String OPERATOR = "operator.properties";
    private static final int ENTRIES_OF_AN_ITEM = 100;
    private static final int LINES_OF_AN_ITEM = 1_000;

    /** A call within this process runs so often, and the one in the middle counts. */
    private static final int CALLS = 3;

    private static final Pattern VALUE = Pattern.compile("\\b[A-Z][A-Z_]{3,}\\b");

    /** The status 1 of these commands is an answer: a cluster on one machine is at risk, or differs from its inventory. */
    private static final Pattern WARNS = Pattern.compile("cluster (check|racks|diff).*");

    @Option(names = "--only", hidden = true)
    private String only;

    @Option(
            names = "--sizes",
            split = ",",
            paramLabel = "N",
            description =
                    "topics, groups and ACLs (10,1000,10000). For each, the long metadata log has 100 entries, and"
                            + " produce and consume have 1,000 lines")
    private List<Integer> sizes;

    @Option(
            names = "--rows",
            paramLabel = "REGEX",
            description = "only the rows that contain this, such as 'group lag'")
    private Pattern wanted = Pattern.compile("");

    @Option(names = "--alone", description = "leaves out the other tools")
    private boolean alone;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "chooses names, offsets and records (by default a new one)")
    private long seed = System.currentTimeMillis() % 1_000_000;

    @Option(names = "--at-most", paramLabel = "N", description = "seconds for one call (${DEFAULT-VALUE})")
    private int mostSeconds = 60;

    @Option(names = "--data", paramLabel = "DIR", description = "for the cluster's data (a temporary directory)")
    private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description =
                    "leaves the cluster running there, so that the next run with this folder and seed need not fill one")
    private Path kept;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "shows this help")
    private boolean help;

    private final Path scripts = Path.of(System.getProperty("tidemark.scripts", "scripts"));
    private final InterfacesReport report = new InterfacesReport();
    private final Map<String, String> values = new HashMap<>();
    private Path folder;
    private Path inventory;
    private boolean failed;

    public static void main(String[] arguments) {
        ProcessStart.begin();
        System.exit(new CommandLine(new InterfacesMain()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        folder = (kept == null ? Files.createTempDirectory(Files.createDirectories(parent), "tidemark-bench.") : kept)
                .toAbsolutePath();
        // This is where commands look for the data of the inventory, if the folder is their XDG_STATE_HOME.
        Path data = folder.resolve("tidemark/data/cluster");
        inventory = data.resolve("cluster.conf");
        // ACLs need an authorizer, and a node with one opens its health port only to a token.
        Path token = Files.createDirectories(folder).resolve("token");
        if (!Files.exists(token)) {
            SecretFile.write(token, UUID.randomUUID().toString());
            SecretFile.write(folder.resolve(OPERATOR), "health.token.file=" + token);
        }
        List<String> settings = List.of(
                "health.token.file=" + token,
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:ANONYMOUS");
        Build build = new Build(
                System.getenv().getOrDefault("TIDEMARK_CLASSPATH", ""),
                Path.of(System.getProperty("java.home")),
                "",
                4,
                settings);
        ComparedCluster cluster = new ComparedCluster(scripts, data, PORT, build, "");
        if (kept == null) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                cluster.destroy(false);
                Tool.output(List.of("rm", "-rf", folder.toString()));
            }));
        }
        if (cluster.servers().running().isEmpty()) {
            cluster.start(List.of());
        }
        System.out.println("seed " + seed);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            CostMeter meter = new CostMeter(
                    cluster.servers(),
                    List.of(HEALTH_PORT, HEALTH_PORT + 1, HEALTH_PORT + 2),
                    Files.readString(token),
                    Duration.ofSeconds(mostSeconds));
            for (int size : sizes == null
                    ? List.of(10, 1_000, 10_000)
                    : sizes.stream().sorted().toList()) {
                measure(size, cluster, admin, meter);
            }
        }
        return failed ? 1 : 0;
    }

    private void measure(int size, ComparedCluster cluster, Admin admin, CostMeter meter) throws Exception {
        Population population = new Population(seed);
        Map<String, Function<Admin, Future<?>>> calls = AdminCalls.of(population, size);
        List<InterfaceRow> rows = Stream.concat(
                        InterfaceRow.read(scripts.toAbsolutePath().getParent()).stream(),
                        calls.keySet().stream().map(name -> new InterfaceRow(Kind.ADMIN, name, "")))
                .filter(row ->
                        row.kind() != Kind.UNTIMED && wanted.matcher(row.name()).find())
                .toList();
        System.out.println("\n== " + size + " topics, groups and ACLs");
        population.grow(admin, cluster.bootstrap(), size);
        prepare(population, size, rows, cluster.bootstrap());
        System.out.println(InterfacesReport.HEADING);
        for (InterfaceRow row : rows) {
            Cost own = switch (row.kind()) {
                case PAGE -> median(meter, () -> meter.get(HEALTH_PORT, filled(row.what())));
                case CONSOLE -> median(meter, () -> meter.get(CONSOLE_PORT, "/api/v1/" + filled(row.what())));
                case HISTORY -> run(meter, row.what());
                case ADMIN -> {
                    meter.newRequests();
                    Cost cost = median(
                            meter, () -> calls.get(row.what()).apply(admin).get(mostSeconds, TimeUnit.SECONDS));
                    yield cost.withRequests(meter.newRequests() / CALLS);
                }
                default -> {
                    if (row.kind() == Kind.START) {
                        run(meter, row.what());
                    }
                    meter.newRequests();
                    yield run(meter, row.what()).withRequests(meter.newRequests());
                }
            };
            failed |= own.failure() != null;
            System.out.println(
                    report.line(row, size, own, alone || row.beside().isEmpty() ? null : run(meter, row.beside())));
        }
    }

    /** Makes the inputs that these rows need, and sets the values that stand for the words in capitals. */
    private void prepare(Population population, int size, List<InterfaceRow> rows, String bootstrap)
            throws IOException {
        Path inputs = Files.createTempDirectory(folder, "inputs-");
        long entries = (long) ENTRIES_OF_AN_ITEM * size;
        values.putAll(Map.of(
                "BOOTSTRAP", bootstrap,
                "TOPIC", population.topic(size / 2),
                "GROUP", population.group(size / 2),
                "STORE", inputs.resolve("store").toString(),
                "LINES_TOPIC", "lines-" + inputs.getFileName(),
                "LINES_FILE", inputs.resolve("lines").toString(),
                "LONG_LOG", folder.resolve("log-" + seed + "-" + entries).toString(),
                "MIDDLE_INDEX", Long.toString(entries / 2),
                "LATE_INDEX", Long.toString(entries - 100)));
        Files.createDirectory(Path.of(values.get("STORE")));
        values.put("DEFINITIONS", inputs.resolve("cluster.yaml").toString());
        if (rows.stream().anyMatch(row -> row.what().contains("DEFINITIONS"))) {
            Process export = command("export")
                    .redirectOutput(new File(values.get("DEFINITIONS")))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (export.onExit().join().exitValue() != 0) {
                throw new IOException("'tidemark export' has failed, so diff and apply have no input");
            }
        }
        if (has(rows, Kind.HISTORY) && !Files.exists(Path.of(values.get("LONG_LOG")))) {
            LogSpeed.write(Path.of(values.get("LONG_LOG")), entries, seed);
        }
        if (has(rows, Kind.STREAM)) {
            population.writeLines(Path.of(values.get("LINES_FILE")), (long) LINES_OF_AN_ITEM * size);
            try (Topics topics = new Topics(bootstrap)) {
                topics.createReplicated(values.get("LINES_TOPIC"), 3);
                topics.createReplicated(values.get("LINES_TOPIC") + "-kcat", 3);
            }
        }
    }

    private static boolean has(List<InterfaceRow> rows, Kind kind) {
        return rows.stream().anyMatch(row -> row.kind() == kind);
    }

    private String filled(String text) {
        values.put("NEW_FILE", folder.resolve("file-" + System.nanoTime()).toString());
        return VALUE.matcher(text).replaceAll(word -> Matcher.quoteReplacement(values.get(word.group())));
    }

    private static Cost median(CostMeter meter, CostMeter.Call call) throws Exception {
        List<Cost> costs = new ArrayList<>();
        while (costs.size() < CALLS) {
            Cost cost = meter.of(call);
            if (cost.failure() != null) {
                return cost;
            }
            costs.add(cost);
        }
        costs.sort(Comparator.comparingDouble(Cost::seconds));
        return costs.get(CALLS / 2);
    }

    private Cost run(CostMeter meter, String line) throws Exception {
        return meter.of(command(line), WARNS.matcher(line).matches() ? Set.of(0, 1) : Set.of(0));
    }

    /** Prepares kcat or a command of tidemark. A file after "<" is its input. */
    private ProcessBuilder command(String line) {
        List<String> parts = Splitter.on(" < ").splitToList(line);
        List<String> words = new ArrayList<>(Splitter.on(' ')
                .splitToStream(parts.getFirst())
                .map(this::filled)
                .toList());
        if (!words.getFirst().equals("kcat")) {
            words.addFirst(scripts.resolve("tidemark").toString());
        }
        ProcessBuilder command = new ProcessBuilder(words)
                .redirectInput(new File(parts.size() > 1 ? filled(parts.getLast()) : "/dev/null"));
        command.environment().remove("TIDEMARK_BOOTSTRAP");
        command.environment()
                .putAll(Map.of(
                        "XDG_STATE_HOME", folder.toString(),
                        "TIDEMARK_INVENTORY", inventory.toString(),
                        "TIDEMARK_OPERATOR", folder.resolve(OPERATOR).toString(),
                        "TIDEMARK_BUILT", "yes"));
        return command;
    }
}
