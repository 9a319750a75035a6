package io.tidemark.broker.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The same script of work with every client of {@link InstalledClients}. The system property
 * {@code tidemark.clients.table} names a file for the tables of client and feature; {@code scripts/dev/clients.sh}
 * makes {@code docs/internals/clients.md} so.
 */
@Tag("long")
class RealClientsTest {
    private static final int RECORDS = 10_000;
    private static final int STEADY = 1_500;

    /** Rows of the table by what they show, in the order of work. */
    private static final Map<String, String> FEATURES = new LinkedHashMap<>();

    static {
        FEATURES.put("create", "create a topic");
        FEATURES.put("produce all", "5,000 keyed records, acks all");
        FEATURES.put("produce 1", "5,000 keyed records, acks 1");
        FEATURES.put("assign", "read by assignment, in order");
        FEATURES.put("group", "read by group and commit");
        FEATURES.put("resume", "commits stand");
        FEATURES.put("rebalance", "rebalance of 3 members, then 2");
        FEATURES.put("steady", "leader and coordinator killed under writer and group");
        FEATURES.put("latest", "read a topic while it is compacted");
        FEATURES.put("purged", "the same, while its tombstones go");
        FEATURES.put("times", "list offsets by time");
        FEATURES.put("describe", "describe topic and settings");
        FEATURES.put("groups", "list and describe groups");
        FEATURES.put("delete", "delete topic and group");
    }

    private static final ClientTable WORK = new ClientTable();
    private static final ClientTable TRANSACTIONS = new ClientTable();
    private static final String PAGE = """
            # Clients

            Made by `scripts/dev/clients.sh`: the same script of work with every client, against three controllers
            and three brokers. The programs are in `broker-node/src/test/clients`; `RealClientsTest` runs them.

            %s
            ## Transactions

            Java 4 raises its producer epoch with every transaction (KIP-890). The other clients keep one epoch, and
            add each partition to the transaction themselves.

            %s
            `scripts/dev/librdkafka-tests.sh` runs librdkafka's own tests of transactions. The tests of kafkajs are
            not run: its npm package does not contain them.
            """;

    @TempDir
    private static Path root;

    private static BrokerCluster cluster;

    @BeforeAll
    static void start() {
        cluster = new BrokerCluster(root, 3, 3, Map.of("log.cleaner.backoff.ms", "200"));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        String table = System.getProperty("tidemark.clients.table", "");
        if (!table.isEmpty()) {
            Files.writeString(Path.of(table), PAGE.formatted(WORK, TRANSACTIONS));
        }
    }

    static Stream<String> clients() {
        return Stream.of("java-classic", "java-consumer", "kcat", "kafka-python", "kafkajs", "sarama");
    }

    @ParameterizedTest
    @MethodSource("clients")
    void doesItsWork(String which) throws Exception {
        RealClient client = InstalledClients.require(which);
        String topic = "work-" + which;
        String group = "group-" + which;
        for (Map.Entry<String, String> feature : FEATURES.entrySet()) {
            WORK.put(client, feature.getValue(), run(client, feature.getKey(), topic, group));
        }
        assertThat(WORK.failures(client)).isEmpty();
        assertThat(cluster.fatal()).isEmpty();
    }

    static Stream<String> transactionalClients() {
        return Stream.of(
                        "java-4",
                        "java-3",
                        "kcat",
                        "confluent-kafka",
                        "kafka-python",
                        "newer-python",
                        "kafkajs",
                        "sarama")
                .filter(InstalledClients::isWanted);
    }

    /** T4.1, T4.3, TX27. */
    @ParameterizedTest
    @MethodSource("transactionalClients")
    void writesAndReadsTransactions(String which) throws Exception {
        RealClient client = InstalledClients.require(which);
        try (TransactionSteps steps = new TransactionSteps(cluster.bootstrap(), client, "transactions-" + which)) {
            TRANSACTIONS.put(client, "commit, abort, commit", steps.transact());
            TRANSACTIONS.put(client, "offsets in a committed and in an aborted transaction", steps.offsets());
            TRANSACTIONS.put(
                    client, "`read_committed` past aborted records and markers that end nothing", steps.committed());
        }
        String purged = "markers-" + which;
        try (PurgedTopic topic = new PurgedTopic(cluster, purged)) {
            TRANSACTIONS.put(
                    client,
                    "`read_committed` while markers go",
                    step(client, "committed", purged, "" + PurgedTopic.VALUES));
        }
        assertThat(TRANSACTIONS.failures(client)).isEmpty();
        assertThat(cluster.fatal()).isEmpty();
    }

