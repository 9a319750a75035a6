package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.plan.ClusterPlan;
import io.tidemark.drill.plan.Drill;
import io.tidemark.node.ClientSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Creates the cluster that a drill needs in a directory of its own, or uses a running cluster that the user named. */
final class ClusterMaker {
    static final String INVENTORY = "cluster.conf";

    private static final int CONTROLLER_PORTS = 10;
    /** The script for a real Kafka always runs this many controllers. */
    private static final int KAFKA_CONTROLLERS = 3;

    private final Path scripts;
    private final List<String> kafkaOptions;

    /** Gives the end of a broker's line in the inventory with its event loops, from its id; empty if none are drawn. */
    private final IntFunction<String> loops;

    /** The words before the cluster's script, which can give the nodes variables. */
    private final List<String> launcher;

    /** Gives the end of a broker's line in the inventory, from its id and its port. */
    private final BiFunction<Integer, Integer, String> brokerSettings;

    /**
     * @param scripts directory of the operators' scripts
     * @param kafkaOptions additional options of the script that runs a real Kafka
     */
    ClusterMaker(Path scripts, List<String> kafkaOptions) {
        this(scripts, kafkaOptions, broker -> "", List.of(), (broker, port) -> "");
    }

    private ClusterMaker(
            Path scripts,
            List<String> kafkaOptions,
            IntFunction<String> loops,
            List<String> launcher,
            BiFunction<Integer, Integer, String> brokerSettings) {
        this.loops = loops;
        this.launcher = launcher;
        this.brokerSettings = brokerSettings;
        this.scripts = scripts;
        this.kafkaOptions = List.copyOf(kafkaOptions);
    }

    /** Returns a maker whose brokers have further settings, each with a blank before it. */
    ClusterMaker with(List<String> launcher, BiFunction<Integer, Integer, String> settings) {
        return new ClusterMaker(scripts, kafkaOptions, loops, launcher, settings);
    }

    /** Returns a maker whose brokers have these numbers of event loops. */
    ClusterMaker withLoops(IntFunction<String> ofBroker) {
        return new ClusterMaker(scripts, kafkaOptions, ofBroker, launcher, brokerSettings);
    }

    /**
     * Creates, formats and starts a cluster. The caller removes the directory {@code work} with the processes, networks
     * and disks that belong to it.
     *
     * @param secure true for TLS, logins and ACLs
     */
    DrillCluster make(Drill drill, boolean kafka, boolean secure, Path work) {
        if (kafka && secure) {
            throw new DrillException("only a cluster of Tidemark can be secured for a drill");
        }
        ClusterPlan plan = drill.cluster();
        if (kafka && !plan.directories().isEmpty()) {
            throw new DrillException("only a cluster of Tidemark gets several disks for a drill");
        }
        boolean standalone = plan.layout().isStandalone();
        if (standalone && (kafka || secure)) {
            throw new DrillException(
                    "a drill with cluster.standalone runs only on a plain Tidemark: leave out --target and --secure");
        }
        Surroundings surroundings = surroundings(drill, work);
        DrillCluster cluster = kafka
                ? kafka(drill, work, surroundings)
                : standalone ? standalone(plan, work, surroundings) : tidemark(drill, work, surroundings);
        if (drill.cutsPower()) {
            cluster.nodes().forEach(node -> mountLoopDisks(drill, cluster, node));
        }
        drill.slowDisks().forEach(node -> surroundings.disks().mount(node, cluster.directory(node)));
        plan.diskMb().forEach((node, size) -> cluster.directories(node).forEach(disk -> Disks.mount(disk, size)));
        for (int node : plan.directories().keySet()) {
            drill.breakingDisks(node).forEach(disk -> surroundings.disks().mount(node, disk, cluster.disk(node, disk)));
        }
        if (secure) {
            cluster.secure();
        } else {
            cluster.formatAndStart();
        }
        return cluster;
    }

    /** A disk that is slowed or broken has its file system behind FUSE. */
    private static void mountLoopDisks(Drill drill, DrillCluster cluster, int node) {
        Surroundings surroundings = cluster.surroundings();
        for (int disk = 1; disk <= cluster.directories(node).size(); disk++) {
            Path real = cluster.disk(node, disk);
            if (drill.slowDisks().contains(node)) {
                real = surroundings.disks().behind(node);
            } else if (drill.breakingDisks(node).contains(disk)) {
                real = surroundings.disks().behind(node, disk);
            }
            surroundings.loopDisks().mount(node, real);
        }
    }

