package io.tidemark.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A test gets the findings of a drill, from real brokers and real clients. */
@Tag("long")
@Tidemark(
        brokers = 3,
        topics = {"safe", "twice", "dropped", "skips-classic", "skips-consumer", "atomic:2", "other"})
class WatchTest {
    private static KafkaProducer<String, String> producer(TidemarkCluster cluster, String... settings) {
        return new KafkaProducer<>(settings(cluster, settings), new StringSerializer(), new StringSerializer());
    }

    private static Map<String, Object> settings(TidemarkCluster cluster, String... more) {
        Map<String, Object> all =
                new HashMap<>(Map.of("bootstrap.servers", cluster.bootstrapServers(), "client.id", "shop"));
        Stream.of(more).map(pair -> pair.split("=", 2)).forEach(pair -> all.put(pair[0], pair[1]));
        return all;
    }

    private static ProducerRecord<String, String> record(String topic, String id) {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, "secret-key", "secret-value");
        record.headers().add("id", id.getBytes(UTF_8));
        return record;
    }

    @Test
    void defaultProducerPassesThroughFaultsAndOtherTopicsAreLeftOut(TidemarkCluster cluster) throws Exception {
        Watch watch = cluster.watch("safe", "header:id");
        try (var producer = producer(cluster, "compression.type=zstd");
                var unwatched = producer(cluster, "acks=0")) {
            unwatched.send(record("other", "a")).get();
            cluster.loseNextResponse(Api.PRODUCE);
            producer.send(record("safe", "a")).get();
            cluster.failNext(Api.PRODUCE, "NOT_ENOUGH_REPLICAS");
            producer.send(record("safe", "b")).get();
            cluster.killLeader("safe", 0);
            producer.send(record("safe", "c")).get();
        }
        watch.assertNoFindings();
        assertThat(watch.json()).contains("\"storedTwice\" : 0").doesNotContain("secret");
    }

    @Test
    void retryWithoutIdempotenceIsStoredTwice(TidemarkCluster cluster) throws Exception {
        Watch watch = cluster.watch("twice", "header:id");
        try (var producer = producer(cluster, "enable.idempotence=false")) {
            cluster.loseNextResponse(Api.PRODUCE);
            producer.send(record("twice", "a")).get();
            producer.send(record("twice", "b")).get();
        }
        assertThatThrownBy(watch::assertNoFindings)
                .hasMessage(
                        "idempotence: shop has no idempotence, and 1 record was stored again with the same header id: set enable.idempotence=true");
        watch.assertNoFindings("idempotence");
    }

    @Test
    void ignoredErrorIsFoundWithoutAnId(TidemarkCluster cluster) {
        Watch watch = cluster.watch("dropped");
        try (var producer = producer(cluster)) {
            cluster.failNext(Api.PRODUCE, "INVALID_RECORD");
            producer.send(record("dropped", "a"));
        }
        assertThat(watch.findings())
                .singleElement()
                .extracting(Watch.Finding::seen)
                .isEqualTo("shop gave up 1 record that a broker had refused with INVALID_RECORD");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void seekIsFoundWithEitherGroupProtocol(String protocol, TidemarkCluster cluster) throws Exception {
        String topic = "skips-" + protocol;
        Watch watch = cluster.watch(topic);
        Map<String, Object> settings = settings(
                cluster,
                "client.id=reader",
                "group.id=" + topic,
                "group.protocol=" + protocol,
                "auto.offset.reset=earliest",
                "enable.auto.commit=false");
        try (var producer = producer(cluster);
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            producer.send(record(topic, "a")).get();
            await().pollInSameThread()
                    .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(4)));
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            for (String id : List.of("b", "c", "d")) {
                producer.send(record(topic, id)).get();
            }
        }
        assertThat(watch.findings()).singleElement().asString().startsWith("group " + topic + " skipped 3 records");
    }

    @Test
    void abortedTransactionCountsOnceAndIsNoMistake(TidemarkCluster cluster) {
        Watch watch = cluster.watch("atomic", "key");
        try (var producer = producer(cluster, "transactional.id=bank")) {
            producer.initTransactions();
            for (Runnable end : List.<Runnable>of(producer::abortTransaction, producer::commitTransaction)) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("atomic", 0, "a", ""));
                producer.send(new ProducerRecord<>("atomic", 1, "b", ""));
                producer.flush();
                end.run();
            }
        }
        watch.assertNoFindings();
        assertThat(watch.json()).contains("\"abortedTransactions\" : 1,", "\"records\" : 4,");
    }

    @Test
    void watchThatHasSeenNothingDoesNotPass(TidemarkCluster cluster) {
        assertThatThrownBy(cluster.watch("misspelled")::assertNoFindings).hasMessageStartingWith("unseen: ");
        assertThatThrownBy(() -> cluster.watch("*")).hasMessageContaining("is no regular expression");
    }
}
