package io.tidemark.drill.plan;

import com.google.common.collect.Maps;
import io.tidemark.common.yaml.YamlNode;
import io.tidemark.drill.plan.ClusterPlan.TopicPlan;
import io.tidemark.drill.plan.WorkloadPlan.ConsumerPlan;
import io.tidemark.drill.plan.WorkloadPlan.ProcessorPlan;
import io.tidemark.drill.plan.WorkloadPlan.ProducerPlan;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;

/** Reads a drill from YAML; docs/reference/drill-files.md describes the format. Throws FileMistake with the line of the mistake. */
public final class DrillReader {
    private static final int MOST_NODES = 9;
    private static final long MOST_DISTANCE_MS = 1_000;
    private static final String PROBE = """
            cluster: {topics: [{name: probe}]}
            workload: {producers: [{name: probe, acks: all, rate: 50}]}
            """;

    private DrillReader() {}

    /**
     * Reads a drill that starts a cluster of its own.
     *
     * @param file path of the file, for messages and to find the drill that it is like
     */
    public static Drill read(String file, String text) {
        return read(file, text, null, "");
    }

    /**
     * @param running the nodes of a running cluster, which replace those of the file; null if the drill starts a cluster
     * @param prefix for the names of the drill's topics
     */
    public static Drill read(String file, String text, Layout running, String prefix) {
        return read(file, text, running, prefix, new ApplicationOptions());
    }

    /** @param prefix is left out in a cluster of the drill's own, unless an application may use the same names there */
    public static Drill read(String file, String text, Layout running, String prefix, ApplicationOptions options) {
        YamlNode root = Variant.complete(file, YamlNode.parse(file, text));
        if (root.fields().containsKey("soak")) {
            return soak(root);
        }
        Map<String, YamlNode> fields = root.fields(Set.of(
                "name",
                Variant.LIKE,
                "promise",
                "cluster",
                "source",
                "tier",
                "soak",
                "application",
                "workload",
                "keeps",
                "steps",
                "length",
                "expect",
                "expect-on-kafka"));
        boolean hasApplication = options.areGiven() || fields.containsKey("application");
        if (hasApplication) {
            addProbe(file, fields);
        }
        ClusterPlan cluster =
                cluster(required(root, fields, "cluster"), running, running != null || hasApplication ? prefix : "");
        Optional<ApplicationPlan> application = options.read(fields.get("application"), cluster, running != null);
        Optional<SourcePlan> source = Optional.ofNullable(fields.get("source")).map(SourcePlan::read);
        boolean awaitsOffsets = source.filter(SourcePlan::appliesOffsetsLate).isPresent();
        WorkloadPlan workload = workload(required(root, fields, "workload"), cluster, awaitsOffsets);
        Drill drill = new Drill(
                name(required(root, fields, "name")),
                required(root, fields, "promise").text(),
                cluster,
                source,
                Optional.ofNullable(fields.get("tier")).map(TierPlan::read),
                Optional.empty(),
                application,
                workload,
                fields.containsKey("keeps") ? keeps(fields.get("keeps")) : Keeps.EVERYTHING,
                new StepReader(cluster, workload, application).read(required(root, fields, "steps")),
                required(root, fields, "length").durationMs(),
                expectations(fields.get("expect"), cluster, workload),
                expectations(fields.get("expect-on-kafka"), cluster, workload));
        if (drill.slowDisks().stream().anyMatch(cluster.diskMb()::containsKey)) {
            throw required(root, fields, "cluster").wrong("a disk can be small or slowed, not both");
        }
        if (drill.slowDisks().stream().anyMatch(cluster.directories()::containsKey)) {
            throw required(root, fields, "cluster").wrong("slow-disk is for brokers with one directory");
        }
        for (Measure measure : drill.bounds().ofAll().keySet()) {
            if (measure == Measure.DISTANCE_PERCENT && cluster.distanceMs() == 0) {
                throw fields.get("expect").wrong(measure.key() + " is measured only with cluster.distance");
            }
            if (measure.isOfAllowedLoss() && !drill.allowsLoss()) {
                throw fields.get("expect").wrong(measure.key() + " is measured only if a cut-power has may-lose");
            }
        }
        YamlNode fileSystem = fields.get("cluster").fields().get("file-system");
        if (fileSystem != null && !drill.cutsPower()) {
            throw fileSystem.wrong("file-system is for drills with a step cut-power");
        }
        Standalone.problem(drill)
                .or(() -> SourcePlan.problem(drill))
                .or(() -> TierPlan.problem(drill))
                .or(() -> ApplicationPlan.problem(drill))
                .ifPresent(problem -> {
                    throw fields.get("steps").wrong(problem);
                });
        return drill;
    }

