package io.tidemark.server;

import static io.tidemark.server.TransactionClients.begin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.config.QuorumVoter;
import io.tidemark.node.HttpProbe;
import io.tidemark.tool.status.WhyTool;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Transactions of Kafka's Java client on a real cluster. At {@code transaction.version} 2 it is a new client, at 1 an
 * old one. docs/internals/transaction-tests.md cites these tests.
 */
@Tag("cluster")
class TransactionsTest {
    private static final String STATE = "__transaction_state";

    @Nested
    class NewClient extends Cases {
        NewClient() {
            super(2);
        }

        @Test
        void tx14_producerGoesOnAfterItHasAbortedItsTimedOutTransaction() throws Exception {
            clients.create(new NewTopic("paused", 1, (short) 3));
            KafkaProducer<String, String> producer = clients.producer("paused", 2_000);
            begin(producer, "paused", 1, "late");
            clients.awaitState("paused", TransactionState.COMPLETE_ABORT);

            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("paused", "later"))
                            .get())
                    .hasCauseInstanceOf(InvalidProducerEpochException.class);
            producer.abortTransaction();
            begin(producer, "paused", 1, "next");
            producer.commitTransaction();

            awaitRead("paused", "next");
        }
    }

    @Nested
    class OldClient extends Cases {
        OldClient() {
            super(1);
        }
    }

    @Tag("cluster")
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Cases {
        private final int version;
        BrokerCluster cluster;
        TransactionClients clients;

        Cases(int version) {
            this.version = version;
        }

        @BeforeAll
        void start(@TempDir Path root) {
            cluster = new BrokerCluster(root, 1, 3, Map.of("transaction.version", String.valueOf(version)));

            clients = new TransactionClients(cluster);
        }

        @AfterAll
        void stop() {
            clients.close();
            assertThat(cluster.fatal()).isEmpty();
            cluster.close();
        }

        void awaitRead(String topic, String... values) {
            await().atMost(BrokerCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(clients.read(topic)).containsExactly(values));
        }

        private String why(String topic, int... brokers) {
            String addresses = IntStream.of(brokers)
                    .mapToObj(id -> id + "@127.0.0.1:" + cluster.healthPort(id))
                    .collect(Collectors.joining(","));
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            WhyTool.run(
                    QuorumVoter.parseList(addresses), new PrintStream(out, true, StandardCharsets.UTF_8), topic, "0");
            return out.toString(StandardCharsets.UTF_8);
        }

        private String warnings(int broker) throws InterruptedException {
            List<QuorumVoter> node = QuorumVoter.parseList(broker + "@127.0.0.1:" + cluster.healthPort(broker));
            return HttpProbe.ask(node, "/warnings").get(0).body();
        }

        private void restart(int broker) {
            cluster.start(broker);
            cluster.image()
                    .topics()
                    .values()
                    .forEach(topic -> topic.partitions()
                            .forEach(one -> cluster.awaitIsr(
                                    topic.name(),
                                    one.id().partition(),
                                    one.replicas().size())));
        }

        @Test
        void t4_1_committedRecordsAreReadAndAbortedOnesAreNot() throws Exception {
            clients.create(new NewTopic("atomic", 3, (short) 3));
            KafkaProducer<String, String> producer = clients.producer("atomic");

            begin(producer, "atomic", 3, "a");
            producer.commitTransaction();
            begin(producer, "atomic", 3, "aborted");
            producer.abortTransaction();
            begin(producer, "atomic", 2, "b");
            producer.commitTransaction();

            awaitRead("atomic", "a", "b", "a", "b", "a");
            assertThat(clients.describe("atomic").producerEpoch()).isEqualTo(version == 2 ? 3 : 0);
        }

        @Test
        void t4_2_openTransactionHoldsBackLaterOnesOfItsPartitionOnly() throws Exception {
            clients.create(new NewTopic("held", 2, (short) 3));
            KafkaProducer<String, String> slow = clients.producer("slow");
            KafkaProducer<String, String> quick = clients.producer("quick");
            begin(slow, "held", 1, "slow");
            begin(quick, "held", 2, "quick");
            quick.commitTransaction();

            awaitRead("held", "quick");
            TransactionDescription open = clients.describe("slow");
            String producer = "producer " + open.producerId() + " epoch 0";
            assertThat(why("held", 1, 2, 3))
                    .as("T0.15")
                    .contains(
                            "the last stable offset is 0, and read_committed consumers wait there for the transaction of "
                                    + producer + ", open since offset 0")
                    .contains("its coordinator is broker " + open.coordinatorId())
                    .contains("as coordinator: transactional id slow (" + producer + ") is Ongoing");
            slow.commitTransaction();

            awaitRead("held", "slow", "quick", "quick");
        }

        @Test
        void t4_3_offsetsTakeEffectWithTheirTransaction() throws Exception {
            clients.create(new NewTopic("input", 1, (short) 3));
            TopicPartition input = new TopicPartition("input", 0);
            KafkaProducer<String, String> producer = clients.producer("offsets");
            try (KafkaConsumer<String, String> consumer = clients.consumer(Map.of("group.id", "copier"))) {
                ConsumerGroupMetadata group = consumer.groupMetadata();
                producer.beginTransaction();
                // T5.3: the second commit of a transaction has the sequence of the first.
                producer.sendOffsetsToTransaction(Map.of(input, new OffsetAndMetadata(1)), group);
                producer.sendOffsetsToTransaction(Map.of(input, new OffsetAndMetadata(2)), group);
                // T5.5: the consumer asks for stable offsets, and retries until its timeout.
                assertThatThrownBy(() -> consumer.committed(Set.of(input), Duration.ofMillis(500)))
                        .isInstanceOf(org.apache.kafka.common.errors.TimeoutException.class);
                assertThat(unstableOffset("copier", input)).isNull();

                producer.commitTransaction();
                clients.awaitState("offsets", TransactionState.COMPLETE_COMMIT);
                assertThat(unstableOffset("copier", input).offset()).as("TX18").isEqualTo(2);

                producer.beginTransaction();
                producer.sendOffsetsToTransaction(Map.of(input, new OffsetAndMetadata(3)), group);
                producer.abortTransaction();
                assertThat(consumer.committed(Set.of(input)).get(input).offset())
                        .isEqualTo(2);
            }
        }

        @Test
        void tx19_offsetOfAnAbandonedTransactionBecomesStableAtItsTimeout() throws Exception {
            clients.create(new NewTopic("abandoned", 1, (short) 3));
            TopicPartition input = new TopicPartition("abandoned", 0);
            KafkaProducer<String, String> producer = clients.producer("abandoned", 2_000);
            try (KafkaConsumer<String, String> consumer = clients.consumer(Map.of("group.id", "abandoned"))) {
                consumer.commitSync(Map.of(input, new OffsetAndMetadata(1)));
                producer.beginTransaction();
                producer.sendOffsetsToTransaction(Map.of(input, new OffsetAndMetadata(2)), consumer.groupMetadata());

                assertThat(consumer.committed(Set.of(input)).get(input).offset())
                        .isEqualTo(1);
                assertThat(clients.describe("abandoned").state())
                        .isIn(TransactionState.PREPARE_ABORT, TransactionState.COMPLETE_ABORT);
            }
        }

        @Test
        void t5_3_offsetsOfAFencedProducerAreRefusedForGood() throws Exception {
            clients.create(new NewTopic("zombie", 1, (short) 3));
            Map<TopicPartition, OffsetAndMetadata> offsets =
                    Map.of(new TopicPartition("zombie", 0), new OffsetAndMetadata(1));
            KafkaProducer<String, String> old = clients.producer("zombie");
            try (KafkaConsumer<String, String> consumer = clients.consumer(Map.of("group.id", "zombie"))) {
                old.beginTransaction();
                old.sendOffsetsToTransaction(offsets, consumer.groupMetadata());

                clients.producer("zombie");

                assertThatThrownBy(() -> old.sendOffsetsToTransaction(offsets, consumer.groupMetadata()))
                        .isInstanceOf(ProducerFencedException.class);
            }
        }

        private OffsetAndMetadata unstableOffset(String group, TopicPartition partition) throws Exception {
            return clients.admin()
                    .listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(partition);
        }

        @Test
        void tx18_pendingOffsetsOutliveTheirGroupCoordinator() throws Exception {
            clients.create(new NewTopic("pending", 2, (short) 3));
            List<TopicPartition> input = List.of(new TopicPartition("pending", 0), new TopicPartition("pending", 1));
            List<KafkaProducer<String, String>> producers =
                    List.of(clients.producer("keeps"), clients.producer("drops"));
            try (KafkaConsumer<String, String> consumer = clients.consumer(Map.of("group.id", "moved"))) {
                for (int i = 0; i < 2; i++) {
                    producers.get(i).beginTransaction();
                    producers
                            .get(i)
                            .sendOffsetsToTransaction(
                                    Map.of(input.get(i), new OffsetAndMetadata(7)), consumer.groupMetadata());
                }
                int coordinator = GroupClients.coordinatorOf(
                                cluster, consumer.groupMetadata().groupId())
                        .leader();
                cluster.stop(coordinator);

                producers.get(0).commitTransaction();
                producers.get(1).abortTransaction();

                Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(Set.copyOf(input));
                assertThat(committed.get(input.get(0)).offset()).isEqualTo(7);
                assertThat(committed.get(input.get(1))).isNull();
                restart(coordinator);
            }
        }

        @Test
        void tx26_newIncarnationAbortsAndFencesTheOldOne() throws Exception {
            clients.create(new NewTopic("fenced", 2, (short) 3));
            KafkaProducer<String, String> old = clients.producer("twice");
            begin(old, "fenced", 2, "old");

            KafkaProducer<String, String> successor = clients.producer("twice");
            begin(successor, "fenced", 2, "new");
            successor.commitTransaction();

            assertThatThrownBy(old::commitTransaction).isInstanceOf(ProducerFencedException.class);
            awaitRead("fenced", "new", "new");
        }

        @Test
        void tx14_commitAfterTheTimeoutIsFenced() throws Exception {
            clients.create(new NewTopic("late", 1, (short) 3));
            KafkaProducer<String, String> late = clients.producer("late", 2_000);
            KafkaProducer<String, String> other = clients.producer("behind-late");
            begin(late, "late", 1, "late");
            begin(other, "late", 1, "behind");
            other.commitTransaction();

            awaitRead("late", "behind");

            assertThatThrownBy(late::commitTransaction).isInstanceOf(ProducerFencedException.class);
        }

        @Test
        void t2_3_timeoutAboveTheBrokersLimitIsRefused() {
            assertThatThrownBy(() -> clients.producer("greedy", 900_001))
                    .hasMessageContaining("transaction.max.timeout.ms");
        }

        @Test
        void tx1_markerWaitsForAPartitionWithoutALeader() throws Exception {
            KafkaProducer<String, String> producer = clients.producer("leaderless");
            int away = clients.describe("leaderless").coordinatorId() % 3 + 1;
            clients.create(new NewTopic("alone", Map.of(0, List.of(away))));
            begin(producer, "alone", 1, "committed");
            cluster.stop(away);

            producer.commitTransaction();
            TransactionDescription waiting = clients.describe("leaderless");
            await().untilAsserted(() -> assertThat(why("alone", waiting.coordinatorId()))
                    .containsPattern(
                            "transactional id leaderless .* is PrepareCommit, .* for alone-0 \\(no leader\\)"));
            if (version == 2) {
                // For one kind of client only, since the warning takes five seconds.
                await().atMost(BrokerCluster.PATIENCE)
                        .untilAsserted(() -> assertThat(warnings(waiting.coordinatorId()))
                                .contains("transactional id leaderless", "alone-0 (no leader)"));
            }
            restart(away);
            begin(producer, "alone", 1, "aborted");
            producer.abortTransaction();

            assertThat(waiting.state()).isEqualTo(TransactionState.PREPARE_COMMIT);
            assertThat(waiting.topicPartitions()).containsExactly(new TopicPartition("alone", 0));
            clients.awaitState("leaderless", TransactionState.COMPLETE_ABORT);
            assertThat(clients.read("alone")).containsExactly("committed");
        }

        @Test
        void tx7_openTransactionOutlivesItsCoordinatorAndItsLeader() throws Exception {
            clients.create(new NewTopic("survives", 3, (short) 3));
            KafkaProducer<String, String> producer = clients.producer("survives");
            begin(producer, "survives", 3, "before");
            int coordinator = clients.describe("survives").coordinatorId();

            cluster.kill(coordinator);
            for (int partition = 0; partition < 3; partition++) {
                producer.send(new ProducerRecord<>("survives", partition, "after", "after"));
            }
            producer.commitTransaction();

            awaitRead("survives", "before", "after", "before", "after", "before", "after");
            restart(coordinator);
        }

        @Test
        void tx10_deletedTopicEndsTheDutyAndItsSuccessorGetsNoMarker() throws Exception {
            clients.create(new NewTopic("deleted", 1, (short) 3));
            KafkaProducer<String, String> producer = clients.producer("deleted");
            begin(producer, "deleted", 1, "gone");
            clients.admin().deleteTopics(List.of("deleted")).all().get();
            clients.create(new NewTopic("deleted", 1, (short) 3));

            producer.commitTransaction();

            clients.awaitState("deleted", TransactionState.COMPLETE_COMMIT);
            assertThat(producersOf(new TopicPartition("deleted", 0))).isEmpty();
        }

        private List<ProducerState> producersOf(TopicPartition partition) throws Exception {
            return clients.admin()
                    .describeProducers(List.of(partition))
                    .partitionResult(partition)
                    .get()
                    .activeProducers();
        }

        @Test
        void t2_26_administratorListsAndAbortsATransaction() throws Exception {
            clients.create(new NewTopic("operated", 1, (short) 3));
            TopicPartition partition = new TopicPartition("operated", 0);
            begin(clients.producer("operated"), "operated", 1, "open");
            ProducerState open = producersOf(partition).get(0);

            ListTransactionsOptions filter = new ListTransactionsOptions()
                    .filterStates(List.of(TransactionState.ONGOING))
                    .filterOnTransactionalIdPattern("oper.*");
            // Kafka's client fails this call if it has last read the metadata while another test had stopped a broker.
            try (Admin fresh = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
                assertThat(fresh.listTransactions(filter).all().get())
                        .containsExactly(
                                new TransactionListing("operated", open.producerId(), TransactionState.ONGOING));
            }
            assertThat(open.producerId() % 50).as("T0.7").isEqualTo(Utils.abs("operated".hashCode()) % 50);
            assertThat(open.currentTransactionStartOffset()).hasValue(0);

            // The absurd coordinator epoch must not fence the real coordinator, which ends the transaction below.
            clients.admin()
                    .abortTransaction(new AbortTransactionSpec(
                            partition, open.producerId(), (short) open.producerEpoch(), Integer.MAX_VALUE))
                    .all()
                    .get();
            assertThat(producersOf(partition).get(0).currentTransactionStartOffset())
                    .isEmpty();
            clients.admin().forceTerminateTransaction("operated").result().get();
            assertThat(clients.describe("operated").state()).isEqualTo(TransactionState.EMPTY);
            assertThat(clients.read("operated")).isEmpty();
        }

        @Test
        void t2_1_stateTopicKeepsItsNumberOfPartitions() {
            clients.producer("any");

            assertThatThrownBy(() -> clients.admin()
                            .createPartitions(Map.of(STATE, NewPartitions.increaseTo(51)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(InvalidPartitionsException.class);
        }
    }
}
