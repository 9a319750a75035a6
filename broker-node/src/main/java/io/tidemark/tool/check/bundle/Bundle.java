package io.tidemark.tool.check.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.tidemark.common.json.Mappers;
import io.tidemark.model.LatencySummary;
import io.tidemark.model.codec.Json;
import io.tidemark.node.NodeFacts;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.node.Threads;
import io.tidemark.node.Versions;
import io.tidemark.node.check.CheckPages;
import io.tidemark.node.check.Evidence;
import io.tidemark.node.check.NodeProfile;
import io.tidemark.quorum.files.BundleSource;
import io.tidemark.quorum.files.MetadataSource;
import io.tidemark.quorum.inspect.MetadataExcerpt;
import io.tidemark.quorum.ratis.LiveSource;
import io.tidemark.quorum.status.StatusTool;
import io.tidemark.tool.check.Report;
import io.tidemark.tool.check.survey.NodeCalls;
import io.tidemark.tool.check.survey.StandIns;
import io.tidemark.tool.check.survey.Surveyor;
import io.tidemark.tool.check.survey.Target;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Collects the evidence of an incident. A running node gives its part through its health port, and any other through a stand-in.
 * The small files come first, so that the limit of the archive can cost only logs and metrics.
 */
public final class Bundle {
    /** The part of a silent node, as its stand-in prints it. The maps have a file's name as their key. */
    public record OfSilentNode(NodeProfile profile, Map<String, String> files, Map<String, String> problems)
            implements Json.Output {}

    private static final String GUIDE = """
            Evidence of the Tidemark cluster %s, collected at %s by version %s.
            It holds no record, password, key, token or SCRAM credential. It does hold the names of topics, groups, users and hosts.

            nodes.txt                 the state of each process, and its last error if it has ended
            health.txt, status.txt    the state of the cluster at that time
            latency.txt               what slow requests have waited for, in the hour before
            check.txt                 findings about machines and settings
            metadata.log              the decisions of the controllers since %s; read them with
                                        tidemark metadata why --bundle FILE
                                        tidemark metadata show --at TIME --bundle FILE
            node-N/                   each node's logs, settings, threads, metrics and slow requests; empty files are left out

            """;

    private final Target target;
    private final long sinceMs;
    private final Function<LatencySummary, List<String>> latencyText;
    private final Map<Integer, OfSilentNode> silent = new ConcurrentHashMap<>();

    /** The nodes whose health port answers. The others are not asked again, because each request could wait for its timeout. */
    private final Set<Integer> answering = ConcurrentHashMap.newKeySet();

    private final Set<Integer> brokers = ConcurrentHashMap.newKeySet();
    private volatile String step = "asking the nodes";

    private interface Work {
        void on(int node) throws IOException;
    }

    /**
     * @param sinceMs the time from which on the metadata log is wanted
     * @param latencyText puts the slow requests into words
     */
    public Bundle(Target target, long sinceMs, Function<LatencySummary, List<String>> latencyText) {
        this.latencyText = latencyText;
        this.target = target;
        this.sinceMs = sinceMs;
    }

    /** Returns the step that runs now, for a line of progress. May be called on any thread. */
    public String step() {
        return step;
    }

    /** Writes the archive, and returns a line for each file that could not be had. */
    public List<String> writeTo(OutputStream out) throws IOException, InterruptedException {
        try (Archive archive = new Archive(out, BundleSource.MOST_BYTES)) {
            Instant begun = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            forAll(target.states().keySet(), id -> addState(archive, id));
            step = "asking the controllers";
            addReports(archive);
            addChecks(archive);
            step = "reading the metadata log";
            addMetadata(archive);
            for (String log : Evidence.LOGS) {
                step = "reading each " + log;
                for (int id : target.states().keySet()) {
                    addEvidence(archive, id, log);
                }
            }
            step = "reading the metrics";
            for (int id : new TreeSet<>(answering)) {
                archive.add(folder(id) + "metrics.txt", () -> calls(id).text("/metrics"));
            }
            archive.write("README.txt", guide(begun, archive.missing()).getBytes(UTF_8));
            return archive.missing();
        }
    }

    private static String folder(int id) {
        return "node-" + id + "/";
    }

    private NodeCalls calls(int id) throws IOException {
        if (!target.healthPorts().containsKey(id)) {
            throw new IOException("the node has no known health port");
        }
        return new NodeCalls(target.healthPorts().get(id));
    }

    /** Adds the files that show a node's present state. */
    private void addState(Archive archive, int id) throws IOException {
        String version;
        try {
            version = versionOfRunning(id);
            answering.add(id);
        } catch (IOException e) {
            if (!readFiles(archive, id, e.getMessage())) {
                return;
            }
            version = "version=" + silent.get(id).profile().version() + "\n";
        }
        archive.add(folder(id) + "version.txt", version.getBytes(UTF_8));
        addEvidence(archive, id, Evidence.SETTINGS);
        if (answering.contains(id)) {
            addEvidence(archive, id, Evidence.THREADS);
            archive.add(folder(id) + "ready.json", () -> calls(id).text("/readyz"));
            archive.add(folder(id) + "problems.txt", () -> calls(id).text("/problems"));
            archive.add(folder(id) + "warnings.txt", () -> calls(id).text("/warnings"));
            // A controller has no requests of clients, unless it is a broker too.
            if (!target.controllerIds().contains(id) || NodeFacts.parse(version).dataBytes() >= 0) {
                brokers.add(id);
                archive.add(folder(id) + "latency.json", () -> calls(id).text("/latency?since=1h"));
            }
        }
    }

