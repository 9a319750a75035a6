package io.tidemark.server;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.drill.AckLedger;
import io.tidemark.drill.SteadyWriter;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class WarmUpTest {
    @Test
    void restartedBrokerReplicatesOutsideTheIsrUntilItIsNeeded(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of("broker.warm.up.max.ms", "30000"))) {
            GroupClients.createTopic(cluster, "t", 1, 3);
            AckLedger ledger = new AckLedger();
            SteadyWriter writer = new SteadyWriter(
                    new TopicPartition("t", 0), ledger, 2_000, SteadyWriter.impatient(cluster.bootstrap()));
            writer.start();
            try {
                await().atMost(PATIENCE).until(() -> ledger.ackedCount() > 0);
                cluster.stop(3);
                File copy = cluster.directory(3)
                        .resolve("t-0/00000000000000000000.log")
                        .toFile();
                long size = copy.length();
                CompletableFuture<Void> ready = CompletableFuture.runAsync(() -> cluster.start(3));
                await().atMost(PATIENCE).until(() -> copy.length() > size);
                long acked = ledger.ackedCount();
                await().atMost(PATIENCE).until(() -> ledger.ackedCount() > acked + 4_000);
                assertThat(cluster.partition("t", 0).isr()).containsExactlyInAnyOrder(1, 2);
                cluster.stop(2);
                assertThat(ready).succeedsWithin(PATIENCE);
            } finally {
                writer.abandon();
            }

            // The warm-up above would also have ended at its time limit. One that is needed asks no loop for its bytes.
            cluster.killAndAwaitFence(3);
            cluster.awaitIsr("t", 0, 1);
            AtomicInteger looks = new AtomicInteger();
            new WarmUp(3, null, cluster::image, () -> looks.incrementAndGet() > 1).run(Long.MAX_VALUE);
            assertThat(looks).as("looks of a broker that a partition needs").hasValue(1);
        }
    }

    @Test
    void lightLoadDoesNotKeepARestartedBrokerOut(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of("broker.warm.up.max.ms", "30000"))) {
            GroupClients.createTopic(cluster, "t", 1, 3);
            AckLedger ledger = new AckLedger();
            SteadyWriter writer = new SteadyWriter(
                    new TopicPartition("t", 0), ledger, 50, SteadyWriter.impatient(cluster.bootstrap()));
            writer.start();
            try {
                await().atMost(PATIENCE).until(() -> ledger.ackedCount() > 0);
                cluster.stop(3);
                long acked = ledger.ackedCount();
                cluster.start(3);

                assertThat(ledger.ackedCount() - acked)
                        .as("writes during the start; a whole warm-up has 1,500")
                        .isLessThan(1_400);
            } finally {
                writer.abandon();
            }
        }
    }

    @Test
    void commitsDoNotKeepARestartedBrokerOut(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of("broker.warm.up.max.ms", "30000"));
                KafkaConsumer<String, String> consumer = GroupClients.consumer(cluster, "classic", "g", "none")) {
            GroupClients.createTopic(cluster, "t", 5, 3);
            // Fifty of these commits a second are 1 MB/s.
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            for (int partition = 0; partition < 5; partition++) {
                offsets.put(new TopicPartition("t", partition), new OffsetAndMetadata(0, "m".repeat(4_000)));
            }
            consumer.commitSync(offsets);
            cluster.awaitIsr(Topic.GROUP_METADATA_TOPIC_NAME, GroupClients.offsetsPartition(cluster, "g"), 3);
            cluster.stop(3);
            consumer.commitSync(offsets);

            CompletableFuture<Void> ready = CompletableFuture.runAsync(() -> cluster.start(3));
            AtomicInteger commits = new AtomicInteger();
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(() -> {
                consumer.commitSync(offsets);
                commits.incrementAndGet();
                return ready.isDone();
            });

            assertThat(ready).isCompleted();
            assertThat(commits)
                    .as("commits during the start; a whole warm-up has up to 1,500")
                    .hasValueLessThan(1_000);
        }
    }
}
