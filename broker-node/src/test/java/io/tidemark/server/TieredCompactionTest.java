package io.tidemark.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Strings;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.model.Settlement;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.tool.backup.restore.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compacted topics in the cold tier (H20 to H22), with real brokers and Kafka's clients. */
@Tag("long")
class TieredCompactionTest {
    private static final Map<String, String> COMPACTED = Map.of(
            "cleanup.policy",
            "compact",
            "min.cleanable.dirty.ratio",
            "0",
            "delete.retention.ms",
            "100",
            "segment.ms",
            "500");

    private static TieredCluster cluster;

    @BeforeAll
    static void start(@TempDir Path root) throws IOException {
        cluster = new TieredCluster(
                root,
                3,
                Map.of(
                        "log.cleaner.backoff.ms",
                        "100",
                        "offsets.topic.num.partitions",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1"));
    }

    @AfterEach
    void storeIsUp() throws IOException {
        cluster.storeUp();
        assertThat(cluster.brokers().fatal()).isEmpty();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void storeKeepsOnlyTheLastCommittedValuesAndANewReplicaServesThem() throws Exception {
        TopicPartition topic = create("accounts", Map.of(), 1, 2);
        write(topic, IntStream.range(0, 99).mapToObj(i -> "k" + i % 3 + "=" + i).toArray(String[]::new));
        try (KafkaProducer<byte[], byte[]> producer = cluster.producer(Map.of("transactional.id", "bank"))) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, topic, "k0=aborted");
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, topic, "k1", "k2=committed");
            producer.commitTransaction();
        }

        await(() -> pointer(topic), pointer -> pointer.settlement().purgedTo() == 104);
        moveTo(topic, 3);

        assertThat(read(topic)).containsExactly("k0=96", "k2=committed");
        assertThat(pointer(topic).sizeBytes()).isLessThan(3_000);
        await(() -> objects(topic), files -> files.size() == 1);
    }

    @Test
    void logThatWasCompactedBeforeKeepsItsKeysAndTheLocalCleanerLeavesIt() throws Exception {
        TopicPartition topic =
                create("older", Map.of("remote.storage.enable", "false", "local.retention.ms", "3600000"), 1, 2);
        write(topic, "a=1", "b=1", "c=1", "a");
        await(() -> read(topic), List.of("b=1", "c=1")::equals);

        set(topic, "remote.storage.enable", "true");
        write(topic, "b", "c=2");
        await(() -> pointer(topic), pointer -> pointer.remoteEnd() == 6);
        await(
                () -> atLeader(
                        topic, host -> host.compaction().status().backlog().limit()),
                SealedLog.Limit.LOCAL_START::equals);
        moveTo(topic, 3, 2);
        assertThat(pointer(topic).settlement()).isEqualTo(new Settlement(4, 4));
        assertThat(read(topic)).containsExactly("b=1", "c=1", "b", "c=2");

        set(topic, "local.retention.ms", "1");

        await(() -> read(topic), List.of("c=2")::equals);
    }

    @Test
    void replicaThatIsPurgedTooFarUploadsNothingAndReadsFromTheStore() throws Exception {
        TopicPartition topic = create("unequal", Map.of("local.retention.ms", "3600000"), 1, 2);
        write(topic, "a=1");
        await(() -> pointer(topic), pointer -> pointer.remoteEnd() == 1);
        cluster.storeDown();
        write(topic, "a", "b=1");
        atLeader(topic, host -> {
            host.log().cleaned().copies(new Settlement(2, 2));
            return null;
        });
        cluster.storeUp();

        await(
                () -> atLeader(topic, host -> String.valueOf(host.tierStatus())),
                status -> status.contains("may lack tombstones"));
        assertThat(pointer(topic).remoteEnd()).isEqualTo(1);

        elect(topic, 2, 1);
        await(() -> pointer(topic), pointer -> pointer.remoteEnd() == 3);
        elect(topic, 1, 2);

        assertThat(cluster.offset(topic, OffsetSpec.earliestLocal())).isEqualTo(2);
        assertThat(read(topic)).containsExactly("a=1", "a", "b=1");
    }

    @Test
    void damagedObjectStopsOnlyItsCompactionUntilItIsPutBack() throws Exception {
        TopicPartition topic = create("damaged", Map.of("min.compaction.lag.ms", "3600000"), 1);
        TopicPartition other = create("sound", Map.of(), 1);
        write(topic, "a=1", "a=2");
        cluster.awaitCold(topic, 2);
        Path object = cluster.store().resolve(objects(topic).get(0));
        byte[] content = Files.readAllBytes(object);
        content[100] ^= 1;
        Files.write(object, content);

        set(topic, "min.compaction.lag.ms", "0");

        await(
                () -> atLeader(
                        topic, host -> String.valueOf(host.compaction().status().failure())),
                failure -> failure.contains(object.getFileName() + " in the store is damaged"));
        write(topic, "b=1");
        write(other, "a=1", "a=2");
        cluster.awaitCold(topic, 3);
        await(() -> read(other), List.of("a=2")::equals);

        content[100] ^= 1;
        Files.write(object, content);
        await(() -> pointer(topic), pointer -> pointer.settlement().settledTo() == 3);
        assertThat(read(topic)).containsExactly("a=2", "b=1");
    }

