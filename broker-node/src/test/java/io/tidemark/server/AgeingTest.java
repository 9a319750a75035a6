package io.tidemark.server;

import static io.tidemark.server.ProcessCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.tidemark.broker.health.lag.GroupLag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ages a cluster by counts and not by the clock. One broker gets 1,000,000 connections, 100,000 producers, groups and
 * transactional ids, 20,000 topics and 1,000 changes of leaders. When all have expired, no node may have kept an
 * object for each of them since the first tenth, and its memory must be about the same. The histograms of classes
 * and the native memory stay in {@code target/ageing}.
 */
@Tag("long")
class AgeingTest {
    private static final int TENTHS = 10;
    private static final int CONNECTIONS = 100_000;
    private static final int CLIENTS = 10_000;
    private static final int TOPICS = 2_000;
    private static final int TOPICS_AT_ONCE = 200;
    private static final int ELECTIONS = 100;
    private static final int CONTROLLER = 101;
    private static final List<Integer> NODES = List.of(1, 2, CONTROLLER);

    /** Nodes keep a fixed number of these, which the first tenth does not reach. */
    private static final List<String> BOUNDED =
            List.of(".AbortedTransaction", ".Stall", ".Culprit", ".RecordRing$Slot", ".PartitionLoop$Due");

    /** The first partition of each never moves, because a new leader would begin without what the old one has leaked. */
    private static final List<String> LASTING =
            List.of("orders", Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME);

    private static final String[] SETTINGS = {
        "set broker offsets.topic.num.partitions=2",
        "set broker transaction.state.log.num.partitions=2",
        "set broker offsets.retention.minutes=1",
        "set broker offsets.retention.check.interval.ms=2000",
        "set broker producer.id.expiration.ms=40000",
        "set broker producer.id.expiration.check.interval.ms=2000",
        "set broker transactional.id.expiration.ms=20000",
        "set broker transaction.remove.expired.transaction.cleanup.interval.ms=2000",
        "set broker transaction.abort.timed.out.transaction.cleanup.interval.ms=2000",
        "set broker request.history.ms=10000",
        "set broker log.retention.check.interval.ms=2000",
        "set broker group.initial.rebalance.delay.ms=0",
        "set broker group.min.session.timeout.ms=2000",
        "set broker group.consumer.session.timeout.ms=2000",
        "set broker group.consumer.min.session.timeout.ms=2000",
        "set broker group.consumer.heartbeat.interval.ms=1000",
        "set broker group.consumer.min.heartbeat.interval.ms=1000",
        "set controller undo.retention.ms=1000",
        "set controller balance.mode=advise"
    };

    @TempDir
    private Path data;

    private Admin admin;
    private PassingClients clients;

    /** Sizes are in KB. */
    private record Figures(long heap, long direct, long resident, long threads, long files) {}

    /** @param objects the number of live objects by class */
    private record Memory(Figures figures, Multiset<String> objects) {}

