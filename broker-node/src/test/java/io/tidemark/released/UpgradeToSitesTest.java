package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.RackSettings;
import io.tidemark.server.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of the last release runs in the layout of config/two-sites.conf, with a cold tier. It is upgraded and converted
 * as docs/operating/sites.md says, rolled, and backed up while one site is lost.
 */
@Tag("long")
class UpgradeToSitesTest {
    private static final String TOPIC = ProcessCluster.TOPIC;

    @TempDir
    Path data;

    @Test
    void clusterWithoutTheKeysAboutRacksIsConvertedAndSurvivesASite() throws Exception {
        Release release = Release.require(Release.LAST, data);
        try (ProcessCluster cluster = ProcessCluster.inTwoSites(
                data,
                "set broker remote.log.storage.url="
                        + Files.createDirectory(data.resolve("cold")).toUri())) {
            cluster.succeeds("format", release);
            cluster.succeeds("up", release);
            try (Upgrade upgrade = new Upgrade(cluster, Map.of("bootstrap.servers", cluster.bootstrap()));
                    KafkaProducer<String, String> producer = cluster.producer()) {
                NewTopic topic = new NewTopic(TOPIC, 2, (short) 4)
                        .configs(Map.of("remote.storage.enable", "true", "segment.ms", "1000"));
                upgrade.admin.createTopics(List.of(topic)).all().get();
                write(producer);
                assertThat(fails(cluster, "racks")).contains("RECORDS CAN BE LOST in orders");

                upgrade.upgrade(1);
                cluster.succeeds("quorum transfer 101");
                cluster.succeeds("roll");
                upgrade.raise();
                setKeys(upgrade.admin);
                await(() -> assertThat(cluster.succeeds("racks").output())
                        .containsPattern("east +1 2 +101 +no record is lost; writes pause for about 14 s")
                        .containsPattern("witness +103 +nothing happens"));

                assertThat(cluster.cluster("check --no-load --json").output())
                        .contains("If it is lost, no record is lost");

                cluster.succeeds("roll");
                write(producer);
                assertThat(cluster.run("metadata-log.sh", "dump").output()).doesNotContain("WaiveRacks");
                assertThat(cluster.succeeds("safe-to-stop 3 4").output())
                        .contains("no record is lost; writes pause for about 14 s in 2 of 2 partitions");

                for (int node : List.of(3, 4, 102)) {
                    cluster.succeeds("kill " + node);
                }
                write(producer);
                await(() -> assertThat(fails(cluster, "health")).contains("commits in east alone since"));
                assertThat(cluster.cluster("why " + TOPIC + " 0").output()).contains("commits in east alone since");
                assertThat(cluster.run("metadata-log.sh", "why " + TOPIC + " 0").output())
                        .contains("commits in east alone");
                assertThat(fails(cluster, "racks")).contains("RECORDS WOULD BE LOST NOW");
                cluster.tidemark("backup create " + data.resolve("backups"));

                cluster.succeeds("up");
                upgrade.checkReplicas();
                cluster.succeeds("racks");
                cluster.tidemark("tier verify");
                assertThat(cluster.tidemark("consume " + TOPIC + " --until end")
                                .lines()
                                .filter("value"::equals))
                        .hasSize(6);
            }
        }
    }

    private static void setKeys(Admin admin) throws Exception {
        List<AlterConfigOp> keys = Stream.of(
                        new ConfigEntry(RackSettings.MIN, "2"), new ConfigEntry(RackSettings.WAIVE, "10000"))
                .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), keys))
                .all()
                .get();
    }

    private static void write(KafkaProducer<String, String> producer) throws Exception {
        for (int partition = 0; partition < 2; partition++) {
            producer.send(new ProducerRecord<>(TOPIC, partition, null, "value")).get();
        }
    }

    private static String fails(ProcessCluster cluster, String command) throws Exception {
        ProcessCluster.Run run = cluster.cluster(command);
        assertThat(run.status()).as(run.output()).isOne();
        return run.output();
    }

    private static void await(ThrowingRunnable expectation) {
        Awaitility.await().atMost(ProcessCluster.PATIENCE).untilAsserted(expectation);
    }
}