    /** A drill of an application needs no load of its own. It gets a small one, by which the cluster is judged. */
    private static void addProbe(String file, Map<String, YamlNode> fields) {
        Map<String, YamlNode> probe = YamlNode.parse(file, PROBE).fields();
        YamlNode cluster = fields.getOrDefault("cluster", probe.get("cluster"));
        Map<String, YamlNode> all = probe.get("cluster").fields();
        all.putAll(cluster.fields());
        fields.put("cluster", cluster.withFields(all));
        fields.putIfAbsent("workload", probe.get("workload"));
    }

    private static Drill soak(YamlNode root) {
        Map<String, YamlNode> fields = root.fields(Set.of("name", "promise", "soak", "cluster", "length"));
        Map<String, YamlNode> cluster =
                required(root, fields, "cluster").fields(Set.of("brokers", "controllers", "racks", "settings"));
        Layout layout = layout(cluster);
        YamlNode length = required(root, fields, "length");
        if (!SoakPlan.allows(length.durationMs())) {
            throw length.wrong("a soak takes at least 300s");
        }
        Expectations none = new Expectations(Map.of(), Map.of());
        return new Drill(
                name(required(root, fields, "name")),
                required(root, fields, "promise").text(),
                new ClusterPlan(
                        layout,
                        0,
                        "",
                        settings(cluster),
                        Map.of(),
                        Maps.toMap(layout.brokers(), broker -> 2),
                        FileSystemType.EXT4,
                        List.of()),
                Optional.empty(),
                Optional.empty(),
                Optional.of(SoakPlan.read(fields.get("soak"), layout)),
                Optional.empty(),
                new WorkloadPlan(List.of(), List.of(), List.of(), List.of(), List.of()),
                Keeps.EVERYTHING,
                List.of(),
                length.durationMs(),
                none,
                none);
    }

    static YamlNode required(YamlNode parent, Map<String, YamlNode> fields, String name) {
        YamlNode node = fields.get(name);
        if (node == null) {
            throw parent.wrong(name + " is missing");
        }
        return node;
    }

    static String name(YamlNode node) {
        String name = node.text();
        if (!name.matches("[a-z0-9][a-z0-9-]{0,60}")) {
            throw node.wrong("a name may have only small letters, digits and hyphens");
        }
        return name;
    }

    private static Layout layout(Map<String, YamlNode> fields) {
        List<Integer> brokers = ids(fields.get("brokers"), 1);
        List<Integer> controllers = ids(fields.get("controllers"), ClusterPlan.FIRST_CONTROLLER);
        Map<String, Set<Integer>> racks = new HashMap<>();
        Set<Integer> placed = new HashSet<>();
        if (fields.containsKey("racks")) {
            fields.get("racks").fields().forEach((name, nodes) -> {
                if (!name.matches("[A-Za-z0-9._-]+")) {
                    throw nodes.wrong("a rack's name may have only letters, digits, dots, underscores and hyphens");
                }
                for (int id : nodes.ids()) {
                    if (!brokers.contains(id) && !controllers.contains(id)) {
                        throw nodes.wrong("unknown node " + id);
                    }
                    if (!placed.add(id)) {
                        throw nodes.wrong("node " + id + " is in a rack already");
                    }
                }
                racks.put(Layout.RACK + name, Set.copyOf(nodes.ids()));
            });
        }
        return new Layout(brokers, controllers, racks);
    }

