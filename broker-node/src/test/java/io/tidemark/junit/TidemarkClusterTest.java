package io.tidemark.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Each fault has its effect when its call returns, and a test finds the cluster whole again. */
@Tag("long")
@Tidemark(brokers = 3, topics = "orders:3", settings = "num.partitions=2", bootstrapProperty = "own.servers")
class TidemarkClusterTest {
    private static TidemarkCluster cluster;

    @BeforeAll
    static void remember(TidemarkCluster given) {
        cluster = given;
    }

    private static Map<String, Object> client(String... more) {
        Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", System.getProperty("own.servers")));
        Stream.of(more).map(pair -> pair.split("=", 2)).forEach(pair -> all.put(pair[0], pair[1]));
        return all;
    }

    private static long write(String topic, String... settings) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(client(settings), new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(topic, 1, null, "v"))
                    .get()
                    .offset();
        }
    }

    @Test
    void writesDoNotWaitForTheDisk() throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        try (Admin admin = Admin.create(client())) {
            assertThat(admin.describeConfigs(List.of(broker))
                            .values()
                            .get(broker)
                            .get()
                            .get("log.durability")
                            .value())
                    .isEqualTo("replicated");
        }
    }

    private static List<Integer> isr() throws Exception {
        try (Admin admin = Admin.create(client())) {
            return admin
                    .describeTopics(List.of("orders"))
                    .allTopicNames()
                    .get()
                    .get("orders")
                    .partitions()
                    .get(1)
                    .isr()
                    .stream()
                    .map(node -> node.id())
                    .toList();
        }
    }

    @BeforeEach
    void clusterIsWhole() throws Exception {
        assertThat(isr()).hasSize(3);
        assertThat(cluster.waitingFaults()).isZero();
    }

    @Test
    void recordsSurviveEveryFaultOfTheirLeader() throws Exception {
        long first = write("orders");
        int killed = cluster.killLeader("orders", 1);
        assertThat(isr()).hasSize(2).doesNotContain(killed);
        cluster.start(killed);
        int moved = cluster.moveLeader("orders", 1);
        assertThat(cluster.leader("orders", 1)).isEqualTo(moved);
        cluster.pause(moved);
        assertThat(cluster.leader("orders", 1)).isNotIn(moved, -1);
        cluster.resume(moved);
        assertThat(isr()).hasSize(3);
        cluster.stop(cluster.leader("orders", 1));
        assertThat(write("orders")).isEqualTo(first + 1);
        assertThat(cluster.history()).contains("killLeader(orders, 1)", "broker " + killed + " lost");
    }

    @Test
    void lostResponseWasAppliedAndAFailedRequestWasNot() throws Exception {
        cluster.createTopic("once");
        assertThat(write("once")).isZero();
        cluster.failNext(Api.PRODUCE, KafkaError.INVALID_RECORD);
        assertThatThrownBy(() -> write("once")).hasCauseInstanceOf(InvalidRecordException.class);
        cluster.loseNextResponse(Api.PRODUCE);
        assertThat(write("once")).isEqualTo(1);
        cluster.loseNextResponse(Api.PRODUCE);
        assertThat(write("once", "enable.idempotence=false"))
                .as("behind its duplicate")
                .isEqualTo(3);
        cluster.loseNextResponse(Api.FETCH);
        write("once");
        assertThat(cluster.waitingFaults()).as("replication meets no fault").isOne();
    }

    @Test
    void coordinatorsAreKilled() throws Exception {
        try (Admin admin = Admin.create(client());
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        client("transactional.id=t"), new StringSerializer(), new StringSerializer())) {
            admin.alterConsumerGroupOffsets("g", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            producer.initTransactions();
            int ofGroup = admin.describeConsumerGroups(List.of("g"))
                    .all()
                    .get()
                    .get("g")
                    .coordinator()
                    .id();
            assertThat(cluster.killCoordinator("g")).isEqualTo(ofGroup);
            int ofTransaction = admin.describeTransactions(List.of("t"))
                    .description("t")
                    .get()
                    .coordinatorId();
            assertThat(cluster.killTransactionCoordinator("t")).isEqualTo(ofTransaction);
        }
    }

    @Nested
    @Tag("long")
    class Mistakes {
        @Test
        void areExplained(TidemarkCluster shared) {
            assertThat(shared).isSameAs(cluster);
            assertThatThrownBy(() -> cluster.kill(4)).hasMessage("there is no broker 4, only [1, 2, 3]");
            assertThatThrownBy(() -> cluster.start(1)).hasMessage("broker 1 is running");
            assertThatThrownBy(() -> cluster.killLeader("orders", 3)).hasMessage("there is no partition orders-3");
            assertThatThrownBy(() -> cluster.createTopic("a:b")).hasMessageContaining("NAME[:PARTITIONS]");
            assertThatThrownBy(() -> cluster.createTopic("orders")).hasMessageContaining("exists");
            assertThatThrownBy(() -> cluster.failNext(Api.FETCH, "OOPS")).hasMessageContaining("no error of Kafka");
            Stream.of(Api.values()).forEach(cluster::loseNextResponse);
            Stream.of(KafkaError.values()).forEach(error -> cluster.failNext(Api.FETCH, error));
            assertThat(cluster.waitingFaults()).isEqualTo(Api.values().length + KafkaError.values().length);
        }
    }

    @Nested
    @Tag("long")
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @Tidemark(brokers = 3, topics = "t", bootstrapProperty = "inner.servers")
    class NewCluster {
        private final String servers = System.getProperty("inner.servers");

        @Test
        void firstGroupAndTransactionMayComeAfterAFault(TidemarkCluster own) throws Exception {
            own.killLeader("t", 0);
            assertThat(own.history()).contains("process gone").doesNotContain("controlled shutdown");
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
                assertThat(admin.listConsumerGroupOffsets("g")
                                .partitionsToOffsetAndMetadata()
                                .get())
                        .isEmpty();
                assertThat(admin.fenceProducers(List.of("t")).producerId("t").get())
                        .isNotNegative();
            }
        }
    }
}