    @Test
    void compactionGoesOnOnceAMissingObjectIsSkipped() throws Exception {
        TopicPartition topic = create("skipped", Map.of("min.compaction.lag.ms", "3600000"), 1);
        write(topic, "lost=1");
        cluster.awaitCold(topic, 1);
        Files.delete(cluster.store().resolve(objects(topic).get(0)));
        write(topic, "a=1", "a=2");
        cluster.awaitCold(topic, 3);
        set(topic, "min.compaction.lag.ms", "0");

        Shell.of(cluster.brokers()).run(0, "tier skip skipped --partition 0 --yes");

        await(() -> pointer(topic), pointer -> pointer.settlement().settledTo() == 3);
        assertThat(read(topic)).containsExactly("a=2");
    }

    @Test
    void streamsGroupRestoresItsStateFromACompactedChangelogInTheStore(@TempDir Path state) throws Exception {
        TopicPartition words = cluster.create("words", Map.of(), 1);
        TopicPartition changelog = new TopicPartition("joiner-texts-changelog", 0);
        write(words, "a=1", "b=1", "a=2", "a=3");
        join(state.resolve("first"), changelog, "a=123");
        long end = cluster.offset(changelog, OffsetSpec.latest());
        await(() -> pointer(changelog), pointer -> pointer.settlement().settledTo() >= end);
        assertThat(read(changelog)).containsExactly("b=1", "a=123");

        write(words, "b=2", "a=4");
        join(state.resolve("second"), changelog, "a=1234");

        await(() -> read(changelog), List.of("b=12", "a=1234")::equals);
    }

    /** Runs an application that joins the values of each key, until its changelog has a record. */
    private static void join(Path state, TopicPartition changelog, String record) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("words")
                .groupByKey()
                .reduce(
                        (text, word) -> text.strip() + word,
                        Materialized.<String, String>as(Stores.inMemoryKeyValueStore("texts"))
                                .withCachingDisabled()
                                .withLoggingEnabled(Map.of(
                                        "remote.storage.enable",
                                        "true",
                                        "local.retention.ms",
                                        "200",
                                        "min.cleanable.dirty.ratio",
                                        "0")));
        StreamsConfig config = new StreamsConfig(Map.of(
                "bootstrap.servers",
                cluster.brokers().bootstrap(),
                "application.id",
                "joiner",
                "group.protocol",
                "streams",
                "processing.guarantee",
                "exactly_once_v2",
                "state.dir",
                state.toString(),
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class));
        try (KafkaStreams streams = new KafkaStreams(builder.build(), config)) {
            streams.start();
            await(streams::state, KafkaStreams.State.RUNNING::equals);
            await(() -> cluster.brokers().image().topic(changelog.topic()) != null, created -> created);
            await(() -> read(changelog), records -> records.contains(record));
        }
    }

    private static TopicPartition create(String name, Map<String, String> extra, Integer... replicas) {
        Map<String, String> settings = new HashMap<>(COMPACTED);
        settings.putAll(extra);
        return cluster.create(name, settings, replicas);
    }

    private static void set(TopicPartition topic, String key, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic.topic()), List.of(change)))
                .all()
                .get();
        cluster.brokers().awaitSameMetadata();
    }

    private static void moveTo(TopicPartition topic, Integer... replicas) throws Exception {
        cluster.admin()
                .alterPartitionReassignments(
                        Map.of(topic, Optional.of(new NewPartitionReassignment(List.of(replicas)))))
                .all()
                .get();
        await(() -> state(topic).replicas(), List.of(replicas)::equals);
    }

    private static void elect(TopicPartition topic, Integer... replicas) throws Exception {
        moveTo(topic, replicas);
        cluster.admin()
                .electLeaders(ElectionType.PREFERRED, Set.of(topic))
                .partitions()
                .get();
        await(() -> state(topic).leader(), replicas[0]::equals);
        cluster.brokers().awaitSameMetadata();
    }

    private static void write(TopicPartition topic, String... records) {
        try (KafkaProducer<byte[], byte[]> producer = cluster.producer(Map.of())) {
            send(producer, topic, records);
        }
    }

    /** Sends {@code KEY=VALUE} with blanks up to 1,000 bytes, and {@code KEY} as a tombstone. */
    private static void send(KafkaProducer<byte[], byte[]> producer, TopicPartition topic, String... records) {
        for (String record : records) {
            String[] parts = record.split("=");
            byte[] value = parts.length < 2
                    ? null
                    : Strings.padEnd(parts[1], 1_000, ' ').getBytes(UTF_8);
            producer.send(new ProducerRecord<>(topic.topic(), parts[0].getBytes(UTF_8), value));
        }
        producer.flush();
    }

    private static List<String> read(TopicPartition topic) {
        return cluster.read(topic, 0).stream()
                .map(record -> new String(record.key(), UTF_8)
                        + (record.value() == null ? "" : "=" + new String(record.value(), UTF_8).strip()))
                .toList();
    }

    private static PartitionState state(TopicPartition topic) {
        return cluster.brokers().partition(topic.topic(), 0);
    }

    private static TierPointer pointer(TopicPartition topic) {
        return cluster.brokers().image().tier().pointer(state(topic).id());
    }

    private static List<String> objects(TopicPartition topic) throws IOException {
        String folder = state(topic).id().topicId() + "/0/objects/";
        return cluster.files().stream().filter(name -> name.contains(folder)).toList();
    }

    private interface HostCall<T> {
        T on(PartitionHost host) throws IOException;
    }

    private static <T> T atLeader(TopicPartition topic, HostCall<T> call) throws Exception {
        CompletableFuture<T> result = new CompletableFuture<>();
        cluster.brokers().onLoop(state(topic).leader(), topic.topic(), 0, host -> {
            try {
                result.complete(call.on(host));
            } catch (IOException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return result.get();
    }

    private static <T> void await(Callable<T> value, Predicate<T> reached) {
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(200))
                .until(value, reached);
    }
}