    /** Returns consecutive ids: three, unless the file gives their number. */
    private static List<Integer> ids(YamlNode count, int first) {
        return IntStream.range(first, first + (count == null ? 3 : (int) count.number(1, MOST_NODES)))
                .boxed()
                .toList();
    }

    private static ClusterPlan cluster(YamlNode node, Layout running, String prefix) {
        Map<String, YamlNode> fields = node.fields(Set.of(
                "brokers",
                "controllers",
                "racks",
                "distance",
                "settings",
                "disks",
                "directories",
                "standalone",
                "file-system",
                "topics"));
        Layout layout = running != null ? running : Standalone.isAskedFor(node) ? Standalone.LAYOUT : layout(fields);
        Map<String, Map<String, String>> settings = settings(fields);
        Map<Integer, Integer> disks = byBroker(fields.get("disks"), layout, 16, 4096);
        Map<Integer, Integer> directories = byBroker(fields.get("directories"), layout, 2, 9);
        List<TopicPlan> topics = new ArrayList<>();
        for (YamlNode topic : required(node, fields, "topics").items()) {
            topics.add(topic(topic, layout, prefix, false));
        }
        unique(node, topics.stream().map(TopicPlan::name).toList());
        if (topics.isEmpty()) {
            throw fields.get("topics").wrong("a drill needs a topic");
        }
        FileSystemType fileSystem = fields.containsKey("file-system")
                ? FileSystemType.read(fields.get("file-system"))
                : FileSystemType.EXT4;
        return new ClusterPlan(layout, distanceMs(fields), prefix, settings, disks, directories, fileSystem, topics);
    }

    private static long distanceMs(Map<String, YamlNode> cluster) {
        YamlNode distance = cluster.get("distance");
        if (distance == null) {
            return 0;
        } else if (!cluster.containsKey("racks")) {
            throw distance.wrong("distance lies between racks, and needs cluster.racks");
        }
        return StepReader.bounded(distance, distance.durationMs(), 2, MOST_DISTANCE_MS, "2ms to 1s");
    }

    private static Map<String, Map<String, String>> settings(Map<String, YamlNode> cluster) {
        Map<String, Map<String, String>> settings = new HashMap<>();
        if (cluster.containsKey("settings")) {
            cluster.get("settings")
                    .fields(Set.of("all", "broker", "controller"))
                    .forEach((role, values) -> settings.put(role, values.texts()));
        }
        return settings;
    }

    private static Map<Integer, Integer> byBroker(YamlNode node, Layout layout, int least, int most) {
        Map<Integer, Integer> numbers = new HashMap<>();
        if (node != null) {
            node.fields().forEach((id, number) -> {
                if (!id.matches("[1-9]") || !layout.brokers().contains(Integer.valueOf(id))) {
                    throw number.wrong("unknown broker " + id);
                }
                numbers.put(Integer.valueOf(id), (int) number.number(least, most));
            });
        }
        return numbers;
    }

