package io.tidemark.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Grouped;
import org.awaitility.Awaitility;

/**
 * The clients that {@link MigrationRecipeTest} moves: a producer of orders, an exactly-once Streams application that counts
 * them by item, and a group that reads the orders and the counts. Each {@link #work} must go on where the last has ended.
 */
final class Shop {
    static final String ORDERS = "shop-orders";
    static final String COUNTS = "shop-counts";
    private static final int ITEMS = 5;

    private int nextOrder;

    /**
     * Starts the clients, expects a hundred new orders and their counts once each, and stops the clients.
     *
     * @param state the local state of the Streams application
     */
    void work(Map<String, String> login, Path state) throws Exception {
        try (KafkaStreams counter = new KafkaStreams(counting(), counterSettings(login, state))) {
            counter.start();
            List<String> expected = order(login);
            assertThat(read(login, expected)).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    private static Topology counting() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(ORDERS)
                .groupBy((key, order) -> "item-" + Integer.parseInt(order) % ITEMS, Grouped.as("items"))
                .count()
                .toStream()
                .mapValues((item, count) -> item + "=" + count)
                .to(COUNTS);
        return builder.build();
    }

    private static StreamsConfig counterSettings(Map<String, String> login, Path state) {
        Map<String, Object> settings = new HashMap<>(login);
        settings.put("application.id", "shop-counter");
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("state.dir", state.toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("repartition.purge.interval.ms", 100);
        // Without a cache, every order gives a count.
        settings.put("statestore.cache.max.bytes", 0);
        // Streams does not leave its group, so its next start waits for this timeout.
        settings.put("session.timeout.ms", 10_000);
        return new StreamsConfig(settings);
    }

    /** Returns the orders, and the counts that they must lead to. */
    private List<String> order(Map<String, String> login) throws Exception {
        List<String> expected = new ArrayList<>();
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                new HashMap<String, Object>(login), new StringSerializer(), new StringSerializer())) {
            for (int end = nextOrder + 100; nextOrder < end; nextOrder++) {
                String order = String.valueOf(nextOrder);
                producer.send(new ProducerRecord<>(ORDERS, order, order)).get();
                expected.add(order);
                expected.add("item-" + nextOrder % ITEMS + "=" + (nextOrder / ITEMS + 1));
            }
        }
        return expected;
    }

    private static List<String> read(Map<String, String> login, List<String> expected) {
        Map<String, Object> settings = new HashMap<>(login);
        settings.putAll(Map.of(
                "group.id", "shop-billing", "auto.offset.reset", "earliest", "isolation.level", "read_committed"));
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(ORDERS, COUNTS));
            Awaitility.await()
                    .pollInSameThread()
                    .atMost(ProcessCluster.PATIENCE)
                    .untilAsserted(() -> {
                        consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
                        assertThat(values).containsAll(expected);
                    });
            consumer.commitSync();
        }
        return values;
    }
}