    private static Outcome run(RealClient client, String feature, String topic, String group) throws Exception {
        String half = String.valueOf(RECORDS / 2);
        String all = String.valueOf(RECORDS);
        return switch (feature) {
            case "create" -> orElse(step(client, "create", topic), "create", topic);
            case "produce all" -> step(client, "produce", topic, "0", half, "all");
            case "produce 1" -> step(client, "produce", topic, half, half, "1");
            case "assign" -> step(client, "assign", topic, all);
            case "group", "resume" -> step(client, feature, topic, group, all);
            case "rebalance" -> step(client, "rebalance", topic, group + "-members");
            case "steady" -> underFailures(client, topic + "-steady", group + "-steady");
            case "latest" -> whileCompacted(client, topic + "-compacted", 86_400_000);
            case "purged" -> whileCompacted(client, topic + "-purged", 0);
            case "times", "describe" -> step(client, feature, topic);
            case "groups" -> step(client, "groups", group);
            case "delete" -> orElse(step(client, "delete", topic, group), "delete", topic, group);
            default -> throw new IllegalArgumentException(feature);
        };
    }

    /** Reads from the start, from the middle of a gathered batch, and from the last record. */
    private static Outcome whileCompacted(RealClient client, String topic, long retentionMs) throws Exception {
        try (CompactedTopic compacted = new CompactedTopic(cluster, topic, retentionMs)) {
            return IntStream.of(0, 1_700, CompactedTopic.LAST)
                    .mapToObj(from -> step(
                            client,
                            "latest",
                            topic,
                            "" + from,
                            "" + CompactedTopic.LAST,
                            "" + CompactedTopic.sum(from)))
                    .filter(outcome -> !outcome.equals(Outcome.WORKS))
                    .findFirst()
                    .orElse(Outcome.WORKS);
        }
    }

    private static Outcome step(RealClient client, String step, String... arguments) {
        return client.run(step, cluster.bootstrap(), List.of(arguments), sent -> {});
    }

    /** What a client lacks and the next steps need, Kafka's own does. */
    private static Outcome orElse(Outcome outcome, String step, String... arguments) {
        if (outcome.kind() == Outcome.Kind.LACKS) {
            assertThat(step(new JavaClient("classic"), step, arguments)).isEqualTo(Outcome.WORKS);
        }
        return outcome;
    }

    /** While the client writes and reads, first the leader of partition 0 is killed and comes back, then the coordinator. */
    private static Outcome underFailures(RealClient client, String topic, String group) throws Exception {
        assertThat(step(new JavaClient("classic"), "create", topic)).isEqualTo(Outcome.WORKS);
        cluster.awaitIsr(topic, 0, 3);
        CompletableFuture<Void> leaderDue = new CompletableFuture<>();
        CompletableFuture<Void> coordinatorDue = new CompletableFuture<>();
        List<String> killed = new ArrayList<>();
        CompletableFuture<Void> faults = leaderDue
                .thenRunAsync(() -> {
                    int leader = cluster.partition(topic, 0).leader();
                    restart(leader, topic);
                    killed.add("leader " + leader);
                })
                .thenCombineAsync(coordinatorDue, (one, two) -> {
                    int coordinator = coordinator(group);
                    restart(coordinator, topic);
                    killed.add("coordinator " + coordinator);
                    return null;
                });
        Outcome outcome =
                client.run("steady", cluster.bootstrap(), List.of(topic, group, String.valueOf(STEADY)), sent -> {
                    if (sent >= 300) {
                        leaderDue.complete(null);
                    }
                    if (sent >= 800) {
                        coordinatorDue.complete(null);
                    }
                });
        if (outcome.kind() == Outcome.Kind.WORKS) {
            faults.get(60, TimeUnit.SECONDS);
            assertThat(killed).hasSize(2);
            return outcome;
        }
        Set<Integer> kept = JavaClient.values(cluster.bootstrap(), topic);
        List<Integer> lost = IntStream.range(0, STEADY)
                .filter(value -> !kept.contains(value))
                .boxed()
                .toList();
        return new Outcome(
                outcome.kind(), outcome.detail() + " (killed: " + killed + "; not in the log at all: " + lost + ")");
    }

    private static void restart(int broker, String topic) {
        cluster.kill(broker);
        cluster.start(broker);
        for (int partition = 0; partition < 6; partition++) {
            cluster.awaitIsr(topic, partition, 3);
        }
    }

    private static int coordinator(String group) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            return admin.describeConsumerGroups(List.of(group))
                    .all()
                    .get(30, TimeUnit.SECONDS)
                    .get(group)
                    .coordinator()
                    .id();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
