package io.tidemark.broker.health.lag;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.broker.net.RawClient;
import io.tidemark.console.ConsoleClient;
import io.tidemark.console.ConsoleCluster;
import io.tidemark.model.fuzz.TestSeed;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.server.Scrape;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the measured lag with a ledger of all records, across transactions, trimming, an idle partition and failovers. */
@Tag("long")
class LagDrillTest {
    private static final int PARTITIONS = 12;
    private static final int ROUNDS = 6;

    private final Random random = new Random(TestSeed.of("LagDrillTest"));

    /** By partition, the timestamps of the records that a consumer has to read. Each is a batch of its own. */
    private final List<NavigableMap<Long, Long>> ledger = Stream.<NavigableMap<Long, Long>>generate(TreeMap::new)
            .limit(PARTITIONS)
            .toList();

    private ConsoleCluster cluster;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        cluster = new ConsoleCluster(root, false);
        cluster.topic("orders", PARTITIONS);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void eachSampleEqualsTheLedger() throws Exception {
        try (KafkaProducer<String, String> producer =
                cluster.producer(Map.of("transactional.id", "t", "linger.ms", 0))) {
            producer.initTransactions();
            for (int round = 0; round < ROUNDS; round++) {
                transact(producer, false);
                transact(producer, true);
                transact(producer, random.nextBoolean());
                Map<Integer, Long> ends = settledEnds();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    if (round == 0 || random.nextBoolean()) {
                        cluster.commit(
                                "billing", "orders", partition, Math.max(0, ends.get(partition) - random.nextInt(8)));
                    }
                }
                if (round % 2 == 1) {
                    cluster.brokers.killAndAwaitFence(round / 2 + 1);
                    compare(cluster.console((round / 2 + 1) % 3 + 1), ends);
                    cluster.brokers.start(round / 2 + 1);
                    cluster.console(1)
                            .await(
                                    "cluster",
                                    all -> assertThat(all.path("problems")).isEmpty());
                } else {
                    compare(cluster.console(1), ends);
                }
            }
        }
    }

    /** Partition 0 stays idle. */
    private void transact(KafkaProducer<String, String> producer, boolean commits) throws Exception {
        producer.beginTransaction();
        for (int i = 0; i < 15; i++) {
            long timeMs = System.currentTimeMillis() - random.nextInt(86_400_000);
            RecordMetadata written = producer.send(
                            new ProducerRecord<>("orders", random.nextInt(1, PARTITIONS), timeMs, "k", "v"))
                    .get();
            if (commits) {
                ledger.get(written.partition()).put(written.offset(), timeMs);
            }
        }
        if (commits) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    private Map<Integer, Long> settledEnds() throws Exception {
        Awaitility.await("all markers")
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> cluster.admin
                        .describeTransactions(List.of("t"))
                        .description("t")
                        .get()
                        .state()
                        .name()
                        .startsWith("COMPLETE"));
        Map<Integer, Long> ends = new HashMap<>();
        cluster.admin
                .listOffsets(IntStream.range(0, PARTITIONS)
                        .boxed()
                        .collect(Collectors.toMap(i -> new TopicPartition("orders", i), i -> OffsetSpec.latest())))
                .all()
                .get()
                .forEach((partition, end) -> ends.put(partition.partition(), end.offset()));
        return ends;
    }

    /** Waits for a sample without an unknown lag. A wrong figure in any sample fails at once. */
    private void compare(ConsoleClient console, Map<Integer, Long> ends) {
        long sinceMs = System.currentTimeMillis();
        Awaitility.await("a whole sample").atMost(BrokerCluster.PATIENCE).until(() -> {
            ConsoleClient.Answer answer = console.call("GET", "groups/billing", "");
            long atMs = answer.status() == 200 ? answer.ok().path("measuredMs").asLong() : 0;
            int known = 0;
            for (JsonNode row : atMs > sinceMs ? answer.ok().at("/partitions/rows") : List.<JsonNode>of()) {
                if (row.at("/lag/records").isNumber()) {
                    int partition = row.path("partition").asInt();
                    Map.Entry<Long, Long> first = ledger.get(partition)
                            .ceilingEntry(row.path("committed").asLong());
                    assertThat(List.of(
                                    row.at("/lag/records").asLong(),
                                    Math.round(1_000 * row.at("/lag/seconds").asDouble())))
                            .as("%s, %s", row, TestSeed.option())
                            .isEqualTo(
                                    first == null
                                            ? List.of(0L, 0L)
                                            : List.of(ends.get(partition) - first.getKey(), atMs - first.getValue()));
                    known++;
                }
            }
            return known == PARTITIONS;
        });
    }

    @Test
    void heldLostAndUnknownRecordsAreNamed() throws Exception {
        ConsoleClient console = cluster.console(1);
        cluster.admin
                .createTopics(List.of(new NewTopic("single", Map.of(0, List.of(3)))))
                .all()
                .get();
        cluster.commit("billing", "single", 0, 0);
        try (KafkaProducer<String, String> producer = cluster.producer(Map.of("transactional.id", "t"))) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int batch = 0; batch < 10; batch++) {
                producer.send(new ProducerRecord<>("single", "v")).get();
            }
            console.await(
                    "groups/billing",
                    group -> assertThat(group.findValuesAsText("heldBy"))
                            .anyMatch(words -> words.endsWith("open since offset 0")));
            producer.abortTransaction();
        }
        console.await(
                "groups/billing",
                group -> assertThat(group.at("/group/lag/records").asText()).isEqualTo("0"));

        cluster.fill("single", 0, 10);
        cluster.admin
                .deleteRecords(Map.of(new TopicPartition("single", 0), RecordsToDelete.beforeOffset(14)))
                .all()
                .get();
        console.await(
                "groups/billing",
                group -> assertThat(group.at("/group/lag/lost").asInt())
                        .as("without the aborted records and their marker")
                        .isEqualTo(3));
        String lag = "kafka_consumergroup_lag{consumergroup=\"billing\",topic=\"single\",partition=\"0\"}";
        assertThat(metrics()).containsEntry(lag, 7.0).containsEntry(lag.replace("_lag", "_current_offset"), 0.0);

        cluster.brokers.killAndAwaitFence(3);
        console.await(
                "groups/billing",
                group -> assertThat(group.at("/partitions/rows/0/lag/records").isNull())
                        .isTrue());
        assertThat(metrics().keySet())
                .noneMatch(name -> name.contains("consumergroup_lag"))
                .anyMatch(name -> name.contains("unknown_partitions"));
    }

    @Test
    void refusedCommitLeavesEachOffsetOnce() throws Exception {
        cluster.fill("orders", 0, 200);
        cluster.commit("billing", "orders", 0, 1);
        int coordinator = GroupClients.coordinatorOf(cluster.brokers, "billing").leader();
        new QueueClients(cluster.admin, Map.of())
                .set(ConfigResource.Type.TOPIC, "__consumer_offsets", "min.insync.replicas", "3");
        cluster.brokers.killAndAwaitFence(coordinator % 3 + 1);
        ConsoleClient console = cluster.console(coordinator);
        console.await(
                "groups/billing/seek?to=end",
                effect -> assertThat(effect.path("skipped").asInt()).isPositive());
        assertThat(console.call("POST", "groups/billing/seek", "{'to':'end','confirm':'billing'}")
                        .status())
                .isEqualTo(503);

        long sinceMs = System.currentTimeMillis();
        console.await(
                "groups/billing",
                group -> assertThat(group.path("measuredMs").asLong()).isGreaterThan(sinceMs));
        assertThat(console.get("groups/billing").findValuesAsText("committed"))
                .hasSize(PARTITIONS)
                .containsOnlyOnce("1");
        try (RawClient client = new RawClient(cluster.brokers
                .image()
                .broker(coordinator)
                .interBrokerEndpoint()
                .port())) {
            OffsetFetchResponse all = (OffsetFetchResponse) client.call(OffsetFetchRequest.Builder.forTopicNames(
                            new OffsetFetchRequestData()
                                    .setGroups(List.of(new OffsetFetchRequestGroup()
                                            .setGroupId("billing")
                                            .setTopics(null))),
                            false)
                    .build());
            assertThat(all.group("billing").topics())
                    .flatMap(topic -> topic.partitions())
                    .hasSize(1);
        }
    }

    private Map<String, Double> metrics() {
        return Scrape.metrics(cluster.brokers.healthPort(
                GroupClients.coordinatorOf(cluster.brokers, "billing").leader()));
    }
}
