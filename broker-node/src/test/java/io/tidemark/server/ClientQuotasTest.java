package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.net.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real brokers hold Kafka's clients to their quotas. All the while, clients without a quota of their own may fetch one
 * byte a second, so every write with acks=all shows that followers are exempt (U5.6).
 */
@Tag("long")
class ClientQuotasTest {
    private static final int RECORD_BYTES = 10_000;
    private static final double BYTES_PER_SECOND = 200_000;
    /** Four seconds of the quota. The two samples let at most two seconds of it pass at once. */
    private static final int RECORDS = 80;

    private static final Duration AT_LEAST = Duration.ofSeconds(2);
    private static final ApiVersionsRequest PING = new ApiVersionsRequest.Builder().build();

    @TempDir
    private static Path root;

    private static BrokerCluster cluster;
    private static Admin admin;
    private static int port;

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster(root, 1, 2, Map.of("quota.window.num", "2"));
        port = cluster.image().broker(1).endpoints().get(0).port();
        admin = GroupClients.admin(cluster);
        set("client-id", null, "consumer_byte_rate", 1.0);
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
        assertThat(cluster.fatal()).isEmpty();
    }

    /** Sets or removes a quota, and waits until broker 1 applies it. That broker leads all topics of this test. */
    private static void set(String type, String name, String key, Double value) throws Exception {
        Object before = cluster.image().access().quotas();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Collections.singletonMap(type, name)),
                        List.of(new ClientQuotaAlteration.Op(key, value)))))
                .all()
                .get();
        await().until(() -> !cluster.image().access().quotas().equals(before));
    }

    private static String topic(String name) throws Exception {
        admin.createTopics(List.of(
                        new NewTopic(name, Map.of(0, List.of(1, 2))).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        cluster.awaitIsr(name, 0, 2);
        return name;
    }

    private static KafkaProducer<byte[], byte[]> producer(String client, String acks) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "client.id", client, "acks", acks),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    /** Sends {@link #RECORDS} records, each producer its share, and waits for the acknowledgements. */
    private static void send(String topic, List<KafkaProducer<byte[], byte[]>> producers) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = 0; i < RECORDS; i++) {
            sent.add(producers.get(i % producers.size()).send(new ProducerRecord<>(topic, new byte[RECORD_BYTES])));
        }
        for (Future<RecordMetadata> record : sent) {
            record.get();
        }
    }

    private static double metric(Map<MetricName, ? extends Metric> ofClient, String name) {
        return ofClient.values().stream()
                .filter(metric -> metric.metricName().name().equals(name))
                .mapToDouble(metric -> (double) metric.metricValue())
                .sum();
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /** U5.5, U5.9, and X20: more connections do not give an entity more. */
    @Test
    void producersOfOneEntityShareItsRate() throws Exception {
        String topic = topic("written");
        set("client-id", "writer", "producer_byte_rate", BYTES_PER_SECOND);
        try (KafkaProducer<byte[], byte[]> first = producer("writer", "all");
                KafkaProducer<byte[], byte[]> second = producer("writer", "all");
                KafkaProducer<byte[], byte[]> third = producer("writer", "all")) {
            long start = System.nanoTime();
            send(topic, List.of(first, second, third));
            assertThat(since(start)).isGreaterThan(AT_LEAST);
            assertThat(List.of(first, second, third))
                    .anyMatch(producer -> metric(producer.metrics(), "produce-throttle-time-max") > 0);
        }
        assertThat(Scrape.metrics(cluster.healthPort(1)))
                .containsKeys(
                        "kafka_server_produce_byte_rate{client_id=\"writer\"}",
                        "kafka_server_produce_throttle_time{client_id=\"writer\"}");
    }

    /** U5.5: this producer learns of no throttle, and has closed its connection long before the broker is done. */
    @Test
    void producerWithoutAcksIsHeldToItsRateAndLosesNothing() throws Exception {
        String topic = topic("unanswered");
        set("client-id", "hasty", "producer_byte_rate", BYTES_PER_SECOND);
        long start = System.nanoTime();
        try (KafkaProducer<byte[], byte[]> producer = producer("hasty", "0")) {
            send(topic, List.of(producer));
        }
        String end = "kafka_log_log_logendoffset{topic=\"" + topic + "\",partition=\"0\"}";
        await().atMost(BrokerCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(250))
                .until(() -> Scrape.metrics(cluster.healthPort(1)).getOrDefault(end, 0.0) == RECORDS);
        assertThat(since(start)).isGreaterThan(AT_LEAST);
    }

    /** U5.5. */
    @Test
    void consumerIsHeldToItsRateAndReadsEveryRecordOnce() throws Exception {
        String topic = topic("read");
        try (KafkaProducer<byte[], byte[]> producer = producer("free", "all")) {
            send(topic, List.of(producer));
            assertThat(metric(producer.metrics(), "produce-throttle-time-max")).isZero();
        }
        set("client-id", "reader", "consumer_byte_rate", BYTES_PER_SECOND);
        Map<String, Object> properties = new HashMap<>(Map.of("bootstrap.servers", cluster.bootstrap()));
        properties.put("client.id", "reader");
        properties.put("auto.offset.reset", "earliest");
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            List<Long> offsets = new ArrayList<>();
            long start = System.nanoTime();
            await().pollInSameThread().atMost(BrokerCluster.PATIENCE).until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> offsets.add(record.offset()));
                return offsets.size() >= RECORDS;
            });
            assertThat(since(start)).isGreaterThan(AT_LEAST);
            assertThat(offsets).isEqualTo(LongStream.range(0, RECORDS).boxed().toList());
            assertThat(metric(consumer.metrics(), "fetch-throttle-time-max")).isPositive();
        }
    }

    /** Each request has a connection of its own, since a throttle mutes the connection. */
    private static AbstractResponse call(AbstractRequest request) throws IOException {
        try (RawClient client = new RawClient(port)) {
            return client.call(request);
        }
    }

    private static CreateTopicsRequest create(int version, boolean validateOnly, String... names) {
        CreateTopicsRequestData request =
                new CreateTopicsRequestData().setTimeoutMs(30_000).setValidateOnly(validateOnly);
        for (String name : names) {
            request.topics()
                    .add(new CreateTopicsRequestData.CreatableTopic()
                            .setName(name)
                            .setNumPartitions(2)
                            .setReplicationFactor((short) 1));
        }
        return new CreateTopicsRequest(request, (short) version);
    }

    private static DeleteTopicsRequest delete(int version, String name) {
        return new DeleteTopicsRequest.Builder(
                        new DeleteTopicsRequestData().setTimeoutMs(30_000).setTopicNames(List.of(name)))
                .build((short) version);
    }

    private static CreatePartitionsRequest grow(int version, String name) {
        CreatePartitionsRequestData request = new CreatePartitionsRequestData().setTimeoutMs(30_000);
        request.topics()
                .add(new CreatePartitionsRequestData.CreatePartitionsTopic()
                        .setName(name)
                        .setCount(3)
                        .setAssignments(null));
        return new CreatePartitionsRequest.Builder(request).build((short) version);
    }

    /** U5.7: the first topic overdraws the bucket for half an hour. */
    @Test
    void mutationsAboveTheQuotaAreRefusedOrThrottledByVersion() throws Exception {
        set("client-id", "raw", "controller_mutation_rate", 0.001);
        assertThat(call(create(7, true, "a", "b")).errorCounts()).isEqualTo(Map.of(Errors.NONE, 2));
        assertThat(call(create(7, false, "a", "b")).errorCounts())
                .isEqualTo(Map.of(Errors.NONE, 1, Errors.THROTTLING_QUOTA_EXCEEDED, 1));
        assertThat(call(create(7, false, "a")).errorCounts()).containsOnlyKeys(Errors.TOPIC_ALREADY_EXISTS);
        assertThat(call(new MetadataRequest.Builder(List.of("automatic"), true).build())
                        .throttleTimeMs())
                .isZero();
        for (AbstractRequest strict : List.of(create(6, false, "b"), grow(3, "a"), delete(5, "a"))) {
            AbstractResponse response = call(strict);
            assertThat(response.errorCounts()).containsOnlyKeys(Errors.THROTTLING_QUOTA_EXCEEDED);
            assertThat(response.throttleTimeMs()).isBetween(1_800_000, 2_000_000);
        }
        assertThat(cluster.image().topic("a").partitions()).hasSize(2);
        assertThat(cluster.image().topic("b")).isNull();
        int throttleMs = 2_000_000;
        for (AbstractRequest permissive : List.of(create(5, false, "b"), grow(2, "a"), delete(4, "a"))) {
            AbstractResponse response = call(permissive);
            assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
            assertThat(response.throttleTimeMs()).isGreaterThan(throttleMs);
            throttleMs = response.throttleTimeMs();
        }
        assertThat(cluster.image().topic("a")).isNull();
        assertThat(cluster.image().topic("b")).isNotNull();
        assertThat(cluster.image().topic("automatic")).isNull();
    }

    /** U5.4, U5.5. */
    @Test
    void requestTimeThrottlesItsClientOnly() throws Exception {
        set("client-id", "raw", "request_percentage", 0.000_001);
        try {
            assertThat(call(PING).throttleTimeMs()).isBetween(1, 1000);
        } finally {
            set("client-id", "raw", "request_percentage", null);
        }
        assertThat(call(PING).throttleTimeMs()).isZero();
    }

    /** U5.8. */
    @Test
    void connectionsAboveTheRateOfTheirAddressAreClosed() throws Exception {
        set("ip", "127.0.0.1", "connection_creation_rate", 1.0);
        try {
            await().pollInterval(Duration.ofMillis(1)).until(() -> !isServed());
        } finally {
            set("ip", "127.0.0.1", "connection_creation_rate", null);
        }
        assertThat(isServed()).isTrue();
    }

    private static boolean isServed() throws IOException {
        try (RawClient client = new RawClient(port)) {
            client.send(PING);
            return !client.closedByPeer();
        }
    }
}
