package io.tidemark.server;

import static io.tidemark.server.PassingClients.errors;
import static io.tidemark.server.PassingClients.settled;
import static io.tidemark.server.ProcessCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.net.RawClient;
import io.tidemark.config.ClientLimit;
import io.tidemark.model.Cut;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes two brokers with heaps of 256 MB to each limit of clients (B42, B44, B45). One of them then takes over
 * the coordinators of the other, and starts again after a kill.
 */
@Tag("long")
class ClientLimitsTest {
    private static final int HEAP_MB = 256;
    private static final int PARTITIONS = 100;
    private static final String TOPIC = ProcessCluster.TOPIC;
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);

    /** A member with all its partitions still counts as one. */
    private static final String SMALL_TOPIC = "small";

    /** The members of this test send no heartbeats, and one broker must serve transactions alone. */
    private static final String[] SETTINGS = {
        "set broker transaction.state.log.min.isr=1",
        "set broker group.consumer.session.timeout.ms=1800000",
        "set broker group.consumer.max.session.timeout.ms=1800000"
    };

    @TempDir
    private Path data;

    private ProcessCluster cluster;
    private Admin admin;
    private Map<String, TopicDescription> topics;

    @BeforeEach
    void start() throws Exception {
        cluster = ProcessCluster.ofTwoBrokers(data, SETTINGS);
        cluster.succeeds("format");
        run("up");
        admin = cluster.admin();
        prepare();
    }

    @AfterEach
    void stop() throws Exception {
        if (admin != null) {
            admin.close();
        }
        cluster.close();
    }

    @Test
    void brokerWorksAtTheLimitsOfGroupsOffsetsAndMembers() throws Exception {
        List<String> groups = fillGroups();
        assertThat(cluster.cluster("health").output())
                .contains(" groups, and", "committed offsets", "members of groups");

        alsoAfterFailures(() -> assertGroupsGoOn(groups));
    }

    @Test
    void brokerWorksAtTheLimitsOfTransactionalIdsAndProducers() throws Exception {
        String id = fillTransactionalIds();
        long producer = fillProducers();
        assertThat(cluster.cluster("health").output()).contains("transactional ids", "producers of partitions");

        alsoAfterFailures(() -> assertProducersGoOn(id, producer));
    }

    private void alsoAfterFailures(PassingClients.Work check) throws Exception {
        check.run();

        run("kill 2");
        awaitLeaders(Set.of(1));
        check.run();

        run("kill 1");
        run("up");
        cluster.succeeds("wait-healthy --timeout 120");
        awaitLeaders(Set.of(1, 2));
        check.run();
    }

    private void run(String command) throws Exception {
        Map<String, String> environment = new HashMap<>(NodeClasses.environment());
        environment.put("TIDEMARK_BROKER_HEAP_OPTS", "-Xmx" + HEAP_MB + "m");
        ProcessCluster.Run run = cluster.run(Path.of("../scripts/cluster.sh").toAbsolutePath(), command, environment);
        assertThat(run.status()).as(run.output()).isZero();
    }

    private void prepare() throws Exception {
        Map<Integer, List<Integer>> onFirst = new HashMap<>();
        IntStream.range(0, PARTITIONS).forEach(partition -> onFirst.put(partition, List.of(1, 2)));
        admin.createTopics(List.of(new NewTopic(TOPIC, onFirst), new NewTopic(SMALL_TOPIC, 5, (short) 2)))
                .all()
                .get();
        admin.fenceProducers(List.of("first")).all().get();
        admin.listConsumerGroupOffsets("first").all().get();
        awaitLeaders(Set.of(1, 2));
    }

    /** Waits until each partition has one of these brokers as its leader. */
    private void awaitLeaders(Set<Integer> brokers) {
        List<String> names = List.of(TOPIC, Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME);
        topics = await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(
                        () -> admin.describeTopics(names).allTopicNames().get(),
                        all -> all.values().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .allMatch(partition -> partition.leader() != null
                                        && brokers.contains(partition.leader().id())));
    }

    private int port(String topic, int partition) {
        return topics.get(topic).partitions().get(partition).leader().port();
    }

    private int coordinator(String topic, String key) {
        return port(topic, Cut.partitionOf(key, topics.get(topic).partitions().size()));
    }

    private int groupPort(String group) {
        return coordinator(Topic.GROUP_METADATA_TOPIC_NAME, group);
    }

    /** Fills the limit of groups, and then those of offsets and members with their reserves. */
    private List<String> fillGroups() throws Exception {
        IntFunction<String> name = number -> "a-group-with-a-name-of-the-usual-length-" + number;
        Flood created = Flood.of(name, this::groupPort, (group, number) -> PassingClients.commitOf(group, TOPIC, 1));
        assertRefused(created, Errors.POLICY_VIOLATION, ClientLimit.GROUPS.forHeap(HEAP_MB), 1);
        List<String> groups = created.taken().stream().map(name::apply).toList();
        // The first group gets no member, so that it takes the commits of an administrator.
        IntFunction<String> inTurn = number -> groups.get(1 + number % (groups.size() - 1));

        int each = 10;
        Flood offsets =
                Flood.of(inTurn, this::groupPort, (group, number) -> PassingClients.commitOf(group, TOPIC, each));
        assertRefused(offsets, Errors.POLICY_VIOLATION, withReserve(ClientLimit.OFFSETS) - groups.size(), each - 1);

        Flood members =
                Flood.of(inTurn, this::groupPort, (group, number) -> PassingClients.joinOf(group, number, SMALL_TOPIC));
        assertRefused(members, Errors.GROUP_MAX_SIZE_REACHED, withReserve(ClientLimit.MEMBERS), 1);
        // The three limits with their reserves fill the budget, so either may refuse the last members.
        assertThat(((ConsumerGroupHeartbeatResponseData) members.refusal().data()).errorMessage())
                .contains("larger heap");
        return groups;
    }

    private String fillTransactionalIds() throws Exception {
        IntFunction<String> name = number -> "a-transactional-id-of-the-usual-length-" + number;
        Flood ids = Flood.of(
                name,
                id -> coordinator(Topic.TRANSACTION_STATE_TOPIC_NAME, id),
                (id, number) -> PassingClients.beginOf(id));
        assertRefused(ids, Errors.POLICY_VIOLATION, ClientLimit.TRANSACTIONAL_IDS.forHeap(HEAP_MB), 1);
        return name.apply(ids.first());
    }

    /** Returns a producer that has written its batch 4 to each partition. */
    private long fillProducers() throws Exception {
        List<Long> ids = new ArrayList<>();
        try (RawClient client = new RawClient(port(TOPIC, 0)).patient()) {
            while (ids.size() < 2 * withReserve(ClientLimit.PRODUCERS) / PARTITIONS) {
                ids.add(((InitProducerIdResponseData)
                                settled(client, PassingClients.beginOf(null)).data())
                        .producerId());
            }
        }
        ToIntFunction<String> leader = any -> port(TOPIC, 0);
        Flood producers = Flood.of(String::valueOf, leader, (key, number) -> write(ids.get(number), 0));
        assertRefused(producers, Errors.POLICY_VIOLATION, withReserve(ClientLimit.PRODUCERS), PARTITIONS);
        assertThat(producers.refusal().toString()).contains(TOPIC + "-", "producer.id.expiration.ms");
        // A log remembers five batches of a producer.
        new PassingClients(port(TOPIC, 0), topics.get(TOPIC)).visit(0, ids.size(), (client, number) -> {
            for (int sequence = 1; sequence < 5 && producers.taken().contains(number); sequence++) {
                assertThat(errors(settled(client, write(ids.get(number), sequence))))
                        .isEmpty();
            }
        });
        return ids.get(producers.first());
    }

    private static AbstractRequest write(long producer, int sequence) {
        Map<Integer, MemoryRecords> batches = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            batches.put(partition, batch(producer, sequence));
        }
        return PassingClients.writeOf(null, TOPIC, batches);
    }

    private static MemoryRecords batch(long producer, int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE,
                producer,
                (short) 0,
                sequence,
                new SimpleRecord(System.currentTimeMillis(), new byte[1]));
    }

    private void assertGroupsGoOn(List<String> groups) throws Exception {
        Map<String, ListConsumerGroupOffsetsSpec> all = new HashMap<>();
        groups.forEach(each -> all.put(each, new ListConsumerGroupOffsetsSpec()));
        assertThat(admin.listConsumerGroupOffsets(all).all().get().values().stream()
                        .filter(offsets -> offsets.containsKey(FIRST))
                        .count())
                .isEqualTo(groups.size());

        String group = groups.get(0);
        assertThat(errorsAt(groupPort(group), PassingClients.commitOf(group, TOPIC, 1)))
                .isEmpty();
        assertThat(errorsAt(groupPort(groups.get(1)), PassingClients.joinOf(groups.get(1), 0, SMALL_TOPIC)))
                .isEmpty();
    }

    private void assertProducersGoOn(String id, long producer) throws Exception {
        assertThat(errorsAt(coordinator(Topic.TRANSACTION_STATE_TOPIC_NAME, id), PassingClients.beginOf(id)))
                .isEmpty();
        assertThat(errorsAt(port(TOPIC, 0), PassingClients.beginOf(null))).containsExactly(Errors.POLICY_VIOLATION);

        long end = admin.listOffsets(Map.of(FIRST, OffsetSpec.latest()))
                .partitionResult(FIRST)
                .get()
                .offset();
        try (RawClient client = new RawClient(port(TOPIC, 0)).patient()) {
            AbstractResponse retry =
                    settled(client, PassingClients.writeOf(null, TOPIC, Map.of(0, batch(producer, 4))));
            assertThat(errors(retry)).isEmpty();
            assertThat(((ProduceResponseData) retry.data())
                            .responses()
                            .iterator()
                            .next()
                            .partitionResponses()
                            .get(0)
                            .baseOffset())
                    .as("the offset of a retried batch")
                    .isLessThan(end);
        }
    }

    private static long withReserve(ClientLimit limit) {
        return ClientLimit.withReserve(limit.forHeap(HEAP_MB));
    }

    /** The fullest coordinator refuses first. A broker that leads few partitions has more than its share (B42). */
    private static void assertRefused(Flood flood, Errors error, long limit, int weight) {
        assertThat(errors(flood.refusal())).containsExactly(error);
        assertThat((long) flood.taken().size() * weight).isBetween(limit - limit / 10, limit + limit / 10);
    }

    private static List<Errors> errorsAt(int port, AbstractRequest request) throws IOException {
        try (RawClient client = new RawClient(port).patient()) {
            return errors(settled(client, request));
        }
    }
}
