package io.tidemark.drill.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.NodeProcesses;
import io.tidemark.drill.Servers;
import io.tidemark.drill.plan.Layout;
import io.tidemark.node.ClientSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/**
 * Controls the cluster that a drill acts on, through the cluster's script. The cluster is either one that the drill has
 * started in a directory of its own (Tidemark or a real Kafka), or a running one that the user named.
 */
sealed class DrillCluster permits StandaloneCluster {
    private final boolean kafka;
    private final boolean own;
    private final List<String> launcher;
    private final List<String> script;
    private final List<String> metadataLog;
    private final NodeProcesses processes;
    private final Path data;
    private final String bootstrap;
    private final Layout layout;
    private final Map<Integer, List<Path>> directories = new ConcurrentHashMap<>();
    private final Surroundings surroundings;
    /** Wiped brokers with several disks, which only start --new formats. */
    private final Set<Integer> blank = ConcurrentHashMap.newKeySet();

    /**
     * @param own true if the drill has created the cluster
     * @param launcher the words before each of the cluster's commands, such as {@code env} with variables
     * @param script the cluster's script and its options, to which a command is added
     * @param metadataLog the script that reads the metadata log, with its options; empty for Kafka
     * @param data the directory of the drill's own cluster; for a running one, a folder for copies of its logs
     * @param surroundings the networks, disks and clocks made for the nodes
     */
    DrillCluster(
            boolean kafka,
            boolean own,
            List<String> launcher,
            List<String> script,
            List<String> metadataLog,
            Path data,
            Layout layout,
            Surroundings surroundings) {
        this.kafka = kafka;
        this.own = own;
        this.launcher = List.copyOf(launcher);
        this.script = List.copyOf(with(launcher, script.toArray(String[]::new)));
        this.metadataLog = List.copyOf(metadataLog);
        this.processes = own ? new Servers(data, this.script) : new InventoryNodes(this.script);
        this.data = data;
        this.layout = layout;
        this.bootstrap = Tool.output(with(this.script, "bootstrap")).strip();
        this.surroundings = surroundings;
    }

    /** Takes a cluster of the drill's own whose script only reports. The subclass starts and stops the nodes. */
    DrillCluster(
            List<String> script,
            List<String> metadataLog,
            Path data,
            String bootstrap,
            Layout layout,
            Surroundings surroundings) {
        this.kafka = false;
        this.own = true;
        this.launcher = List.of();
        this.script = List.copyOf(script);
        this.metadataLog = List.copyOf(metadataLog);
        this.processes = new Servers(data, this.script);
        this.data = data;
        this.layout = layout;
        this.bootstrap = bootstrap;
        this.surroundings = surroundings;
    }

    Layout layout() {
        return layout;
    }

    boolean isKafka() {
        return kafka;
    }

    /** True if the drill has created the cluster, and so may do anything to it. */
    boolean isOwn() {
        return own;
    }

    String bootstrap() {
        return bootstrap;
    }

    TreeSet<Integer> brokers() {
        return new TreeSet<>(layout.brokers());
    }

    TreeSet<Integer> controllers() {
        return new TreeSet<>(layout.controllers());
    }

    /** Returns all nodes, controllers first, because brokers need them. */
    List<Integer> nodes() {
        return layout.nodes();
    }

    /** Returns the first data directory of a node, on the node's machine. */
    Path directory(int node) {
        return disk(node, 1);
    }

    /** @param number from 1 */
    Path disk(int node, int number) {
        return directories(node).get(number - 1);
    }

    /** Returns the file to which a node of the drill's own cluster logs. */
    Path log(int node) {
        return data.resolve("logs/node-" + node + "/node.log");
    }

    List<Path> directories(int node) {
        return directories.computeIfAbsent(
                node,
                id -> kafka
                        ? List.of(data.resolve("node-" + id))
                        : query("directories", id.toString())
                                .lines()
                                .map(Path::of)
                                .toList());
    }

    /** Returns a directory on this machine that has the folder of the broker's replica. */
    Path directoryWith(int broker, TopicPartition partition) {
        if (own) {
            return directories(broker).stream()
                    .filter(disk -> Files.isDirectory(disk.resolve(partition.toString())))
                    .findFirst()
                    .orElse(directory(broker));
        }
        Path copy = data.resolve("broker-" + broker);
        query(
                "copy-log",
                Integer.toString(broker),
                partition.topic(),
                Integer.toString(partition.partition()),
                copy.toString());
        return copy;
    }

    /** Returns the nodes that have a process, paused or not. */
    Set<Integer> running() {
        return processes.running();
    }

    /** Returns the process id of a running node of the drill's own cluster. */
    long pid(int node) {
        return new Servers(data, script).pid(node);
    }

    /** Returns the CPU time of the running brokers of the drill's own cluster. */
    double brokerCpuSeconds() {
        return new Servers(data, script).brokerCpuSeconds();
    }

    /** Returns the answer of safe-to-stop if the nodes must not be down together; empty if they may. */
    Optional<String> objection(Set<Integer> nodes) {
        Tool.Ended ended = Tool.run(with(
                with(script, "safe-to-stop"),
                nodes.stream().map(String::valueOf).toArray(String[]::new)));
        return ended.status() == 0 ? Optional.empty() : Optional.of((ended.out() + ended.err()).strip());
    }

