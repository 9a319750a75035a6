package io.tidemark.drill.plan;

import io.tidemark.common.yaml.YamlNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the steps of a drill and refuses nodes and partitions that the drill does not have. */
final class StepReader {
    private static final Set<String> COMMON = Set.of("at", "after", "do", "node", "as");
    private static final long MOST_DELAY_MS = 10_000;
    private static final int MOST_ROUNDS = 1_000;
    private static final long MOST_JUMP_MS = 1_000_000_000;

    private final ClusterPlan cluster;
    private final WorkloadPlan workload;
    private final Optional<ApplicationPlan> application;
    private final Set<String> names = new HashSet<>();

    StepReader(ClusterPlan cluster, WorkloadPlan workload, Optional<ApplicationPlan> application) {
        this.application = application;
        this.cluster = cluster;
        this.workload = workload;
    }

    List<Step> read(YamlNode node) {
        List<Step> steps = new ArrayList<>();
        long before = 0;
        for (YamlNode item : node.items().stream().flatMap(StepReader::rounds).toList()) {
            Step step = step(item, before);
            if (step.atMs() < before) {
                throw item.wrong("steps must be in the order of their times");
            }
            before = step.atMs();
            steps.add(step);
        }
        return steps;
    }

    /** Returns the steps of all rounds of a {@code repeat}, or else the step itself. */
    private static Stream<YamlNode> rounds(YamlNode item) {
        if (!item.fields().containsKey("repeat")) {
            return Stream.of(item);
        }
        Map<String, YamlNode> fields = item.fields(Set.of("repeat", "steps"));
        List<YamlNode> round = DrillReader.required(item, fields, "steps").items();
        for (YamlNode step : round) {
            if (!step.fields().containsKey("after")) {
                throw step.wrong("each step of a repeat needs after, and cannot be another repeat");
            }
        }
        return Collections.nCopies((int) fields.get("repeat").number(1, MOST_ROUNDS), round).stream()
                .flatMap(List::stream);
    }

    private Step step(YamlNode item, long beforeMs) {
        Map<String, YamlNode> fields = item.fields();
        YamlNode key = DrillReader.required(item, fields, "do");
        Action action = Action.of(key.text())
                .orElseThrow(() -> key.wrong("unknown action " + key.text() + "; the actions are " + all()));
        checkNames(item, action, fields);
        if (action.isForApplication()
                && application
                        .filter(plan -> action == Action.RUN || !plan.programs().isEmpty())
                        .isEmpty()) {
            throw item.wrong(action.key() + " needs "
                    + (action == Action.RUN ? "an application" : "application.programs, or --app"));
        }
        List<String> nodes = fields.containsKey("node") ? nodes(fields.get("node")) : List.of();
        String node = String.join(", ", nodes);
        if (action.takesNodes() == node.isEmpty()) {
            throw item.wrong(action.key() + (node.isEmpty() ? " needs a node" : " takes no node"));
        }
        Map<String, String> arguments = new HashMap<>();
        for (String name : action.allowed()) {
            if (action == Action.AWAIT && name.equals("partition") && fields.containsKey(name)) {
                arguments.put(
                        name, anyPartition(fields.get(name), fields.get(name).text()));
            } else if (fields.containsKey(name)) {
                arguments.put(name, argument(name, fields.get(name)));
            } else if (action.required().contains(name)) {
                throw item.wrong(action.key() + " needs " + name);
            }
        }
        if (action == Action.AWAIT) {
            checkAwait(item, arguments);
        }
        nodes.forEach(words -> checkNodes(item, action, words, arguments));
        String as = fields.containsKey("as") ? name(fields.get("as"), action) : "";
        if (action == Action.NOTE && as.isEmpty()) {
            throw item.wrong("note needs as");
        }
        if (!as.isEmpty()) {
            names.add(as);
        }
        if (fields.containsKey("at") == fields.containsKey("after")) {
            throw item.wrong(
                    "a step needs either at, a time since the start of the load, or after, a time since the step before");
        }
        if (fields.containsKey("after")) {
            arguments.put("after", Long.toString(fields.get("after").durationMs()));
        }
        long atMs = fields.containsKey("at") ? fields.get("at").durationMs() : beforeMs;
        return new Step(atMs, action, node, as, arguments, item.line());
    }

