package io.tidemark.tool.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads, compacts and moves a copy while a mirror writes to it. Each test has a mirror and a topic of its own name. */
@Tag("long")
class CopyInUseTest {
    @TempDir
    static Path root;

    private static BrokerCluster source;
    private static BrokerCluster copy;
    private static Shell atSource;
    private static Shell atCopy;
    private static Path file;

    @BeforeAll
    static void start() throws IOException {
        source = new BrokerCluster(
                root.resolve("source"),
                1,
                1,
                Map.of(
                        "log.cleaner.backoff.ms",
                        "3600000",
                        "transaction.state.log.replication.factor",
                        "1",
                        "transaction.state.log.min.isr",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1"));
        copy = new BrokerCluster(root.resolve("copy"), 1, 2, Map.of("log.cleaner.backoff.ms", "100"));
        atSource = Shell.of(source);
        atCopy = Shell.of(copy);
        file = Files.writeString(root.resolve("source.properties"), "bootstrap.servers=" + source.bootstrap());
    }

    @AfterAll
    static void stop() {
        copy.close();
        source.close();
        assertThat(copy.fatal()).isEmpty();
    }

    private static void mirror(String name, String options) {
        atSource.run(0, "topic create --partitions 1 --replication-factor 1 " + name + options);
        atCopy.run(0, "mirror start " + name + " --replication-factor 1 --topics " + name + " --from", file);
        copy.awaitSameMetadata();
        atCopy.run(0, "mirror status --wait 30 " + name);
    }

    /** M15. Without a policy for resets, the consumer throws at a truncation or an offset out of range. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void consumerThatIsAheadOfTheCopyWaits(boolean withEpoch) {
        String topic = "early-" + withEpoch;
        mirror(topic, "");
        Map<String, Object> settings = new HashMap<>(atCopy.client());
        settings.put("auto.offset.reset", "none");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            int epoch = withEpoch ? source.partition(topic, 0).leaderEpoch() : -1;
            consumer.assign(List.of(partition));
            consumer.seek(partition, new OffsetAndMetadata(2, Optional.of(epoch), ""));
            for (String value : List.of("a", "b", "c")) {
                assertThat(consumer.poll(Duration.ofSeconds(1))).isEmpty();
                atSource.run(0, "produce " + topic, value);
            }
            assertThat(consumer.poll(BrokerCluster.PATIENCE))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("c");
        }
    }

    @Test
    void copyCompactsTransactionsAndMovesToAnotherBroker() throws Exception {
        mirror("keys", " --config cleanup.policy=compact --config segment.ms=100 --config min.cleanable.dirty.ratio=0");
        int target = 3 - copy.partition("keys", 0).leader();
        Map<String, Object> settings = new HashMap<>(atSource.client());
        settings.put("transactional.id", "keys");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                Admin admin = Admin.create(atCopy.client())) {
            producer.initTransactions();
            write(producer, "first");
            admin.alterPartitionReassignments(Map.of(
                            new TopicPartition("keys", 0), Optional.of(new NewPartitionReassignment(List.of(target)))))
                    .all()
                    .get();
            write(producer, "second");
            await().atMost(BrokerCluster.PATIENCE)
                    .until(() -> copy.partition("keys", 0).leader() == target);
            write(producer, "third");
        }
        atCopy.run(0, "mirror verify keys");
        atCopy.run(0, "mirror switch keys --admin", file);
    }

    /** Overwrites one key, last in an aborted transaction, and waits until the copy has only its committed value. */
    private static void write(KafkaProducer<String, String> producer, String value) {
        for (String written : List.of("replaced", value, "aborted")) {
            producer.beginTransaction();
            assertThat(producer.send(new ProducerRecord<>("keys", "key", written)))
                    .succeedsWithin(BrokerCluster.PATIENCE);
            if (written.equals("aborted")) {
                producer.abortTransaction();
            } else {
                producer.commitTransaction();
            }
        }
        await().atMost(BrokerCluster.PATIENCE)
                .untilAsserted(() -> assertThat(atCopy.values("keys")).containsExactly(value));
    }
}
