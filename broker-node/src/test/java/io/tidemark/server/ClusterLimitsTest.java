package io.tidemark.server;

import static io.tidemark.server.PassingClients.errors;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.tidemark.broker.net.RawClient;
import io.tidemark.node.FormatMain;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One process with both roles and a heap of 256 MB reaches the limits of docs/reference/limits.md, refuses more, goes on,
 * and starts again.
 */
@Tag("long")
class ClusterLimitsTest {
    private static final int TOPICS = 6_144;
    private static final int REPLICAS = 10_240;

    /** The budget has room for so many further partitions beside all topics. */
    private static final int WIDTH = 1_000;

    private static final int ACLS = 51_200;
    private static final int CREDENTIALS = 10_240;
    private static final int QUOTAS = 10_240;

    /** The setting of a group counts five times, and the cluster has some settings of its own. */
    private static final int GROUPS = 51_200 / 5 - 20;

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String WIDE = "wide";
    private static final String READ = "read";

    /** A part of each refusal for the limit that all subjects share. */
    private static final String SHARED = "MB for metadata and clients";

    @TempDir
    Path folder;

    private Path file;
    private int port;
    private Process node;
    private Admin admin;

    @BeforeEach
    void format() throws Exception {
        port = FreePorts.next();
        file = Files.write(
                folder.resolve("node.properties"),
                List.of(
                        "process.roles=broker,controller",
                        "node.id=1",
                        "controller.quorum.voters=1@127.0.0.1:" + FreePorts.next(),
                        "listeners=PLAINTEXT://127.0.0.1:" + port,
                        "log.dirs=" + folder.resolve("data"),
                        "log.cleaner.backoff.ms=1000",
                        // The members of this test send no heartbeats.
                        "group.consumer.session.timeout.ms=1800000",
                        "group.consumer.max.session.timeout.ms=1800000",
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:ANONYMOUS"));
        List<String> format = List.of("format", "-c", file.toString(), "-t", Uuids.random());
        assertThat(FormatMain.run(format, System.out, System.err)).isZero();
        start();
    }

    @AfterEach
    void kill() throws InterruptedException {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        node.destroyForcibly().waitFor();
    }

    private void start(String... options) throws Exception {
        Path output = folder.resolve("node.out");
        List<String> command = SmallHeap.command(NodeMain.class, file);
        command.addAll(command.indexOf("-cp"), List.of(options));
        node = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        await().atMost(PATIENCE)
                .until(() -> !node.isAlive() || Files.readString(output).contains("TIDEMARK READY"));
        assertThat(node.isAlive()).as(Files.readString(output)).isTrue();
        admin = Admin.create(client());
    }

    @Test
    void topicsAndReplicasAreLimited() throws Exception {
        inParts(TOPICS - 1, this::createTopics);
        admin.createTopics(List.of(new NewTopic(WIDE, WIDTH, (short) 1))).all().get();
        assertRefused(createTopics(List.of("more")), "6,145 topics");
        assertRefused(
                admin.createPartitions(Map.of(WIDE, NewPartitions.increaseTo(REPLICAS - TOPICS + 2)))
                        .all(),
                "10,241 replicas");
        try (RawClient client = new RawClient(port)) {
            MetadataRequest request = new MetadataRequest.Builder(List.of("automatic"), true).build();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(((MetadataResponse) client.call(request)).errors())
                            .containsEntry("automatic", Errors.POLICY_VIOLATION));
        }
        writeToEveryPartition();
        kill();
        // With a reader of JMX, the broker makes all the MBeans that its heap allows.
        start("-Dcom.sun.management.jmxremote");
        writeToEveryPartition();
        await().atMost(PATIENCE)
                .until(() -> Files.readString(folder.resolve("node.out")).contains("MBeans, so further"));
        assertRefused(createTopics(List.of("more")), "6,145 topics");
        writeToEveryPartition();
    }

    @Test
    void accessAndSettingsAreLimited() throws Exception {
        inParts(ACLS, this::createAcls);
        assertRefused(createAcls(List.of("more")), "51,201 ACLs");
        inParts(QUOTAS, users -> setQuotas(users, 1e6));
        assertRefused(setQuotas(List.of("more"), 1e6), "10,241 quota values");
        // The budget does not hold all four.
        inParts(QUOTAS, users -> setQuotas(users, null));
        inParts(GROUPS, this::configureGroups);
        assertRefused(configureGroups(names(GROUPS + 21).subList(GROUPS, GROUPS + 21)), "allows 51,200");
        for (List<String> users : Lists.partition(names(CREDENTIALS), 2_000)) {
            assertThat(addUsers(users).errorCounts()).containsOnlyKeys(Errors.NONE);
        }
        assertThat(addUsers(List.of("more")).data().results().get(0).errorMessage())
                .contains("10,241 SCRAM credentials");
        kill();
        start();
        createTopics(List.of(WIDE)).get();
        write(List.of(WIDE), 1);
        assertRefused(createAcls(List.of("more")), "51,201 ACLs");
    }

    @Test
    void clientsTakeTheHeapThatPartitionsLeave() throws Exception {
        admin.createTopics(List.of(new NewTopic(WIDE, 9_000, (short) 1))).all().get();
        write(List.of(WIDE), 9_000);
        inParts(5_000, this::createAcls);
        assertThat(fillGroups().refusal().toString()).contains(SHARED, "a larger heap");
        assertThat(errors(
                        flood(number -> PassingClients.beginOf("id-" + number)).refusal()))
                .containsExactly(Errors.POLICY_VIOLATION);
        assertGoesOnWithAFullHeap();
        write(List.of(WIDE), 9_000);
    }

    @Test
    void partitionsTakeTheHeapThatClientsLeave() throws Exception {
        fillGroups();
        assertGoesOnWithAFullHeap();
    }

    /** Adds groups, then offsets and then members until each is refused, and returns the last of these floods. */
    private Flood fillGroups() throws Exception {
        admin.createTopics(List.of(new NewTopic(READ, 10, (short) 1))).all().get();
        admin.listConsumerGroupOffsets("first").all().get();
        admin.fenceProducers(List.of("first")).all().get();
        List<String> groups = flood(number -> PassingClients.commitOf(groupOf(number), READ, 1)).taken().stream()
                .map(ClusterLimitsTest::groupOf)
                .toList();
        flood(number -> PassingClients.commitOf(groups.get(number % groups.size()), READ, 10));
        return flood(number -> PassingClients.joinOf(groups.get(number % groups.size()), number, READ));
    }

    private static String groupOf(int number) {
        return "a-group-with-a-name-of-the-usual-length-" + number;
    }

    private Flood flood(IntFunction<AbstractRequest> requests) throws Exception {
        return Flood.of(String::valueOf, any -> port, (key, number) -> requests.apply(number));
    }

    /** Asks for more topics, and then for more settings, than the budget has left. */
    private void assertGoesOnWithAFullHeap() throws Exception {
        assertRefused(() -> inParts(1_100, 100, this::createTopics, this::widen), SHARED);
        setQuotas(List.of("an operator can still act"), 1e6).get();
        assertRefused(() -> inParts(QUOTAS - 1, 500, users -> setQuotas(users, 1e6), this::configureGroups), SHARED);
        kill();
        start("-Dcom.sun.management.jmxremote");
        write(List.of(READ), 10);
        assertThat(admin.listConsumerGroupOffsets(groupOf(0))
                        .partitionsToOffsetAndMetadata()
                        .get())
                .isNotEmpty();
    }

    private Future<?> widen(List<String> topics) {
        return admin.createPartitions(Maps.toMap(topics, any -> NewPartitions.increaseTo(9)))
                .all();
    }

    @Test
    void clusterPastALimitStartsAndDeletes() throws Exception {
        inParts(QUOTAS, users -> setQuotas(users, 1e6));
        kill();
        start("-Xmx128m");
        assertRefused(setQuotas(List.of("more"), 1e6), "(128 MB) allows 5,120");
        inParts(QUOTAS / 2 + 1, users -> setQuotas(users, null));
        setQuotas(List.of("more"), 1e6).get();
    }

    @Test
    void largestBatchIsCompacted() throws Exception {
        Map<String, String> compacted =
                Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");
        admin.createTopics(List.of(new NewTopic(WIDE, 1, (short) 1).configs(compacted)))
                .all()
                .get();
        Map<String, Object> settings = client();
        settings.putAll(Map.of("compression.type", "zstd", "max.request.size", 70 << 20, "buffer.memory", 80L << 20));
        TopicPartition partition = new TopicPartition(WIDE, 0);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
                var consumer =
                        new KafkaConsumer<>(client(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            byte[] key = {1};
            producer.send(new ProducerRecord<>(WIDE, key, new byte[(64 << 20) - 100]))
                    .get();
            consumer.assign(List.of(partition));
            await().atMost(PATIENCE).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
                producer.send(new ProducerRecord<>(WIDE, key, key)).get();
                consumer.seek(partition, 0);
                assertThat(consumer.poll(PATIENCE).iterator().next().offset()).isPositive();
            });
        }
    }

