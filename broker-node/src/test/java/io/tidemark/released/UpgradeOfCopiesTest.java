package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.server.ProcessCluster;
import io.tidemark.server.TieredCluster;
import io.tidemark.tls.SecretFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The last release writes a cold tier and a backup of the cluster east, and mirrors it to west. This build takes over one
 * cluster after the other, and goes on with all three copies. Until the level is raised, the release must read what this
 * build has added to them.
 */
@Tag("long")
class UpgradeOfCopiesTest {
    private static final String TOPIC = "cold";
    private static final int STEP = 100;

    @TempDir
    Path data;

    private int written;

    @Test
    void backupsTierAndMirrorOfTheReleaseGoOn() throws Exception {
        Release release = Release.require(Release.LAST, data);
        Path store = Files.createDirectory(data.resolve("store"));
        Path backups = data.resolve("backups");
        String[] tier = TieredCluster.settings(store).entrySet().stream()
                .map(setting -> "set broker " + setting)
                .toArray(String[]::new);
        try (ProcessCluster east = ProcessCluster.ofOneBroker(data.resolve("east"), tier);
                ProcessCluster west = ProcessCluster.ofOneBroker(data.resolve("west"), tier);
                Upgrade ofEast = new Upgrade(east, connection(east));
                Upgrade ofWest = new Upgrade(west, connection(west))) {
            for (ProcessCluster cluster : List.of(east, west)) {
                cluster.succeeds("format", release);
                cluster.succeeds("up", release);
            }
            Path source = data.resolve("east.properties");
            SecretFile.write(source, Map.of("bootstrap.servers", east.bootstrap()));
            NewTopic topic = new NewTopic(TOPIC, 1, (short) 1)
                    .configs(Map.of("remote.storage.enable", "true", "local.retention.ms", "200"));
            ofEast.admin.createTopics(List.of(topic)).all().get();
            QueueClients clients = new QueueClients(ofEast.admin, connection(east));
            writeColdRecords(clients);
            east.tidemark("backup create " + backups, release);
            west.tidemark("mirror start east --from " + source, release);
            west.tidemark("mirror status east --wait 120", release);

            // A newer copy follows an older source, and restores what the release has written.
            ofWest.upgrade(1);
            west.tidemark("backup restore " + backups + " --topic cold --as of-backup");
            assertHas(west, "of-backup");
            String eastId = east.succeeds("cluster-id").output().strip();
            west.tidemark("backup restore " + store + " --tier-of " + eastId + " --topic cold --as of-store");
            assertHas(west, "of-store");
            writeColdRecords(clients);

            ofEast.upgrade(1);
            assertHas(east, TOPIC);
            writeColdRecords(clients);
            east.tidemark("backup create " + backups);

            ofEast.goBack(1, release);
            assertHas(east, TOPIC);
            east.tidemark("tier verify", release);
            east.tidemark("backup restore " + backups + " --topic cold --as by-release", release);
            assertHas(east, "by-release");

            ofEast.upgrade(1);
            ofEast.raise();
            ofWest.raise();
            writeColdRecords(clients);
            east.tidemark("backup create " + backups);
            east.tidemark("backup restore " + backups + " --topic cold --as of-all-backups");
            assertHas(east, "of-all-backups");
            east.tidemark("tier verify");
            west.tidemark("mirror status east --wait 120");
            west.tidemark("mirror switch east --admin " + source);
            assertHas(west, TOPIC);
        }
    }

    private static Map<String, Object> connection(ProcessCluster cluster) {
        return Map.of("bootstrap.servers", cluster.bootstrap());
    }

    /** Returns once the new records have left the broker's disk. */
    private void writeColdRecords(QueueClients clients) {
        clients.write(TOPIC, QueueClients.numbers(written, written + STEP));
        written += STEP;
        TopicPartition partition = new TopicPartition(TOPIC, 0);
        Awaitility.await("a local start of " + written)
                .atMost(ProcessCluster.PATIENCE)
                .until(() -> clients.admin()
                                .listOffsets(Map.of(partition, OffsetSpec.earliestLocal()))
                                .partitionResult(partition)
                                .get()
                                .offset()
                        == written);
    }

    /** Asserts that the topic has each record that was written so far, at its offset. */
    private void assertHas(ProcessCluster cluster, String topic) {
        List<String> read = new ArrayList<>();
        TopicPartition partition = new TopicPartition(topic, 0);
        try (var consumer =
                new KafkaConsumer<>(connection(cluster), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            Awaitility.await()
                    .atMost(ProcessCluster.PATIENCE)
                    .pollInSameThread()
                    .untilAsserted(() -> {
                        consumer.poll(QueueClients.POLL).forEach(record -> read.add(record.value()));
                        assertThat(read).as(topic).isEqualTo(QueueClients.numbers(0, written));
                    });
            assertThat(consumer.position(partition)).isEqualTo(written);
        }
    }
}