    /**
     * Reads the name that a step gives to its nodes. A later step may reuse a name, but a name must not hide words that
     * already mean nodes.
     */
    private static String name(YamlNode node, Action action) {
        if (!action.takesNodes()) {
            throw node.wrong(action.key() + " has no nodes that could get a name");
        }
        if (node.text().contains(",")) {
            throw node.wrong("a name must not contain a comma");
        }
        if (NodeWords.of(node.text(), Set.of()) != null) {
            throw node.wrong("\"" + node.text() + "\" already means nodes and cannot be a name");
        }
        return node.text();
    }

    private void checkAwait(YamlNode item, Map<String, String> arguments) {
        String until = arguments.get("until");
        boolean ofDisks = Set.of("log-copying", "logs-moved", "disks-even").contains(until);
        if (ofDisks && cluster.directories().isEmpty()) {
            throw item.wrong("await " + until + " needs cluster.directories");
        }
        boolean ofOne = !ofDisks
                && !Set.of(
                                "full-isr",
                                "acks",
                                "commits",
                                "repaired",
                                "explained",
                                "uploaded",
                                "ballast-in-sync",
                                "handed-over")
                        .contains(until);
        if (ofOne && !arguments.containsKey("partition")) {
            throw item.wrong("await " + until + " needs partition");
        }
        if (until.equals("commits") && workload.processors().isEmpty() && !workload.checksCommits()) {
            throw item.wrong("await commits needs a processor in the workload, or a consumer that checks its commits");
        }
        if (until.equals("explained") != arguments.containsKey("cause")) {
            throw item.wrong("cause is only for await explained, which needs it");
        }
        if (until.equals("isr-size") != arguments.containsKey("size")) {
            throw item.wrong("size is only for await isr-size, which needs it");
        }
    }

    /**
     * Refuses actions that the nodes cannot take: controllers have no link to the brokers' network, and not every disk
     * can be slowed or filled.
     */
    private void checkNodes(YamlNode item, Action action, String node, Map<String, String> arguments) {
        boolean controllers = takesInControllers(node);
        if (controllers && Step.isFromBrokers(arguments)) {
            throw item.wrong("a controller has no cable to the brokers; from: all takes every cable that a node has");
        }
        boolean byId = node.matches("[0-9]+");
        if (arguments.containsKey("disk") || action == Action.RETURN_DISK) {
            checkDisk(
                    item,
                    action,
                    byId ? Integer.parseInt(node) : -1,
                    Integer.parseInt(arguments.getOrDefault("disk", "1")));
        }
        if (action == Action.JOIN
                && (!byId
                        || controllers
                        || cluster.topics().stream()
                                .flatMap(topic -> topic.assignment().stream())
                                .anyMatch(replicas -> replicas.contains(Integer.valueOf(node))))) {
            throw item.wrong("join needs the id of a broker that is in no topic's assignment");
        }
        if (action == Action.ACTIVATE && !(byId && controllers)) {
            throw item.wrong("activate needs the id of a controller");
        }
        if (node.equals(arguments.get("from"))) {
            throw item.wrong("from must name another rack than node");
        }
        if (action == Action.SLOW_DISK && !byId && controllers) {
            throw item.wrong("slow-disk is for brokers, and for a controller that is named by its id");
        }
        if (action == Action.FILL_DISK
                && (byId
                        ? !cluster.diskMb().containsKey(Integer.valueOf(node))
                        : cluster.diskMb().isEmpty())) {
            throw item.wrong("fill-disk needs a node to which cluster.disks gives a small disk");
        }
        if (action == Action.CUT_POWER && !cluster.diskMb().isEmpty()) {
            throw item.wrong("cut-power gives each node disks of its own; leave out cluster.disks");
        }
        if (action == Action.CUT && arguments.get("way").equals("both")) {
            throw item.wrong("cut is for one direction, in or out; unplug is for both");
        }
        if (action == Action.IMPAIR && !arguments.containsKey("delay") && !arguments.containsKey("loss")) {
            throw item.wrong("impair needs delay, loss, or both");
        }
    }