    /** Kafka's producer would ask for the metadata of all its topics again with each new one. */
    private void writeToEveryPartition() throws Exception {
        write(List.of(WIDE), WIDTH);
        for (List<String> topics : Lists.partition(names(TOPICS - 1), 500)) {
            write(topics, 1);
        }
    }

    private void write(List<String> topics, int partitions) throws Exception {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(20_000);
        for (String topic : topics) {
            data.topicData()
                    .add(new ProduceRequestData.TopicProduceData()
                            .setName(topic)
                            .setPartitionData(IntStream.range(0, partitions)
                                    .mapToObj(index -> new ProduceRequestData.PartitionProduceData()
                                            .setIndex(index)
                                            .setRecords(MemoryRecords.withRecords(
                                                    Compression.NONE,
                                                    new SimpleRecord(System.currentTimeMillis(), new byte[10]))))
                                    .toList()));
        }
        try (RawClient client = new RawClient(port).patient()) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(client.call(new ProduceRequest(data, (short) 12))
                                    .errorCounts())
                            .containsOnlyKeys(Errors.NONE));
        }
    }

    private Future<?> createTopics(List<String> names) {
        return admin.createTopics(Lists.transform(names, name -> new NewTopic(name, 1, (short) 1)))
                .all();
    }

    private Future<?> createAcls(List<String> names) {
        return admin.createAcls(Lists.transform(
                        names,
                        name -> new AclBinding(
                                new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL),
                                new AccessControlEntry(
                                        "User:" + name, "*", AclOperation.READ, AclPermissionType.ALLOW))))
                .all();
    }

    private Future<?> setQuotas(List<String> users, Double rate) {
        return admin.alterClientQuotas(Lists.transform(
                        users,
                        user -> new ClientQuotaAlteration(
                                new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user)),
                                List.of(new ClientQuotaAlteration.Op("producer_byte_rate", rate)))))
                .all();
    }

    private Future<?> configureGroups(List<String> groups) {
        var edit = new AlterConfigOp(new ConfigEntry("consumer.session.timeout.ms", "50000"), AlterConfigOp.OpType.SET);
        Map<ConfigResource, Collection<AlterConfigOp>> edits = new HashMap<>();
        groups.forEach(group -> edits.put(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(edit)));
        return admin.incrementalAlterConfigs(edits).all();
    }

    /** Kafka's client would take a minute to salt the passwords. */
    private AlterUserScramCredentialsResponse addUsers(List<String> users) throws Exception {
        var data = new AlterUserScramCredentialsRequestData()
                .setUpsertions(Lists.transform(
                        users,
                        user -> new ScramCredentialUpsertion()
                                .setName(user)
                                .setMechanism((byte) 2)
                                .setIterations(4096)
                                .setSalt(new byte[32])
                                .setSaltedPassword(new byte[64])));
        try (RawClient client = new RawClient(port)) {
            return (AlterUserScramCredentialsResponse)
                    client.call(new AlterUserScramCredentialsRequest.Builder(data).build());
        }
    }

    private static List<String> names(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "shop.orders.events-" + i)
                .toList();
    }

    private static void inParts(int count, Function<List<String>, Future<?>> request) throws Exception {
        for (List<String> part : Lists.partition(names(count), 2_000)) {
            request.apply(part).get();
        }
    }

    /** Sends both requests for each part of the names. */
    private static void inParts(
            int count, int size, Function<List<String>, Future<?>> first, Function<List<String>, Future<?>> second)
            throws Exception {
        for (List<String> part : Lists.partition(names(count), size)) {
            first.apply(part).get();
            second.apply(part).get();
        }
    }

    private static void assertRefused(Future<?> answer, String reason) {
        assertRefused(() -> answer.get(), reason);
    }

    private static void assertRefused(ThrowingCallable requests, String reason) {
        assertThatThrownBy(requests)
                .cause()
                .isInstanceOf(PolicyViolationException.class)
                .hasMessageContaining(reason)
                .hasMessageContaining("a larger heap");
    }

    private Map<String, Object> client() {
        return new HashMap<>(Map.of("bootstrap.servers", "127.0.0.1:" + port));
    }
}
