package io.tidemark.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Strings;
import com.google.common.util.concurrent.Futures;
import io.tidemark.common.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;

/**
 * A cluster in this process whose cold tier is a directory, which a test can take away and bring back. Its topics have
 * small segments and keep them only briefly, so records turn cold within seconds.
 */
public final class TieredCluster implements AutoCloseable {
    /** A segment holds about 16 records of {@link #produce}. The short local retention also rolls the active one. */
    public static final Map<String, String> TOPIC =
            Map.of("remote.storage.enable", "true", "internal.segment.bytes", "16384", "local.retention.ms", "200");

    private final Path store;
    private final Path unmounted;
    private final BrokerCluster brokers;
    private final Admin admin;

    /** @param extra further settings of all brokers */
    public TieredCluster(Path root, int brokerCount, Map<String, String> extra) throws IOException {
        this(root, brokerCount, extra, id -> Map.of());
    }

    /** @param own further settings of a single broker, by id */
    public TieredCluster(Path root, int brokerCount, Map<String, String> extra, IntFunction<Map<String, String>> own)
            throws IOException {
        this(root, settings -> new BrokerCluster(root, 1, brokerCount, merged(settings, extra), own));
    }

    /** @param starter starts the brokers with the given settings */
    public TieredCluster(Path root, Function<Map<String, String>, BrokerCluster> starter) throws IOException {
        store = Files.createDirectories(root.resolve("store"));
        unmounted = root.resolve("store-unmounted");
        brokers = starter.apply(settings(store));
        admin = Admin.create(Map.of("bootstrap.servers", brokers.bootstrap()));
    }

    /** Returns the brokers' settings, for a test that builds its own cluster. */
    public static Map<String, String> settings(Path store) {
        return Map.of(
                "remote.log.storage.url",
                store.toUri().toString(),
                "log.retention.check.interval.ms",
                "100",
                "remote.log.manager.task.interval.ms",
                "100");
    }

    public BrokerCluster brokers() {
        return brokers;
    }

    public Admin admin() {
        return admin;
    }

    public Path store() {
        return store;
    }

    /** Makes every call to the store fail, as if its disk were not mounted. */
    public void storeDown() throws IOException {
        Files.move(store, unmounted);
    }

    /** Does nothing if the store is up, so it can run after each test. */
    public void storeUp() throws IOException {
        if (Files.exists(unmounted)) {
            Files.move(unmounted, store);
        }
    }

    /** Returns the sorted names of the store's files. */
    public List<String> files() throws IOException {
        try (Store opened = Store.open(store.toString())) {
            return opened.list("").stream().map(Store.Entry::name).sorted().toList();
        }
    }

    /** Creates a tiered topic with one partition, which the first replica leads. The settings override {@link #TOPIC}. */
    public TopicPartition create(String topic, Map<String, String> settings, Integer... replicas) {
        NewTopic wanted = new NewTopic(topic, Map.of(0, List.of(replicas))).configs(merged(TOPIC, settings));
        Futures.getUnchecked(admin.createTopics(List.of(wanted)).all());
        brokers.awaitIsr(topic, 0, replicas.length);
        brokers.awaitSameMetadata();
        return new TopicPartition(topic, 0);
    }

    /** Reassigns a partition to one broker, and waits until that leads it. */
    public void moveTo(int broker, TopicPartition partition) {
        NewPartitionReassignment target = new NewPartitionReassignment(List.of(broker));
        Futures.getUnchecked(admin.alterPartitionReassignments(Map.of(partition, Optional.of(target)))
                .all());
        Awaitility.await("broker " + broker + " as the leader of " + partition)
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> brokers.partition(partition.topic(), partition.partition())
                                .leader()
                        == broker);
        brokers.awaitSameMetadata();
    }

    /** Returns the 1,000 bytes that {@link #produce} writes at an offset. */
    public static byte[] value(long offset) {
        return Strings.padEnd("record " + offset, 1_000, '.').getBytes(UTF_8);
    }

    /** Appends records without keys, and returns the log end offset. */
    public long produce(TopicPartition partition, int count) {
        long from = offset(partition, OffsetSpec.latest());
        try (KafkaProducer<byte[], byte[]> producer = producer(Map.of())) {
            LongStream.range(from, from + count)
                    .mapToObj(offset -> producer.send(
                            new ProducerRecord<>(partition.topic(), partition.partition(), null, value(offset))))
                    .toList()
                    .forEach(Futures::getUnchecked);
        }
        return from + count;
    }

    public long offset(TopicPartition partition, OffsetSpec which) {
        return Futures.getUnchecked(admin.listOffsets(Map.of(partition, which)).partitionResult(partition))
                .offset();
    }

    /** Waits until the leader reports that the records below an offset have left its disk. */
    public void awaitCold(TopicPartition partition, long offset) {
        Awaitility.await("a local start of " + offset + " in " + partition)
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> offset(partition, OffsetSpec.earliestLocal()), start -> start >= offset);
    }

    /** Reads the committed records from an offset to the end. An offset out of range throws. */
    public List<ConsumerRecord<byte[], byte[]>> read(TopicPartition partition, long from) {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(partition, from, Map.of())) {
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            Awaitility.await("offset " + end + " of " + partition)
                    .atMost(BrokerCluster.PATIENCE)
                    .pollInterval(Duration.ofMillis(1))
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                        return consumer.position(partition) >= end;
                    });
        }
        return records;
    }

    /** Asserts that a consumer gets exactly what {@link #produce} wrote between an offset and the log end offset. */
    public void assertReads(TopicPartition partition, long from, long end) {
        List<ConsumerRecord<byte[], byte[]>> records = read(partition, from);
        assertEquals(
                LongStream.range(from, end).boxed().toList(),
                records.stream().map(ConsumerRecord::offset).toList());
        records.forEach(record -> assertArrayEquals(value(record.offset()), record.value()));
    }

    /** Its batches fit into the small segments. */
    public KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(
                merged(Map.of("bootstrap.servers", brokers.bootstrap(), "batch.size", 4_096), settings),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    /** Returns a consumer at an offset. By default it reads committed records, and never resets its position. */
    public KafkaConsumer<byte[], byte[]> consumer(TopicPartition partition, long from, Map<String, Object> settings) {
        Map<String, Object> usual = Map.of(
                "bootstrap.servers", brokers.bootstrap(),
                "auto.offset.reset", "none",
                "isolation.level", "read_committed");
        KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(merged(usual, settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(List.of(partition));
        consumer.seek(partition, from);
        return consumer;
    }

    private static <V> Map<String, V> merged(Map<String, V> usual, Map<String, V> overrides) {
        Map<String, V> all = new HashMap<>(usual);
        all.putAll(overrides);
        return all;
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        brokers.close();
    }
}
