package io.tidemark.tool.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.store.Store;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.Scrape;
import io.tidemark.server.TieredCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store outlives its cluster: that returns from old copies of its directories (H15), or not at all (W12). */
@Tag("long")
class TierDisastersTest {
    private static final Map<String, String> ONE_BROKER = Map.of(
            "transaction.state.log.replication.factor",
            "1",
            "transaction.state.log.min.isr",
            "1",
            "transaction.state.log.num.partitions",
            "1");

    @TempDir
    private Path root;

    @Test
    void clusterFromOldCopiesLeavesTheStoreAloneUntilItAdopts() throws Exception {
        try (TieredCluster cluster = new TieredCluster(root, 1, ONE_BROKER)) {
            BrokerCluster nodes = cluster.brokers();
            Shell shell = Shell.of(nodes);
            TopicPartition orders = cluster.create("orders", Map.of(), 1);
            cluster.awaitCold(orders, cluster.produce(orders, 40));
            nodes.stop(1);
            copy(nodes.directory(1), root.resolve("old-broker"));
            Runnable oldControllers = nodes.quorum().backup(root.resolve("old-controllers"));
            nodes.start(1);
            cluster.awaitCold(orders, cluster.produce(orders, 40));
            cluster.awaitCold(orders, cluster.produce(orders, 40));
            nodes.stop(1);
            List<String> files = cluster.files();

            Files.move(nodes.directory(1), root.resolve("lost-broker"));
            Files.move(root.resolve("old-broker"), nodes.directory(1));
            oldControllers.run();
            nodes.start(1);
            Awaitility.await()
                    .atMost(BrokerCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    Scrape.get(nodes.healthPort(1), "/problems").body())
                            .contains("orders-0", "tier adopt"));
            assertThat(shell.run(1, "tier verify").out()).contains("newer manifests");
            assertThat(shell.run(0, "tier adopt --dry-run").out()).containsPattern("orders +0 +40 +0 +120");
            assertThat(shell.run(2, "tier adopt").err()).contains("--yes");
            assertThat(shell.run(1, "tier status").out()).contains("tier adopt");
            assertThat(cluster.files()).isEqualTo(files);

            assertThat(shell.run(0, "tier adopt --yes").out()).contains("adopted 1 partition");
            cluster.awaitCold(orders, 120);
            cluster.awaitCold(orders, cluster.produce(orders, 40));
            cluster.assertReads(orders, 0, 160);
            shell.run(0, "tier status");
            shell.run(0, "tier verify");
        }
    }

    @Test
    void newClusterRestoresFromTheStoreAlone() throws Exception {
        Path store;
        List<String> records;
        Path oldest;
        TopicPartition orders;
        try (TieredCluster lost = new TieredCluster(root.resolve("lost"), 1, ONE_BROKER)) {
            store = lost.store();
            orders = lost.create("orders", Map.of("retention.ms", "-1"), 1);
            lost.awaitCold(orders, lost.produce(orders, 40));
            lost.admin()
                    .deleteRecords(Map.of(orders, RecordsToDelete.beforeOffset(5)))
                    .all()
                    .get();
            Shell.of(lost.brokers()).run(0, "topic grow orders -p 2");
            abortOneAndCommitOne(lost);
            lost.awaitCold(orders, 44);
            records = Shell.of(lost.brokers()).records("orders");
            oldest = store.resolve(lost.files().stream()
                    .filter(name -> name.contains("/objects/"))
                    .findFirst()
                    .orElseThrow());
        }
        try (TieredCluster fresh = new TieredCluster(root.resolve("fresh"), 1, ONE_BROKER)) {
            Shell shell = Shell.of(fresh.brokers());
            assertThat(shell.run(1, "backup restore --at -1s", store).err()).contains("only its newest state");
            assertThat(shell.run(1, "backup restore --tier-of other", store).err())
                    .contains("no cold tier of");
            assertThat(shell.run(0, "backup restore", store).err()).contains("a cold tier lacks groups");
            fresh.awaitCold(orders, 44);
            assertThat(shell.records("orders")).hasSize(36).isEqualTo(records);
            assertThat(fresh.brokers().image().topic("orders").partitions()).hasSize(2);
            assertThat(fresh.brokers().image().topicConfig("orders", "retention.ms"))
                    .isEqualTo("-1");
            assertThat(fresh.brokers().image().topicConfig("orders", "delete.retention.ms"))
                    .as("nobody has set it")
                    .isNull();

            Files.delete(oldest);
            assertThat(shell.run(1, "backup restore -t orders --as rest", store).err())
                    .contains("is missing", "--id tier");
            shell.run(0, "backup restore -t orders --as rest --id tier -c remote.storage.enable=false", store);
            assertThat(shell.records("rest")).hasSizeBetween(1, 35).isSubsetOf(records);
        }
    }

    @Test
    void restoreRefusesToUploadIntoTheFolderThatItReads() throws Exception {
        try (TieredCluster cluster = new TieredCluster(root.resolve("own"), 1, ONE_BROKER)) {
            TopicPartition orders = cluster.create("orders", Map.of(), 1);
            cluster.awaitCold(orders, cluster.produce(orders, 40));
            Shell shell = Shell.of(cluster.brokers());
            String restore = "backup restore -t orders --as again";
            Path link = Files.createSymbolicLink(root.resolve("link"), cluster.store());
            for (Path location : List.of(cluster.store(), link)) {
                assertThat(shell.run(1, restore, location).err()).contains("the folder that this restore reads");
            }
            assertThat(cluster.brokers().image().hiddenTopics()).isEmpty();
            shell.run(0, restore + " -c remote.storage.enable=false", cluster.store());

            try (Store from = Store.open(cluster.store().toString());
                    Store copy = Store.openOrCreate(root.resolve("copy").toString())) {
                for (String file : cluster.files()) {
                    if (!file.contains("/store-id/")) {
                        copy.put(file, from.get(file));
                    }
                }
            }
            shell.run(0, restore + "-cold", root.resolve("copy"));
        }
    }

    private static void abortOneAndCommitOne(TieredCluster cluster) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = cluster.producer(Map.of("transactional.id", "t"))) {
            producer.initTransactions();
            for (Runnable end : List.<Runnable>of(producer::abortTransaction, producer::commitTransaction)) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders", 0, null, TieredCluster.value(0)))
                        .get();
                end.run();
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
