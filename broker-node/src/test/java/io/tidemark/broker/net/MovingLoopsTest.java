package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.fuzz.TestSeed;
import io.tidemark.server.BrokerCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the threads of the brokers' event loops while clients use them. */
@Tag("cluster")
class MovingLoopsTest {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 12;
    private static final int CHANGES = 150;
    private static final int ROUNDS_OF_A_CHANGE = 10;
    private static final Map<String, String> LOOPS = Map.of("num.network.threads", "6", "num.network.threads.min", "1");

    /** The producer is not idempotent and never retries, so nothing would hide a batch that overtakes or is dropped. */
    @Test
    void clientsNoticeNothing(@TempDir Path root) throws Exception {
        Random random = new Random(TestSeed.of("MovingLoopsTest"));
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, LOOPS);
                KafkaProducer<Integer, Integer> producer = producer(cluster);
                KafkaConsumer<Integer, Integer> consumer = new KafkaConsumer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "earliest"),
                        new IntegerDeserializer(),
                        new IntegerDeserializer())) {
            createTopic(cluster);
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                    .toList());
            List<Future<RecordMetadata>> acks = new ArrayList<>();
            int[] read = new int[PARTITIONS];

            int rounds = 0;
            for (int i = 0; i < CHANGES; i++) {
                CompletableFuture<Void> change =
                        cluster.threads(1 + random.nextInt(3)).step(random.nextBoolean());
                for (int end = rounds + ROUNDS_OF_A_CHANGE; rounds < end; rounds++) {
                    for (int partition = 0; partition < PARTITIONS; partition++) {
                        acks.add(producer.send(new ProducerRecord<>(TOPIC, partition, null, rounds)));
                    }
                }
                change.join();
                acks.get(acks.size() - ROUNDS_OF_A_CHANGE * PARTITIONS).get();
                readInOrder(consumer, read);
            }

            for (int i = 0; i < acks.size(); i++) {
                assertThat(acks.get(i).get().offset()).isEqualTo(i / PARTITIONS);
            }
            int all = rounds;
            Awaitility.await().pollInSameThread().untilAsserted(() -> {
                readInOrder(consumer, read);
                assertThat(read).containsOnly(all);
            });
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    @Test
    void loopsShareOneThreadUntilTheyAreSpread(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, LOOPS)) {
            createTopic(cluster);
            List<Long> seen = new ArrayList<>();

            for (boolean more : new boolean[] {false, true, true, true, true, false, false, false}) {
                cluster.threads(1).step(more).join();
                seen.add(IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> threadOf(cluster, partition))
                        .distinct()
                        .count());
            }

            assertThat(seen).containsExactly(1L, 2L, 4L, 6L, 6L, 4L, 2L, 1L);
        }
    }

    private static Thread threadOf(BrokerCluster cluster, int partition) {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        cluster.onLoop(1, TOPIC, partition, host -> thread.complete(Thread.currentThread()));
        return thread.join();
    }

    private static void readInOrder(KafkaConsumer<Integer, Integer> consumer, int[] read) {
        consumer.poll(Duration.ZERO)
                .forEach(record -> assertThat(record.value()).isEqualTo(read[record.partition()]++));
    }

    private static KafkaProducer<Integer, Integer> producer(BrokerCluster cluster) {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers", cluster.bootstrap(),
                        "enable.idempotence", false,
                        "retries", 0,
                        "linger.ms", 0,
                        "batch.size", 100,
                        "max.in.flight.requests.per.connection", 20),
                new IntegerSerializer(),
                new IntegerSerializer());
    }

    private static void createTopic(BrokerCluster cluster) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3)))
                    .all()
                    .get();
        }
        cluster.awaitSameMetadata();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            CompletableFuture<Void> open = new CompletableFuture<>();
            cluster.awaitIsr(TOPIC, partition, 3);
            int leader = cluster.partition(TOPIC, partition).leader();
            cluster.onLoop(leader, TOPIC, partition, host -> host.afterPause(() -> open.complete(null)));
            open.join();
        }
    }
}