    /** @param ofApplication true if the topic may have any name that Kafka allows */
    static TopicPlan topic(YamlNode node, Layout layout, String prefix, boolean ofApplication) {
        int brokers = layout.brokers().size();
        Map<String, YamlNode> fields = node.fields(Set.of("name", "partitions", "replicas", "assignment", "configs"));
        YamlNode name = required(node, fields, "name");
        if (ofApplication && !Topic.isValid(name.text())) {
            throw name.wrong("a topic's name may have only letters, digits, dots, underscores and hyphens");
        } else if (!ofApplication && !name.text().matches("[a-z0-9][a-z0-9-]{0,60}")) {
            throw name.wrong("a topic's name may have only small letters, digits and hyphens");
        }
        List<List<Integer>> assignment = new ArrayList<>();
        if (fields.containsKey("assignment")) {
            if (fields.containsKey("partitions") || fields.containsKey("replicas")) {
                throw node.wrong("give either an assignment, or partitions and replicas");
            }
            fields.get("assignment").items().forEach(item -> assignment.add(replicas(item, layout)));
            if (assignment.isEmpty()) {
                throw node.wrong("a topic needs at least one partition");
            }
        } else {
            int partitions = fields.containsKey("partitions")
                    ? (int) fields.get("partitions").number(1, 100)
                    : 1;
            int replicas = fields.containsKey("replicas")
                    ? (int) fields.get("replicas").number(1, brokers)
                    : Math.min(3, brokers);
            assignment.addAll(layout.assignment(0, partitions, replicas));
        }
        Map<String, String> configs =
                fields.containsKey("configs") ? fields.get("configs").texts() : Map.of();
        return new TopicPlan(prefix + name.text(), assignment, configs);
    }

    static List<Integer> replicas(YamlNode node, Layout layout) {
        List<Integer> ids = node.ids();
        if (ids.isEmpty() || new HashSet<>(ids).size() < ids.size()) {
            throw node.wrong("a partition needs at least one replica, and no broker twice");
        }
        ids.forEach(id -> {
            if (!layout.brokers().contains(id)) {
                throw node.wrong("unknown broker " + id);
            }
        });
        return ids;
    }

    private static WorkloadPlan workload(YamlNode node, ClusterPlan cluster, boolean awaitsOffsets) {
        Map<String, YamlNode> fields = node.fields(Set.of("producers", "consumers", "processors", "tables", "queues"));
        List<ProducerPlan> producers = new ArrayList<>();
        for (YamlNode item : required(node, fields, "producers").items()) {
            producers.add(producer(item));
        }
        if (producers.stream().noneMatch(ProducerPlan::promises)) {
            throw node.wrong("a drill needs a producer with acks: all, because nothing else is guaranteed to survive");
        }
        List<ConsumerPlan> consumers = fields.containsKey("consumers")
                ? fields.get("consumers").items().stream()
                        .map(item -> consumer(item, cluster))
                        .toList()
                : List.of();
        unique(node, producers.stream().map(ProducerPlan::name).toList());
        unique(node, consumers.stream().map(ConsumerPlan::name).toList());
        List<ProcessorPlan> processors = fields.containsKey("processors")
                ? processors(fields.get("processors"), cluster, awaitsOffsets)
                : List.of();
        List<String> worked = consumers.stream()
                .flatMap(consumer -> consumer.queue().stream())
                .toList();
        unique(node, worked);
        if (processors.stream()
                .flatMap(processor -> processor.to().stream())
                .anyMatch(topic -> worked.contains(topic.name()))) {
            throw node.wrong("a queue cannot read a topic to which a processor writes");
        }
        List<TopicPlan> tables = fields.containsKey("tables")
                ? fields.get("tables").items().stream()
                        .map(item -> table(item, cluster))
                        .toList()
                : List.of();
        List<TopicPlan> queues = fields.containsKey("queues")
                ? fields.get("queues").items().stream()
                        .map(item -> queue(item, cluster))
                        .toList()
                : List.of();
        unique(
                node,
                Stream.of(cluster.topics(), tables, queues)
                        .flatMap(List::stream)
                        .map(TopicPlan::name)
                        .toList());
        return new WorkloadPlan(producers, consumers, processors, tables, queues);
    }

