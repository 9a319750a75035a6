package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.model.fuzz.TestSeed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses transactions and a queue, whose work passes between loops, while the loops change their threads. */
@Tag("cluster")
class FeaturesOnMovingLoopsTest {
    private static final int BROKERS = 3;
    private static final int PARTITIONS = 6;
    private static final int ROUNDS = 40;
    private static final int CHANGES_IN_A_ROW = 3;

    private static BrokerCluster cluster;
    private static TransactionClients clients;

    private final Random random = new Random(TestSeed.of("FeaturesOnMovingLoopsTest"));

    @BeforeAll
    static void start(@TempDir Path root) {
        cluster = new BrokerCluster(
                root,
                1,
                BROKERS,
                Map.of(
                        "num.network.threads",
                        "4",
                        "num.network.threads.min",
                        "1",
                        "offsets.topic.num.partitions",
                        "3"));
        clients = new TransactionClients(cluster);
    }

    @AfterAll
    static void stop() {
        clients.close();
        cluster.close();
        assertThat(cluster.fatal()).isEmpty();
    }

    /** Begins some changes on each broker. They run beside the caller's next request. */
    private CompletableFuture<Void> changeThreads() {
        return CompletableFuture.allOf(IntStream.range(0, BROKERS * CHANGES_IN_A_ROW)
                .mapToObj(i -> cluster.threads(1 + i % BROKERS).step(random.nextBoolean()))
                .toArray(CompletableFuture<?>[]::new));
    }

    @Test
    void readerSeesExactlyTheCommittedTransactions() throws Exception {
        clients.create(new NewTopic("payments", PARTITIONS, (short) BROKERS));
        KafkaProducer<String, String> producer = clients.producer("payer");
        List<String> committed = new ArrayList<>();

        for (int round = 0; round < ROUNDS; round++) {
            changeThreads();
            TransactionClients.begin(producer, "payments", PARTITIONS, "payment " + round);
            CompletableFuture<Void> changes = changeThreads();
            if (round % 3 == 1) {
                producer.abortTransaction();
            } else {
                producer.commitTransaction();
                committed.add("payment " + round);
            }
            changes.join();
        }

        List<String> ofAllPartitions = Collections.nCopies(PARTITIONS, committed).stream()
                .flatMap(List::stream)
                .toList();
        await().pollInSameThread()
                .untilAsserted(() -> assertThat(clients.read("payments")).isEqualTo(ofAllPartitions));
    }

    @Test
    void queueDeliversEachRecordOnce() throws Exception {
        clients.create(new NewTopic("jobs", PARTITIONS, (short) BROKERS));
        QueueClients queue = new QueueClients(clients.admin(), Map.of("bootstrap.servers", cluster.bootstrap()));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            queue.seek("jobs", new TopicPartition("jobs", partition), 0);
        }
        List<ConsumerRecord<String, String>> taken = new ArrayList<>();

        try (KafkaProducer<String, String> producer = queue.producer(Map.of());
                KafkaShareConsumer<String, String> member = queue.member("jobs", Map.of("fetch.max.wait.ms", 20))) {
            for (int round = 0; round < ROUNDS; round++) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    producer.send(new ProducerRecord<>(
                            "jobs", partition, null, String.valueOf(round * PARTITIONS + partition)));
                }
                changeThreads();
                taken.addAll(QueueClients.take(member, PARTITIONS));
                CompletableFuture<Void> changes = changeThreads();
                QueueClients.commit(member);
                changes.join();
            }
        }

        assertThat(QueueClients.values(taken))
                .containsExactlyInAnyOrderElementsOf(QueueClients.numbers(0, ROUNDS * PARTITIONS));
        queue.awaitStart("jobs", ROUNDS);
    }
}