    private String versionOfRunning(int id) throws IOException {
        Target.State state = target.states().get(id);
        if (state == Target.State.STOPPED || state == Target.State.PAUSED) {
            throw new IOException("the node is " + stateOf(id, state));
        }
        return calls(id).text(NodeFacts.PATH);
    }

    /** Lets a stand-in read the files of a node that does not answer for that reason. Returns false if none can. */
    private boolean readFiles(Archive archive, int id, String reason) {
        if (!target.hasFilesOf(id)) {
            archive.lacks(folder(id), reason);
            return false;
        }
        try {
            byte[] printed = target.standIns().read(id, StandIns.EVIDENCE);
            silent.put(id, Mappers.lenient().readValue(printed, OfSilentNode.class));
            archive.lacks(folder(id) + " threads, metrics and warnings", reason);
            return true;
        } catch (IOException e) {
            archive.lacks(folder(id), reason + "; " + e.getMessage());
            return false;
        }
    }

    private void addEvidence(Archive archive, int id, String name) throws IOException {
        OfSilentNode node = silent.get(id);
        if (answering.contains(id)) {
            archive.add(folder(id) + name, () -> calls(id).text(CheckPages.EVIDENCE + "?name=" + name));
        } else if (node != null && node.files.containsKey(name)) {
            archive.add(folder(id) + name, () -> node.files.get(name));
        } else if (node != null) {
            archive.lacks(folder(id) + name, node.problems.get(name));
        }
    }

    private void addReports(Archive archive) throws IOException {
        archive.add(
                "nodes.txt",
                () -> target.states().entrySet().stream()
                        .map(node -> "node " + node.getKey() + ": " + stateOf(node.getKey(), node.getValue())
                                + lastWordsOf(node.getKey()) + "\n")
                        .collect(Collectors.joining()));
        archive.add("health.txt", () -> report("--health"));
        archive.add("status.txt", this::report);
        archive.add("latency.txt", this::latency);
    }

    /** Any broker joins the slow requests of all. */
    private String latency() throws IOException {
        int broker = brokers.stream().min(Integer::compare).orElseThrow(() -> new IOException("no broker answers"));
        LatencySummary summary =
                Mappers.lenient().readValue(calls(broker).text(CheckPages.LATENCY), LatencySummary.class);
        return String.join("\n", latencyText.apply(summary)) + "\n";
    }

    /** A node that ends by itself gives the reason on its standard error stream. */
    private String lastWordsOf(int id) {
        String errors = silent.containsKey(id) ? silent.get(id).files.getOrDefault("stderr.log", "") : "";
        return Streams.findLast(errors.lines().filter(line -> !line.isBlank()))
                .map(line -> "; its stderr.log ends with: " + line)
                .orElse("");
    }

    private String stateOf(int id, Target.State state) {
        if (answering.contains(id)) {
            return "answers";
        }
        return state == Target.State.RUNNING ? "does not answer" : state.name().toLowerCase(Locale.ROOT);
    }

    private String report(String... options) throws IOException {
        if (target.clusterId().isEmpty()) {
            throw new IOException("the cluster is not formatted");
        }
        ResolvedCluster cluster = ResolvedCluster.of(
                target.clusterId(),
                target.rpc(),
                target.controllers(),
                List.copyOf(target.healthPorts().values()));
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        StatusTool.run(cluster, new PrintStream(text, true, UTF_8), options);
        return text.toString(UTF_8);
    }

    private void addChecks(Archive archive) throws IOException, InterruptedException {
        Surveyor surveyor = new Surveyor(target);
        surveyor.readProfiles();
        silent.values().forEach(node -> surveyor.add(node.profile));
        archive.add(
                "check.txt",
                () -> String.join("\n", Report.of(surveyor.findings()).lines(true)) + "\n");
        for (int id : Sets.union(answering, silent.keySet())) {
            NodeProfile node = surveyor.nodes().get(id);
            if (node == null) {
                archive.lacks(folder(id) + "machine.json", "check.txt has the reason");
            } else {
                archive.add(folder(id) + "machine.json", () -> Json.of(node) + "\n");
            }
        }
    }

    /** Takes the log of a running controller, or else the longest log in the controllers' directories. */
    private void addMetadata(Archive archive) throws IOException {
        List<String> problems = new ArrayList<>();
        byte[] longest = null;
        if (target.hasQuorum()) {
            try (MetadataSource live =
                    LiveSource.connect(target.controllers(), target.clusterId(), target.rpc(), null, finding -> {})) {
                longest = MetadataExcerpt.of(live, sinceMs);
            } catch (IOException e) {
                problems.add(e.getMessage());
            }
        }
        for (int id : longest == null ? target.controllerIds() : List.<Integer>of()) {
            try {
                byte[] own = target.hasFilesOf(id) ? target.standIns().read(id, StandIns.METADATA + sinceMs) : null;
                if (own != null
                        && (longest == null || BundleSource.committedOf(own) > BundleSource.committedOf(longest))) {
                    longest = own;
                }
            } catch (IOException e) {
                problems.add("controller " + id + ": " + e.getMessage());
            }
        }
        if (longest == null) {
            archive.lacks(BundleSource.FILE, String.join("; ", problems));
        } else {
            archive.add(BundleSource.FILE, longest);
        }
    }

    private String guide(Instant begun, List<String> missing) {
        return GUIDE.formatted(
                        target.clusterId().isEmpty() ? "without an id" : target.clusterId(),
                        begun,
                        Versions.OWN,
                        Instant.ofEpochSecond(sinceMs / 1_000))
                + (missing.isEmpty() ? "Nothing is missing.\n" : "Missing:\n" + String.join("\n", missing) + "\n");
    }

    private static void forAll(Collection<Integer> nodes, Work work) {
        Threads.inParallel(nodes, "bundle", id -> {
            try {
                work.on(id);
                return id;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