    private static ConsumerPlan consumer(YamlNode node, ClusterPlan cluster) {
        Map<String, YamlNode> fields =
                node.fields(Set.of("name", "members", "new-protocol", "checks-commits", "queue"));
        if (fields.containsKey("queue")) {
            node.fields(Set.of("name", "queue"));
        }
        int members =
                fields.containsKey("members") ? (int) fields.get("members").number(0, 10) : 0;
        boolean checksCommits = fields.containsKey("checks-commits")
                && fields.get("checks-commits").flag();
        if (checksCommits && members == 0) {
            throw node.wrong("checks-commits is for a group, which needs members");
        }
        return new ConsumerPlan(
                name(required(node, fields, "name")),
                members,
                fields.containsKey("new-protocol") && fields.get("new-protocol").flag(),
                checksCommits || fields.containsKey("queue"),
                Optional.ofNullable(fields.get("queue"))
                        .map(queue -> topic(queue, cluster).name()));
    }

    private static TopicPlan queue(YamlNode node, ClusterPlan cluster) {
        TopicPlan topic = topic(node, cluster.layout(), cluster.prefix(), false);
        if (topic.assignment().size() > 1) {
            throw node.wrong("a queue has one partition");
        }
        return topic;
    }

    private static TopicPlan table(YamlNode node, ClusterPlan cluster) {
        TopicPlan topic = topic(node, cluster.layout(), cluster.prefix(), false);
        if (topic.assignment().size() > 1 || topic.configs().containsKey("cleanup.policy")) {
            throw node.wrong("a table has one partition, and its cleanup.policy is always compact");
        }
        Map<String, String> configs = new HashMap<>(topic.configs());
        configs.put("cleanup.policy", "compact");
        return new TopicPlan(topic.name(), topic.assignment(), configs);
    }

    private static List<ProcessorPlan> processors(YamlNode node, ClusterPlan cluster, boolean awaitsOffsets) {
        List<ProcessorPlan> processors = node.items().stream()
                .map(item -> processor(item, cluster, awaitsOffsets))
                .toList();
        unique(node, processors.stream().map(ProcessorPlan::name).toList());
        for (ProcessorPlan reader : processors) {
            if (processors.stream().anyMatch(writer -> writer.to().contains(reader.from()))) {
                throw node.wrong("a processor cannot read a topic to which a processor writes");
            }
        }
        return processors;
    }

    private static ProcessorPlan processor(YamlNode node, ClusterPlan cluster, boolean awaitsOffsets) {
        Map<String, YamlNode> fields = node.fields(Set.of("name", "from", "to", "abort-every"));
        List<TopicPlan> to = required(node, fields, "to").items().stream()
                .map(item -> topic(item, cluster))
                .toList();
        if (to.isEmpty()) {
            throw node.wrong("a processor needs a topic to write to");
        }
        unique(node, to.stream().map(TopicPlan::name).toList());
        return new ProcessorPlan(
                cluster.prefix() + name(required(node, fields, "name")),
                topic(required(node, fields, "from"), cluster),
                to,
                fields.containsKey("abort-every")
                        ? (int) fields.get("abort-every").number(2, 1_000_000)
                        : 0,
                awaitsOffsets);
    }

    /** Returns the topic that the file names at this node. */
    static TopicPlan topic(YamlNode node, ClusterPlan cluster) {
        return cluster.topics().stream()
                .filter(topic -> topic.name().equals(cluster.prefix() + node.text()))
                .findFirst()
                .orElseThrow(() -> node.wrong("the drill has no topic " + node.text()));
    }

    private static void unique(YamlNode node, List<String> names) {
        if (new HashSet<>(names).size() < names.size()) {
            throw node.wrong("the same name twice: " + String.join(", ", names));
        }
    }