    /**
     * Starts an empty cluster beside that of a drill, with the same nodes. A secured one has certificates and an
     * administrator of its own, and no other user.
     */
    DrillCluster makeSecond(Drill drill, boolean secure, Path work) {
        DrillCluster cluster = tidemark(drill, work, Surroundings.NONE);
        if (secure) {
            cluster.query("secure");
        } else {
            cluster.formatAndStart();
        }
        return cluster;
    }

    /** Builds the networks, disks and clocks that a drill needs. */
    Surroundings surroundings(Drill drill, Path work) {
        Path programs = scripts.resolve("drill");
        Network network = null;
        if (drill.cutsNetworks()) {
            // scripts/drill.sh finds the networks that it must remove by this name.
            String id = work.getParent().getFileName().toString();
            network = new Network(
                    "td" + id.substring(Math.max(0, id.length() - 4)),
                    2 * ThreadLocalRandom.current().nextInt(100),
                    programs,
                    work);
            network.build(drill.cluster().layout().nodes());
            if (drill.cluster().distanceMs() > 0) {
                network.separate(drill.cluster().layout(), drill.cluster().distanceMs());
            }
        }
        return new Surroundings(
                network,
                drill.needsFuse() ? new SlowDisks(programs, work) : null,
                drill.cutsPower() ? new LoopDisks(work, drill.cluster().fileSystem()) : null,
                drill.jumpsClocks() ? new Clocks(work, drill.cluster().layout().nodes()) : null);
    }

    /** Writes the inventory of a cluster, and neither formats nor starts it. */
    DrillCluster tidemark(Drill drill, Path work, Surroundings surroundings) {
        ClusterPlan plan = drill.cluster();
        Path data = work.resolve("cluster");
        Path inventory = work.resolve(INVENTORY);
        List<String> before = new ArrayList<>(launcher);
        if (surroundings.launches()) {
            before.addAll(List.of("env", "TIDEMARK_LAUNCHER=" + surroundings.launcher(work)));
        }
        // The secret goes with the drill's files, unless those are inside the package.
        boolean inPackage =
                work.toAbsolutePath().startsWith(scripts.toAbsolutePath().getParent());
        before.addAll(List.of("env", "TIDEMARK_SECRET=" + (inPackage ? "" : work.resolve("cluster.secret"))));
        String reload = drill.changesCertificates() ? "set all ssl.reload.interval.ms=1000\n" : "";
        write(inventory, inventory(plan, surroundings) + reload);
        return new DrillCluster(
                false,
                true,
                before,
                words("cluster.sh", inventory, data),
                words("metadata-log.sh", inventory, data),
                data,
                plan.layout(),
                surroundings);
    }

    private DrillCluster standalone(ClusterPlan plan, Path work, Surroundings surroundings) {
        List<String> settings = new ArrayList<>(
                List.of(loops.apply(plan.layout().brokers().getFirst()).strip()));
        for (String role : List.of("all", "controller", "broker")) {
            plan.settings().getOrDefault(role, Map.of()).forEach((key, value) -> settings.add(key + "=" + value));
        }
        return new StandaloneCluster(
                scripts, work.resolve("cluster"), FreePorts.block(), settings, plan.layout(), surroundings);
    }

    String inventory(ClusterPlan plan, Surroundings surroundings) {
        int port = FreePorts.block();
        StringBuilder lines = new StringBuilder();
        for (int node : plan.layout().nodes()) {
            boolean controller = node >= ClusterPlan.FIRST_CONTROLLER;
            String role = controller ? "controller" : "broker";
            int own = controller ? port + CONTROLLER_PORTS + node - ClusterPlan.FIRST_CONTROLLER : port + node;
            String rack = plan.layout().rackOf(node);
            lines.append(node)
                    .append(' ')
                    .append(role)
                    .append(' ')
                    .append(surroundings.hasNetwork() ? surroundings.network().address(node) : "127.0.0.1")
                    .append(' ')
                    .append(own)
                    .append(' ')
                    .append(directories(role + "-" + node, plan.directories().getOrDefault(node, 1)))
                    .append(rack.isEmpty() ? "" : " broker.rack=" + rack)
                    .append(controller ? "" : loops.apply(node) + brokerSettings.apply(node, own))
                    .append('\n');
        }
        settings(plan)
                .forEach((role, settings) -> settings.forEach((key, value) -> lines.append("set ")
                        .append(role)
                        .append(' ')
                        .append(key)
                        .append('=')
                        .append(value)
                        .append('\n')));
        return lines.toString();
    }

