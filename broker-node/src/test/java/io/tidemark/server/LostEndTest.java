package io.tidemark.server;

import static io.tidemark.broker.coordinator.share.QueueClients.commit;
import static io.tidemark.broker.coordinator.share.QueueClients.numbers;
import static io.tidemark.broker.coordinator.share.QueueClients.take;
import static io.tidemark.broker.coordinator.share.QueueClients.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.tool.backup.restore.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log loses its committed end in an unclean election, while a share group or the cold tier remembers that end. */
@Tag("long")
class LostEndTest {
    private static final int LEADER = 2;
    private static final int FOLLOWER = 3;

    @TempDir
    static Path root;

    private static TieredCluster cluster;
    private static BrokerCluster brokers;
    private static QueueClients queues;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TieredCluster(
                root,
                3,
                Map.of(
                        "offsets.topic.num.partitions", "1",
                        "transaction.state.log.num.partitions", "1",
                        "share.coordinator.state.topic.num.partitions", "1"));
        brokers = cluster.brokers();
        queues = new QueueClients(cluster.admin(), Map.of("bootstrap.servers", brokers.bootstrap()));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        assertThat(brokers.fatal()).isEmpty();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(BrokerCluster.PATIENCE).ignoreExceptions().until(condition);
    }

    private static TopicPartition create(String topic, boolean tiered) {
        return cluster.create(
                topic,
                Map.of(
                        "remote.storage.enable", String.valueOf(tiered),
                        "local.retention.ms", "-2",
                        "min.insync.replicas", "1"),
                LEADER,
                FOLLOWER);
    }

    /** All records that are written from here on are lost by {@link #electFollower}. */
    private static void stopFollower(TopicPartition partition) {
        brokers.stop(FOLLOWER);
        brokers.awaitIsr(partition.topic(), 0, 1);
    }

    private static void electFollower(TopicPartition partition) {
        brokers.stop(LEADER);
        brokers.start(FOLLOWER);
        await(() -> {
            cluster.admin()
                    .electLeaders(ElectionType.UNCLEAN, Set.of(partition))
                    .all()
                    .get();
            return brokers.partition(partition.topic(), 0).leader() == FOLLOWER;
        });
        brokers.start(LEADER);
        await(() -> brokers.image().topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(state -> state.isr().size() == state.replicas().size()));
    }

    @ParameterizedTest(name = "the operator has skipped the lost records: {0}")
    @ValueSource(booleans = {false, true})
    void q4_16_queueDeliversWhatWasWrittenAfterTheLoss(boolean skipped) throws Exception {
        String queue = "jobs-" + skipped;
        TopicPartition partition = create(queue, false);
        queues.seek(queue, 0);
        queues.write(queue, numbers(0, 90));
        stopFollower(partition);
        queues.write(queue, numbers(90, 100));
        if (skipped) {
            queues.seek(queue, 100);
        } else {
            queues.workOff(queue, 100);
        }

        electFollower(partition);
        queues.write(queue, numbers(100, 120));

        assertThat(queues.stored(queue).startOffset()).isEqualTo(90);
        assertThat(queues.stored(queue).lag()).contains(20L);
        try (KafkaShareConsumer<String, String> member =
                queues.member(queue, Map.of("share.acknowledgement.mode", "explicit"))) {
            List<ConsumerRecord<String, String>> held = take(member, 1);
            assertThat(values(held)).isEqualTo(numbers(100, 120));

            // Q4.17: a description in a later leader epoch does not fence the leader, which would lose its locks.
            replaceFormerLeader(partition);
            assertThat(queues.stored(queue).startOffset()).isEqualTo(90);
            held.forEach(member::acknowledge);
            commit(member);
        }
    }

    /** Begins a leader epoch without an election. */
    private static void replaceFormerLeader(TopicPartition partition) throws Exception {
        int epoch = brokers.partition(partition.topic(), 0).leaderEpoch();
        cluster.admin()
                .alterPartitionReassignments(
                        Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(FOLLOWER, 1)))))
                .all()
                .get();
        await(() -> brokers.partition(partition.topic(), 0).leaderEpoch() > epoch);
        brokers.awaitSameMetadata();
    }

    @Test
    void q4_17_queueThatIsBackedUpBeforeAMemberFetchesDeliversWhatWasWrittenAfterTheLoss() {
        TopicPartition partition = create("restored", false);
        queues.seek("restored", 0);
        queues.write("restored", numbers(0, 90));
        stopFollower(partition);
        queues.write("restored", numbers(90, 100));
        queues.workOff("restored", 100);
        electFollower(partition);
        queues.write("restored", numbers(100, 120));

        Shell shell = Shell.of(brokers);
        shell.run(0, "backup create --exclude orders", root.resolve("backup"));
        shell.run(0, "backup restore --topic restored --replace --yes", root.resolve("backup"));

        assertThat(values(queues.workOff("restored", 1))).isEqualTo(numbers(100, 120));
    }

    @Test
    void q4_16_acceptedRecordsBeforeTheLossStayAccepted() throws Exception {
        TopicPartition partition = create("gaps", false);
        queues.seek("gaps", 0);
        queues.write("gaps", numbers(0, 90));
        stopFollower(partition);
        queues.write("gaps", numbers(90, 100));
        try (KafkaShareConsumer<String, String> member =
                queues.member("gaps", Map.of("share.acknowledgement.mode", "explicit"))) {
            take(member, 100)
                    .forEach(record -> member.acknowledge(
                            record, record.offset() == 5 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT));
            commit(member);
        }

        electFollower(partition);
        queues.write("gaps", numbers(100, 120));

        assertThat(queues.stored("gaps").startOffset()).isEqualTo(5);
        assertThat(queues.stored("gaps").lag()).contains(21L);
        List<String> delivered = values(queues.workOff("gaps", 21));
        assertThat(delivered).startsWith("5").endsWith("119").hasSize(21);
    }

    @Test
    void h8_uploadedTransactionStaysCommittedWhenItsMarkerIsLost() throws Exception {
        TopicPartition partition = create("orders", true);
        try (KafkaProducer<byte[], byte[]> producer = cluster.producer(Map.of("transactional.id", "id"))) {
            producer.initTransactions();
            producer.beginTransaction();
            LongStream.range(0, 40)
                    .forEach(offset -> producer.send(new ProducerRecord<>("orders", TieredCluster.value(offset))));
            producer.flush();
            stopFollower(partition);
            producer.commitTransaction();
        }
        await(() -> cluster.offset(partition, OffsetSpec.latestTiered()) > 0);

        electFollower(partition);

        await(() -> cluster.offset(partition, OffsetSpec.latest()) > 40);
        List<Long> all = LongStream.range(0, 40).boxed().toList();
        assertThat(cluster.read(partition, 0)).map(ConsumerRecord::offset).isEqualTo(all);
        queues.set(ConfigResource.Type.TOPIC, "orders", "local.retention.ms", "1");
        cluster.awaitCold(partition, 40);
        assertThat(cluster.read(partition, 0)).map(ConsumerRecord::offset).isEqualTo(all);
    }
}