    @Test
    void nodesKeepNothingOfClientsAndTopicsThatAreGone() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.ofTwoBrokers(data, SETTINGS)) {
            cluster.succeeds("format");
            Map<String, String> environment = new HashMap<>(NodeClasses.environment());
            environment.put("TIDEMARK_JVM_OPTS", "-XX:NativeMemoryTracking=summary -XX:MarkSweepDeadRatio=0");
            assertThat(cluster.run(Path.of("../scripts/cluster.sh").toAbsolutePath(), "up", environment)
                            .status())
                    .isZero();
            try (Admin opened = cluster.admin()) {
                admin = opened;
                prepare();
                age(0);
                Map<Integer, Memory> young = afterExpiry("young");
                for (int tenth = 1; tenth < TENTHS; tenth++) {
                    age(tenth);
                }
                Map<Integer, Memory> old = afterExpiry("old");

                NODES.forEach(node -> compare(node, young.get(node), old.get(node)));
            }
        }
    }

    private static void compare(int node, Memory young, Memory old) {
        for (Multiset.Entry<String> more :
                Multisets.difference(old.objects, young.objects).entrySet()) {
            String type = more.getElement();
            boolean ours = type.startsWith("io.tidemark.") && BOUNDED.stream().noneMatch(type::endsWith);
            assertThat(more.getCount())
                    .as("further objects of %s in node %d", type, node)
                    .isLessThan((TENTHS - 1) * (ours ? ELECTIONS : TOPICS));
        }
        Figures before = young.figures;
        Figures after = old.figures;
        String both = "node " + node + " had " + before + ", and has " + after;
        // A broker's charts fill for a day, and a controller caches the open segment of its log.
        assertThat(after.heap - before.heap).as(both).isLessThan(node == CONTROLLER ? 16_000 : 8_000);
        assertThat(after.direct - before.direct).as(both).isLessThan(16_000);
        assertThat(after.resident - before.resident).as(both).isLessThan(100_000);
        assertThat(after.threads - before.threads).as(both).isLessThan(15);
        assertThat(after.files - before.files).as(both).isLessThan(60);
    }

    private void prepare() throws Exception {
        Map<Integer, List<Integer>> onFirst = Map.of(0, List.of(1, 2), 1, List.of(1, 2));
        admin.createTopics(List.of(new NewTopic("orders", onFirst)
                        .configs(Map.of("retention.ms", "20000", "segment.ms", "10000"))))
                .all()
                .get();
        admin.fenceProducers(List.of("first")).all().get();
        admin.listConsumerGroupOffsets("first").all().get();
        lead(1, 0);
        lead(1, 1);
        Node first = admin.describeCluster().nodes().get().stream()
                .filter(node -> node.id() == 1)
                .findFirst()
                .orElseThrow();
        clients = new PassingClients(first.port(), describe(List.of("orders")).get("orders"));
    }

    private Map<String, TopicDescription> describe(List<String> topics) throws Exception {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(() -> admin.describeTopics(topics).allTopicNames().get(), all -> true);
    }

    /** The clients that need a coordinator come first, while no leader moves. */
    private void age(int tenth) throws Exception {
        // The default heap has room for the groups of two tenths.
        await().atMost(PATIENCE.multipliedBy(3))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> admin.listGroups().all().get().size() <= CLIENTS);
        int first = tenth * CLIENTS;
        PassingClients.together(List.of(
                () -> clients.visit(first, CLIENTS, clients::produce),
                () -> clients.visit(first, CLIENTS, clients::transact),
                () -> clients.visit(first, CLIENTS, clients::join)));
        List<String> topics = IntStream.range(tenth * TOPICS, (tenth + 1) * TOPICS)
                .mapToObj(number -> "passing-" + number)
                .toList();
        PassingClients.together(List.of(
                () -> clients.visit(tenth * CONNECTIONS, CONNECTIONS, clients::connect),
                () -> {
                    for (List<String> some : Lists.partition(topics, TOPICS_AT_ONCE)) {
                        passTopics(some);
                    }
                },
                () -> {
                    for (int election = 0; election < ELECTIONS; election++) {
                        lead(2 - election % 2, 1);
                    }
                }));
    }

    private void passTopics(List<String> names) throws Exception {
        admin.createTopics(names.stream()
                        .map(name -> new NewTopic(name, Map.of(0, List.of(1, 2))))
                        .toList())
                .all()
                .get();
        Map<String, TopicDescription> topics = describe(names);
        clients.visit(0, names.size(), (client, number) -> PassingClients.fill(client, topics.get(names.get(number))));
        admin.deleteTopics(names).all().get();
    }

    /** Makes a broker the leader of this partition of each lasting topic. */
    private void lead(int broker, int partition) throws Exception {
        Set<TopicPartition> partitions = LASTING.stream()
                .map(topic -> new TopicPartition(topic, partition))
                .collect(Collectors.toSet());
        Optional<NewPartitionReassignment> order =
                Optional.of(new NewPartitionReassignment(List.of(broker, 3 - broker)));
        admin.alterPartitionReassignments(Maps.toMap(partitions, any -> order))
                .all()
                .get();
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    admin.electLeaders(ElectionType.PREFERRED, partitions)
                            .partitions()
                            .get();
                    return admin.describeTopics(LASTING).allTopicNames().get().values().stream()
                            .map(topic -> topic.partitions().get(partition).leader())
                            .allMatch(leader -> leader != null && leader.id() == broker);
                });
    }

    private Map<Integer, Memory> afterExpiry(String name) throws Exception {
        List<TopicPartition> orders = List.of(new TopicPartition("orders", 0), new TopicPartition("orders", 1));
        await().atMost(PATIENCE.multipliedBy(3))
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> {
                    assertThat(admin.listGroups().all().get().size())
                            .as("groups")
                            .isZero();
                    assertThat(admin.listTransactions().all().get().size())
                            .as("transactional ids")
                            .isZero();
                    for (int broker = 1; broker <= 2; broker++) {
                        assertThat(admin.describeProducers(orders, new DescribeProducersOptions().brokerId(broker))
                                        .all()
                                        .get()
                                        .values())
                                .allSatisfy(state -> assertThat(
                                                state.activeProducers().size())
                                        .as("producers")
                                        .isZero());
                        assertThat(data.resolve("cluster/broker-" + broker)
                                        .toFile()
                                        .list())
                                .noneMatch(folder -> folder.startsWith("passing-"));
                    }
                });
        forgetWeakReferences(name);
        // The lag of a group is remembered for two further samples.
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(5))
                .until(() -> !examine(1).contains(GroupLag.class.getName() + "\n"));
        Map<Integer, Memory> all = new TreeMap<>();
        for (int node : NODES) {
            all.put(node, measure(node, name));
        }
        System.out.println(name + ": " + Maps.transformValues(all, Memory::figures));
        return all;
    }

    /**
     * Kafka's coordinator keeps weak references to the state of former groups, and drops the empty ones only when thousands of
     * further groups have come. So the test collects the garbage, and lets so many groups pass.
     */
    private void forgetWeakReferences(String name) throws Exception {
        examine(1);
        List<String> groups = IntStream.range(0, CLIENTS)
                .mapToObj(number -> name + "-" + number)
                .toList();
        clients.visit(0, groups.size(), (client, number) -> clients.commit(client, groups.get(number)));
        for (List<String> some : Lists.partition(groups, 500)) {
            admin.deleteConsumerGroups(some).all().get();
        }
    }

    private String pid(int node) throws IOException {
        return Files.readString(data.resolve("cluster/run/node-" + node + ".pid"))
                .strip();
    }

    /** Returns a node's histogram of classes, which begins with a full collection, and its native memory. */
    private String examine(int node) throws Exception {
        Path commands = Files.writeString(data.resolve("jcmd"), "GC.class_histogram\nVM.native_memory summary\n");
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        return ProcessCluster.run(List.of(jcmd, pid(node), "-f", commands.toString()), Map.of(), data, 120)
                .output();
    }

    private Memory measure(int node, String name) throws Exception {
        String told = examine(node);
        Files.writeString(
                Files.createDirectories(Path.of("target", "ageing")).resolve(node + "-" + name + ".txt"), told);
        Path process = Path.of("/proc", pid(node));
        String status = Files.readString(process.resolve("status"));
        Multiset<String> objects = HashMultiset.create();
        Pattern.compile("(?m)^ *\\d+: +(\\d+) +\\d+ +(\\S+)")
                .matcher(told)
                .results()
                .forEach(row -> objects.add(row.group(2), Integer.parseInt(row.group(1))));
        Figures figures = new Figures(
                number(told, "(?m)^Total +\\d+ +(\\d+)") / 1024,
                number(told, " Other \\(reserved=\\d+KB, committed=(\\d+)KB"),
                number(status, "VmRSS:\\s*(\\d+)"),
                number(status, "Threads:\\s*(\\d+)"),
                process.resolve("fd").toFile().list().length);
        return new Memory(figures, objects);
    }

    private static long number(String text, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(text);
        assertThat(found.find()).as(pattern).isTrue();
        return Long.parseLong(found.group(1));
    }
}