    private static ProducerPlan producer(YamlNode node) {
        Map<String, YamlNode> fields =
                node.fields(Set.of("name", "acks", "idempotent", "rate", "count", "default-timeouts"));
        YamlNode acks = required(node, fields, "acks");
        if (!acks.text().equals("all") && !acks.text().equals("1")) {
            throw acks.wrong("acks must be all or 1");
        }
        boolean idempotent = fields.containsKey("idempotent")
                ? fields.get("idempotent").flag()
                : acks.text().equals("all");
        if (idempotent && !acks.text().equals("all")) {
            throw acks.wrong("an idempotent producer needs acks: all");
        }
        return new ProducerPlan(
                name(required(node, fields, "name")),
                acks.text(),
                idempotent,
                fields.containsKey("rate") ? (int) fields.get("rate").number(1, 10_000) : 200,
                fields.containsKey("count") ? fields.get("count").number(1, 100_000_000) : Long.MAX_VALUE,
                fields.containsKey("default-timeouts")
                        && fields.get("default-timeouts").flag());
    }

    private static Keeps keeps(YamlNode node) {
        Map<String, YamlNode> fields = node.fields(Set.of("controllers", "replicas", "data"));
        return new Keeps(
                kept(fields.get("controllers"), "majority"),
                kept(fields.get("replicas"), "one"),
                kept(fields.get("data"), "one"));
    }

    private static boolean kept(YamlNode node, String yes) {
        if (node == null || node.text().equals(yes)) {
            return true;
        }
        if (!node.text().equals("none")) {
            throw node.wrong("expected " + yes + " or none");
        }
        return false;
    }

    private static Expectations expectations(YamlNode node, ClusterPlan cluster, WorkloadPlan workload) {
        Map<Measure, Bound> ofAll = new EnumMap<>(Measure.class);
        Map<String, Map<Measure, Bound>> byPartition = new HashMap<>();
        if (node != null) {
            node.fields().forEach((key, value) -> {
                if (key.matches(".*-[0-9]+")) {
                    byPartition.put(partition(value, key, cluster), boundsOfPartition(value));
                } else if (measure(key, value).isOfDisks()
                        && cluster.directories().isEmpty()) {
                    throw value.wrong(key + " is measured only with cluster.directories");
                } else if (workload.lacksFor(measure(key, value)) != null) {
                    throw value.wrong(key + " is measured only with a " + workload.lacksFor(measure(key, value))
                            + " in the workload");
                } else {
                    ofAll.put(measure(key, value), bound(value));
                }
            });
        }
        return new Expectations(ofAll, byPartition);
    }

    /** Returns the name in the cluster of the partition that the file calls {@code name}. */
    static String partition(YamlNode node, String name, ClusterPlan cluster) {
        if (!cluster.partitions().contains(cluster.prefix() + name)) {
            throw node.wrong("the drill has no partition " + name);
        }
        return cluster.prefix() + name;
    }

    private static Map<Measure, Bound> boundsOfPartition(YamlNode node) {
        Map<Measure, Bound> bounds = new EnumMap<>(Measure.class);
        node.fields().forEach((key, value) -> {
            Measure measure = measure(key, value);
            if (!measure.isByPartition()) {
                throw value.wrong(key + " is measured for the whole drill, not for a partition");
            }
            bounds.put(measure, bound(value));
        });
        return bounds;
    }

    private static Measure measure(String key, YamlNode value) {
        return Measure.of(key).orElseThrow(() -> value.wrong("unknown measure " + key));
    }

    private static Bound bound(YamlNode node) {
        if (node.isFields()) {
            Map<String, YamlNode> fields = node.fields(Set.of("least", "most", "advisory"));
            if (!fields.containsKey("least") && !fields.containsKey("most")) {
                throw node.wrong("an expectation needs least, most, or both");
            }
            long least = fields.containsKey("least") ? fields.get("least").number(0, Long.MAX_VALUE) : 0;
            long most = fields.containsKey("most") ? fields.get("most").number(0, Long.MAX_VALUE) : Long.MAX_VALUE;
            if (least > most) {
                throw node.wrong("no number is at least " + least + " and at most " + most);
            }
            return new Bound(
                    least,
                    most,
                    fields.containsKey("advisory") && fields.get("advisory").flag());
        }
        return node.text().equals("any") ? Bound.ANY : Bound.exactly(node.number(0, Long.MAX_VALUE));
    }
}
