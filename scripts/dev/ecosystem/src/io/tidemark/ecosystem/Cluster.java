package io.tidemark.ecosystem;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/** A running cluster, and faults of its brokers. Each fault returns when the cluster is healthy again. */
final class Cluster implements AutoCloseable {
    /** For all that a library or the cluster has to recover from. */
    static final Duration PATIENCE = Duration.ofSeconds(90);

    private static final String OFFSETS = "__consumer_offsets";
    private static final String TRANSACTIONS = "__transaction_state";
    private static final int NOBODY = -1;

    private final String bootstrap;
    private final List<String> script;
    private final Admin admin;

    /** @param script the command that kills and starts nodes, with its options */
    Cluster(String bootstrap, List<String> script) {
        this.bootstrap = bootstrap;
        this.script = script;
        this.admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    String bootstrap() {
        return bootstrap;
    }

    void create(String topic, int partitions) throws Exception {
        NewTopic created = new NewTopic(topic, Optional.of(partitions), Optional.empty());
        admin.createTopics(List.of(created)).all().get();
    }

    List<TopicPartition> partitions(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().stream()
                .map(each -> new TopicPartition(topic, each.partition()))
                .toList();
    }

    /** Returns the high watermarks of a topic, or with read_committed its last stable offsets. */
    Map<TopicPartition, Long> endOffsets(String topic, IsolationLevel isolation) throws Exception {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        partitions(topic).forEach(partition -> asked.put(partition, OffsetSpec.latest()));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        admin.listOffsets(asked, new ListOffsetsOptions(isolation))
                .all()
                .get()
                .forEach((partition, found) -> offsets.put(partition, found.offset()));
        return offsets;
    }

    /** Returns the last stable offset of each partition in which it is below the high watermark. */
    Map<TopicPartition, Long> openTransactions(String topic) throws Exception {
        Map<TopicPartition, Long> highWatermarks = endOffsets(topic, IsolationLevel.READ_UNCOMMITTED);
        Map<TopicPartition, Long> stable = endOffsets(topic, IsolationLevel.READ_COMMITTED);
        stable.entrySet().removeIf(each -> each.getValue() >= highWatermarks.get(each.getKey()));
        return stable;
    }

    /** Returns the transactional ids with this prefix that have had a transaction, in alphabetical order. */
    List<String> transactionalIds(String prefix) {
        // The listing fails while a coordinator is loading.
        return await("the transactional ids")
                .atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> admin.listTransactions().all().get(), Objects::nonNull)
                .stream()
                .filter(each -> each.state() != TransactionState.EMPTY)
                .map(TransactionListing::transactionalId)
                .filter(id -> id.startsWith(prefix))
                .sorted()
                .toList();
    }

    /** True if a coordinator has an undecided transaction with a partition of the topic. */
    boolean hasOngoingTransaction(String topic) throws Exception {
        return admin.describeTransactions(transactionalIds("")).all().get().values().stream()
                .filter(each -> each.state() == TransactionState.ONGOING)
                .flatMap(each -> each.topicPartitions().stream())
                .anyMatch(partition -> partition.topic().equals(topic));
    }

    void awaitState(String transactionalId, TransactionState state) {
        await("the state of " + transactionalId)
                .atMost(PATIENCE)
                .until(
                        () -> admin.describeTransactions(List.of(transactionalId))
                                .description(transactionalId)
                                .get()
                                .state(),
                        state::equals);
    }

    /** Kills the broker that leads the topic's first partition, and starts it again when another one leads. */
    void killLeader(String topic) throws Exception {
        killLeader(topic, count -> 0);
    }

    /** Kills the broker that coordinates the group, and starts it again when another one does. */
    void killCoordinator(String group) throws Exception {
        killLeader(OFFSETS, partitionOf(group));
    }

    /** Kills the coordinator of the first transactional id with this prefix, and starts it again like the others. */
    void killTransactionCoordinator(String prefix) throws Exception {
        List<String> ids = await("a transaction of " + prefix)
                .atMost(PATIENCE)
                .until(() -> transactionalIds(prefix), found -> !found.isEmpty());
        killLeader(TRANSACTIONS, partitionOf(ids.get(0)));
    }

    private void killLeader(String topic, IntUnaryOperator partition) throws Exception {
        int leader = awaitLeader(topic, partition, NOBODY);
        run("kill", leader);
        awaitLeader(topic, partition, leader);
        run("start", leader);
        run("wait-healthy");
    }

    /** Gives the coordinator's partition of a group or a transactional id, for the number of partitions. */
    private static IntUnaryOperator partitionOf(String id) {
        return count -> (id.hashCode() & Integer.MAX_VALUE) % count;
    }

    /** Pauses the broker that coordinates the group, which is a leader of other partitions too, until another one does. */
    void pauseCoordinator(String group) throws Exception {
        IntUnaryOperator partition = partitionOf(group);
        int leader = awaitLeader(OFFSETS, partition, NOBODY);
        run("pause", leader);
        try {
            awaitLeader(OFFSETS, partition, leader);
        } finally {
            run("resume", leader);
        }
        run("wait-healthy");
    }

    /**
     * Blocks until the partition has a leader, and another one than before.
     *
     * @param partition gives the partition for the topic's number of them
     */
    private int awaitLeader(String topic, IntUnaryOperator partition, int before) {
        // A client may ask the paused broker, and asks another one only after this time.
        DescribeTopicsOptions options = new DescribeTopicsOptions().timeoutMs(3_000);
        return await("another leader of " + topic + " than " + before)
                .atMost(PATIENCE)
                .ignoreExceptions()
                .until(
                        () -> {
                            var partitions = admin.describeTopics(List.of(topic), options)
                                    .allTopicNames()
                                    .get()
                                    .get(topic)
                                    .partitions();
                            Node leader = partitions
                                    .get(partition.applyAsInt(partitions.size()))
                                    .leader();
                            return leader == null ? NOBODY : leader.id();
                        },
                        id -> id != before && id != NOBODY);
    }

    private void run(String command, int node) throws IOException, InterruptedException {
        run(command, String.valueOf(node));
    }

    private void run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(script);
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", arguments) + " failed: " + output);
        }
        System.err.println(LocalTime.now() + " " + output);
    }

    @Override
    public void close() {
        admin.close();
    }
}