    private void checkDisk(YamlNode item, Action action, int broker, int disk) {
        if (disk > cluster.directories().getOrDefault(broker, 0)) {
            throw item.wrong(action.key() + " needs the id of a broker to which cluster.directories gives that disk");
        }
        boolean small = cluster.diskMb().containsKey(broker);
        if (action.breaksDisk() && small) {
            throw item.wrong("a disk can be small or break, not both");
        }
        if (action == Action.CROWD_DISK && !small) {
            throw item.wrong("crowd-disk needs a broker to which cluster.disks gives small disks");
        }
    }

    /** True if the words can include controllers. For nodes with a name, only the run of the step can tell. */
    private boolean takesInControllers(String node) {
        NodeWords words = NodeWords.of(node, names);
        return switch (words.kind()) {
            case ID -> cluster.layout().controllers().contains(Integer.valueOf(words.argument()));
            case PLACE ->
                cluster.layout().places().get(node).stream()
                        .anyMatch(cluster.layout().controllers()::contains);
            case ACTIVE_CONTROLLER, OTHER_CONTROLLERS, ALL_CONTROLLERS, ALL_NODES -> true;
            default -> false;
        };
    }

    private static void checkNames(YamlNode item, Action action, Map<String, YamlNode> fields) {
        Set<String> allowed = new TreeSet<>(COMMON);
        allowed.addAll(action.allowed());
        fields.forEach((name, value) -> {
            if (!allowed.contains(name)) {
                throw value.wrong(action.key() + " does not take " + name + "; it takes " + String.join(", ", allowed));
            }
        });
    }

    private static String all() {
        List<String> keys = new ArrayList<>();
        for (Action action : Action.values()) {
            keys.add(action.key());
        }
        return String.join(", ", keys);
    }

    private List<String> nodes(YamlNode node) {
        return (node.isItems() ? node.items() : List.of(node))
                .stream().map(this::words).toList();
    }

    private String words(YamlNode node) {
        NodeWords words = NodeWords.of(node.text(), names);
        if (words == null) {
            throw node.wrong("\"" + node.text() + "\" does not name a node");
        }
        switch (words.kind()) {
            case LEADER, FOLLOWER, FOLLOWERS, REPLICAS -> {
                return node.text().replace(words.argument(), anyPartition(node, words.argument()));
            }
            case COORDINATOR -> {
                return NodeWords.COORDINATOR_OF + processor(node, words.argument());
            }
            case ID -> {
                if (!cluster.layout().nodes().contains(Integer.valueOf(words.argument()))) {
                    throw node.wrong("unknown node " + words.argument() + "; the cluster has "
                            + cluster.layout().nodes());
                }
            }
            case PLACE -> {
                Set<String> places = new TreeSet<>(cluster.layout().places().keySet());
                if (!places.contains(words.argument())) {
                    throw node.wrong("unknown " + words.argument()
                            + (places.isEmpty() ? "; cluster.racks defines racks" : "; the cluster has " + places));
                }
            }
            default -> {}
        }
        return node.text();
    }

    /** Returns the name of a partition of the drill or of the application. Steps only look at those of the application. */
    private String anyPartition(YamlNode node, String name) {
        boolean watched = !cluster.partitions().contains(cluster.prefix() + name)
                && application.filter(plan -> plan.watches(name)).isPresent();
        return watched ? name : DrillReader.partition(node, name, cluster);
    }

    /** Returns the name in the cluster of the processor that the file calls {@code name}. */
    private String processor(YamlNode node, String name) {
        if (workload.processors().stream().noneMatch(plan -> plan.name().equals(cluster.prefix() + name))) {
            throw node.wrong("the drill has no processor " + name);
        }
        return cluster.prefix() + name;
    }

