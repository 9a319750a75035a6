package io.tidemark.broker.storage.compaction;

import static io.tidemark.server.StoredLog.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.server.StoredLog;
import io.tidemark.server.TransactionClients;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Transactions and deleted keys leave nothing behind, in a user's topic and in those of the coordinators (G1.13,
 * G1.64). {@code -Dbounded.transactions=1000} gives each of the 20 producers that many at first, and then nine times as
 * many.
 */
@Tag("long")
class BoundedLogsTest {
    private static final int PRODUCERS = 20;
    private static final int TRANSACTIONS_EACH = Integer.getInteger("bounded.transactions", 20);
    private static final int DELETED_KEYS = TRANSACTIONS_EACH * 50;
    private static final TopicPartition TABLE = new TopicPartition("table", 0);
    private static final TopicPartition OFFSETS = new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0);
    private static final TopicPartition STATES = new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, 0);

    /** Each producer may leave a marker, five empty batches, and an empty batch before each of them. */
    private static final int MOST_BYTES_A_PRODUCER = 1_100;

    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
    private int transactions;
    private int deletedKeys;

    @Test
    void tenTimesTheWorkLeavesTheSameSize(@TempDir Path root) throws Exception {
        Map<String, String> settings = Map.of(
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1",
                "log.roll.ms", "2000",
                "log.cleaner.backoff.ms", "500",
                "log.cleaner.delete.retention.ms", "500");
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, settings);
                TransactionClients clients = new TransactionClients(cluster)) {
            clients.create(new NewTopic(TABLE.topic(), 1, (short) 3).configs(Map.of("cleanup.policy", "compact")));
            IntStream.range(0, PRODUCERS).forEach(number -> producers.add(clients.producer("app-" + number)));

            for (int times : List.of(1, 9)) {
                transact(times * TRANSACTIONS_EACH);
                writeAndDelete(cluster, times * DELETED_KEYS);
                for (TopicPartition partition : List.of(TABLE, OFFSETS, STATES)) {
                    for (int broker = 1; broker <= 3; broker++) {
                        awaitLiveRecords(StoredLog.of(cluster, broker, partition));
                    }
                }
            }

            for (int broker = 1; broker <= 3; broker++) {
                cluster.stop(broker);
                cluster.start(broker);
                for (TopicPartition partition : List.of(TABLE, OFFSETS, STATES)) {
                    cluster.awaitIsr(partition.topic(), 0, 3);
                }
            }
            String last = String.valueOf(transactions);
            assertThat(clients.read(TABLE.topic())).hasSize(PRODUCERS).containsOnly(last);
            for (int number = 0; number < PRODUCERS; number++) {
                assertThat(GroupClients.committed(cluster, "classic", "app-" + number, TABLE.topic(), 1))
                        .containsEntry(TABLE, new OffsetAndMetadata(transactions));
            }
            transact(2);
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    /** Every fifth transaction follows an aborted one. */
    private void transact(int count) throws Exception {
        int first = transactions + 1;
        transactions += count;
        List<Callable<Void>> work = new ArrayList<>();
        for (int number = 0; number < PRODUCERS; number++) {
            KafkaProducer<String, String> producer = producers.get(number);
            String name = "app-" + number;
            work.add(() -> {
                for (int value = first; value <= transactions; value++) {
                    if (value % 5 == 0) {
                        begin(producer, name, 0);
                        producer.flush();
                        producer.abortTransaction();
                    }
                    begin(producer, name, value);
                    producer.commitTransaction();
                }
                return null;
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(PRODUCERS);
        try {
            for (Future<Void> done : threads.invokeAll(work)) {
                done.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @SuppressWarnings("removal")
    private static void begin(KafkaProducer<String, String> producer, String name, int value) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(TABLE.topic(), name, String.valueOf(value)));
        producer.sendOffsetsToTransaction(Map.of(TABLE, new OffsetAndMetadata(value)), new ConsumerGroupMetadata(name));
    }

    private void writeAndDelete(BrokerCluster cluster, int keys) {
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", cluster.bootstrap()));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (String value : new String[] {"secret", null}) {
                for (int key = deletedKeys; key < deletedKeys + keys; key++) {
                    producer.send(new ProducerRecord<>(TABLE.topic(), "person-" + key, value));
                }
            }
        }
        deletedKeys += keys;
    }

    /** Each of the three logs has one live record for each producer. */
    private void awaitLiveRecords(StoredLog log) throws IOException {
        eventually(() -> {
            List<String> records = log.records();
            assertThat(records.size()).as("records in %s", log).isBetween(PRODUCERS, 2 * PRODUCERS);
            assertThat(records).noneMatch(record -> record.endsWith("=null") || record.startsWith("person-"));
            assertThat(log.bytes()).as("bytes in %s", log).isLessThan(PRODUCERS * MOST_BYTES_A_PRODUCER);
        });
        System.out.printf(
                "%s: %d records in %d bytes after %d commits and %d deleted keys%n",
                log.directory().getParent().getFileName() + "/"
                        + log.directory().getFileName(),
                log.records().size(),
                log.bytes(),
                PRODUCERS * transactions,
                deletedKeys);
    }
}