    /** Returns what {@code health} reports, whatever its exit status. */
    JsonNode health() {
        return Tool.json(Tool.run(with(script, "health", "--json")).out());
    }

    /** Returns the product and the version that the nodes run; several versions during an upgrade. */
    String version() {
        if (kafka) {
            // The project uses one version of Kafka for its libraries and as the peer in drills.
            return "Kafka " + AppInfoParser.getVersion();
        }
        Set<String> versions =
                new TreeSet<>(Tool.json(query("status", "--json")).findValuesAsText("version"));
        return "Tidemark " + (versions.isEmpty() ? "(no node reports its version)" : String.join(" and ", versions));
    }

    /** Returns the networks, disks and clocks made for the nodes. */
    Surroundings surroundings() {
        return surroundings;
    }

    void signal(Collection<Integer> nodes, String name) {
        inParallel(nodes, node -> processes.signal(node, name));
    }

    /** Pauses running nodes of the drill's own cluster at the same moment. */
    void pauseTogether(Collection<Integer> nodes) {
        new Servers(data, script).pauseTogether(nodes);
    }

    void awaitGone(Collection<Integer> nodes) {
        nodes.forEach(processes::awaitGone);
    }

    /** Sends the signal, and waits until the node's process has ended. */
    void end(int node, String signal) {
        signal(Set.of(node), signal);
        awaitGone(Set.of(node));
    }

    /** Renews the certificates of the nodes, or of all for none, and returns the script's output. */
    String rotateCertificates(Collection<Integer> nodes, String... options) {
        return query(Stream.of(Stream.of("secure", "rotate"), nodes.stream().map(String::valueOf), Stream.of(options))
                .flatMap(words -> words)
                .toArray(String[]::new));
    }

    /** Starts the nodes in parallel and waits for all of them; throws DrillException if any did not become ready. */
    void start(Collection<Integer> nodes) {
        inParallel(nodes, node -> {
            if (blank.remove(node)) {
                query("start", Integer.toString(node), "--new");
            } else {
                query("start", Integer.toString(node));
            }
        });
    }

    private static void inParallel(Collection<Integer> nodes, IntConsumer work) {
        List<CompletableFuture<Void>> tasks = nodes.stream()
                .map(node ->
                        CompletableFuture.runAsync(() -> work.accept(node), command -> new Thread(command).start()))
                .toList();
        List<String> failures = new ArrayList<>();
        for (CompletableFuture<Void> task : tasks) {
            try {
                task.join();
            } catch (CompletionException e) {
                failures.add(String.valueOf(e.getCause().getMessage()));
            }
        }
        if (!failures.isEmpty()) {
            throw new DrillException(String.join("; ", failures));
        }
    }

    /** Makes that controller the active one. Kafka has no command for this, and keeps its own. */
    void activate(int controller) {
        if (!kafka) {
            query("quorum", "transfer", Integer.toString(controller));
        }
    }

    /** Returns what {@code racks} forecasts, whatever its exit status. */
    JsonNode racks() {
        return Tool.json(Tool.run(with(script, "racks", "--json")).out());
    }

    void formatAndStart() {
        query("format");
        up();
    }

    void up() {
        query("up");
    }

    /**
     * Formats, secures and starts the cluster. The drill's clients are a user with ACLs and not a super user, so that
     * the authorizer decides on each of their requests.
     */
    void secure() {
        query("secure");
        query("user", "add", "drill", "--admin");
        System.setProperty(ClientSettings.FILE, clientFile("drill").toString());
    }

    /** Returns the Java properties of a user of the drill's own cluster. */
    Path clientFile(String user) {
        return clientFile(data, user);
    }

    static Path clientFile(Path data, String user) {
        return data.resolve("security/users").resolve(user).resolve(user + ".properties");
    }

    void down() {
        query("down");
    }

    /** Empties the directories of stopped nodes, and formats each again with its node's identity. */
    void wipe(Set<Integer> nodes) {
        if (!own) {
            throw new DrillException("the disks of the nodes " + nodes + " were not made by this drill");
        }
        for (int node : nodes) {
            directories(node).forEach(DrillCluster::emptyDirectory);
            if (kafka) {
                query("format", Integer.toString(node));
            } else if (directories(node).size() > 1) {
                blank.add(node);
            }
        }
        if (!kafka && !blank.containsAll(nodes)) {
            query("format", "--ignore-formatted");
        }
    }

    static void emptyDirectory(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(directory)) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the output of the cluster's script. */
    String query(String... command) {
        return Tool.output(with(script, command));
    }

    /** Returns the output of the script that reads the metadata log, whatever its exit status. */
    Tool.Ended metadataLog(String... command) {
        return Tool.run(with(metadataLog, command));
    }

    /** Returns the words of a command of {@code tidemark} for this cluster, with the variables of its script. */
    List<String> command(String... words) {
        return with(launcher, Tool.tidemark(metadataLog, words).toArray(String[]::new));
    }

    /** Returns the words of a command of {@code tidemark} that takes no cluster. */
    List<String> commandWithoutCluster(String... words) {
        return Tool.tidemark(metadataLog.subList(0, 1), words);
    }

    static List<String> with(List<String> words, String... more) {
        List<String> all = new ArrayList<>(words);
        all.addAll(List.of(more));
        return all;
    }
}