    private String argument(String name, YamlNode value) {
        switch (name) {
            case "processor" -> {
                return processor(value, value.text());
            }
            case "app" -> {
                Set<String> programs = application.orElseThrow().programs().keySet();
                return oneOf(value, programs.toArray(String[]::new));
            }
            case "command" -> {
                if (value.exact().isBlank()) {
                    throw value.wrong("the command is empty");
                }
                return value.exact();
            }
            case "table" -> {
                String topic = cluster.prefix() + value.text();
                if (workload.tables().stream().noneMatch(table -> table.name().equals(topic))) {
                    throw value.wrong("the drill has no table " + value.text());
                }
                return topic;
            }
            case "partition" -> {
                return DrillReader.partition(value, value.text(), cluster);
            }
            case "to" -> {
                return DrillReader.replicas(value, cluster.layout()).stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(","));
            }
            case "set" -> {
                return settings(value);
            }
            case "topic" -> {
                return DrillReader.topic(value, cluster).name();
            }
            case "file" -> {
                if (value.text().startsWith("/")
                        || List.of(value.text().split("/")).contains("..")) {
                    throw value.wrong("give the file relative to the node's directory");
                }
                return value.text();
            }
            case "cause" -> {
                return value.text();
            }
            case "size" -> {
                return Long.toString(value.number(0, 100));
            }
            case "disk", "percent" -> {
                return Long.toString(value.number(1, 99));
            }
            case "partitions" -> {
                return Long.toString(value.number(1, 10_000));
            }
            case "producers" -> {
                return oneOf(value, "paused", "running");
            }
            case "kill-at" -> {
                return Long.toString(value.number(1, 6));
            }
            case "mb" -> {
                return Long.toString(value.number(1, 100_000));
            }
            case "within", "for", "may-lose" -> {
                return Long.toString(value.durationMs());
            }
            case "from" -> {
                return value.text().startsWith(Layout.RACK)
                        ? words(value)
                        : oneOf(value, "all", "controllers", "brokers", "other-brokers", "rack NAME");
            }
            case "way" -> {
                return oneOf(value, "in", "out", "both");
            }
            case "delay" -> {
                return Long.toString(bounded(value, value.durationMs(), 1, MOST_DELAY_MS, "1ms to 10s"));
            }
            case "loss" -> {
                // Losing every packet is the action cut.
                return Long.toString(value.number(1, 99));
            }
            case "by" -> {
                return Long.toString(
                        bounded(value, value.signedDurationMs(), -MOST_JUMP_MS, MOST_JUMP_MS, "-1000000s to 1000000s"));
            }
            case "type" -> {
                return oneOf(value, "preferred", "unclean");
            }
            case "until" -> {
                return oneOf(
                        value,
                        "full-isr",
                        "no-leader",
                        "new-leader",
                        "isr-size",
                        "acks",
                        "commits",
                        "moved",
                        "repaired",
                        "log-copying",
                        "logs-moved",
                        "disks-even",
                        "explained",
                        "uploaded",
                        "ballast-in-sync",
                        "handed-over");
            }
            default -> throw value.wrong("unknown argument " + name);
        }
    }

    /** Joins the settings with line breaks, because a value may be a list with commas. */
    private static String settings(YamlNode value) {
        if (value.texts().isEmpty()) {
            throw value.wrong("set needs a key and a value");
        }
        return value.texts().entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(Step.SETTINGS_DELIMITER));
    }

    static long bounded(YamlNode value, long found, long least, long most, String words) {
        if (found < least || found > most) {
            throw value.wrong("it must be from " + words);
        }
        return found;
    }

    private static String oneOf(YamlNode value, String... words) {
        if (!List.of(words).contains(value.text())) {
            throw value.wrong("it must be one of: " + String.join(", ", words));
        }
        return value.text();
    }
}