    static String directories(String name, int count) {
        return count == 1
                ? name
                : String.join(
                        ",",
                        IntStream.rangeClosed(1, count)
                                .mapToObj(disk -> name + "-disk-" + disk)
                                .toList());
    }

    /** Returns the settings common to all drills, overridden by those of this one. */
    private static Map<String, Map<String, String>> settings(ClusterPlan plan) {
        String replicas = Integer.toString(Math.min(3, plan.layout().brokers().size()));
        Map<String, Map<String, String>> settings = new TreeMap<>();
        settings.put(
                "all",
                new LinkedHashMap<>(Map.of(
                        "default.replication.factor",
                        replicas,
                        "min.insync.replicas",
                        plan.layout().brokers().size() < 3 ? "1" : "2")));
        settings.put("broker", new LinkedHashMap<>(Map.of("offsets.topic.replication.factor", replicas)));
        settings.put("controller", new LinkedHashMap<>());
        plan.settings().forEach((role, own) -> settings.get(role).putAll(own));
        return settings;
    }

    private DrillCluster kafka(Drill drill, Path work, Surroundings surroundings) {
        ClusterPlan plan = drill.cluster();
        if (plan.layout().controllers().size() != KAFKA_CONTROLLERS) {
            throw new DrillException("Kafka runs with three controllers; this drill needs another number");
        }
        Path data = work.resolve("cluster");
        List<String> before =
                surroundings.launches() ? List.of("env", "KAFKA_LAUNCHER=" + surroundings.launcher(work)) : List.of();
        List<String> script = new ArrayList<>(List.of(
                scripts.resolve("dev/kafka-cluster.sh").toString(),
                "--data",
                data.toString(),
                "--brokers",
                Integer.toString(plan.layout().brokers().size()),
                "--port",
                Integer.toString(FreePorts.block())));
        script.addAll(kafkaOptions);
        if (surroundings.hasNetwork()) {
            for (int node : plan.layout().nodes()) {
                script.addAll(
                        List.of("--address", node + "=" + surroundings.network().address(node)));
            }
        }
        plan.layout().brokers().stream()
                .filter(broker -> !plan.layout().rackOf(broker).isEmpty())
                .forEach(broker -> script.addAll(List.of(
                        "--set", broker + ":broker.rack=" + plan.layout().rackOf(broker))));
        settings(plan)
                .values()
                .forEach(settings ->
                        settings.forEach((key, value) -> script.addAll(List.of("--set", key + "=" + value))));
        return new DrillCluster(true, true, before, script, List.of(), data, plan.layout(), surroundings);
    }

    /**
     * Uses a running cluster.
     *
     * @param data the directory of the cluster's script
     * @param work a directory for copies of the cluster's logs
     */
    DrillCluster take(String clusterId, Path inventory, Path data, Path work) {
        List<String> script = words("cluster.sh", inventory, data);
        String found = Tool.output(DrillCluster.with(script, "cluster-id")).strip();
        if (!found.equals(clusterId)) {
            throw new DrillException(
                    "the cluster of " + inventory + " is " + found + " and not " + clusterId + ": nothing was changed");
        }
        Path admin = DrillCluster.clientFile(data, "admin");
        if (Files.exists(admin)) {
            System.setProperty(ClientSettings.FILE, admin.toString());
        }
        InventoryNodes nodes = new InventoryNodes(script);
        DrillCluster cluster = new DrillCluster(
                false,
                false,
                List.of(),
                script,
                words("metadata-log.sh", inventory, data),
                work,
                nodes.layout(),
                Surroundings.NONE);
        List<Integer> absent = nodes.absent();
        if (!absent.isEmpty()) {
            throw new DrillException(
                    "the nodes " + absent
                            + " do not run or cannot be reached, and a drill needs all nodes at its start: nothing was changed");
        }
        try (Admins admins = Admins.patient(cluster.bootstrap())) {
            String answered = admins.clusterId();
            if (!answered.equals(clusterId)) {
                throw new DrillException("the cluster that answered is " + answered + " and not " + clusterId);
            }
            if (!admins.look(List.of()).values().stream().allMatch(io.tidemark.drill.PartitionView::isFullyInSync)) {
                throw new DrillException(
                        "not all replicas of the cluster are in sync: a drill starts only on a healthy cluster");
            }
        }
        return cluster;
    }

    private List<String> words(String script, Path inventory, Path data) {
        return List.of(
                scripts.resolve(script).toString(), "--inventory", inventory.toString(), "--data", data.toString());
    }

    private static void write(Path file, String text) {
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
