package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows the effect of each topic key of the cold tier, on topics with five segments of one record. */
@Tag("long")
class TierKeysTest {
    private static TieredCluster cluster;

    @BeforeAll
    static void start(@TempDir Path root) throws IOException {
        cluster = new TieredCluster(root, 1, Map.of());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void uploadedSegmentsLeaveTheDiskForTheirSizeOrAge() throws Exception {
        TopicPartition log = filled("local", Map.of("local.retention.bytes", "1"));
        await(log, OffsetSpec.earliestLocal(), 4);
        set(log, "local.retention.ms", "1");
        await(log, OffsetSpec.earliestLocal(), 5);
        cluster.assertReads(log, 0, 5);
    }

    @Test
    void uploadsWaitForALagOrAreStopped() throws Exception {
        TopicPartition stopped = filled("stopped", Map.of("remote.log.copy.disable", "true"));
        TopicPartition lagging =
                filled("lagging", Map.of("remote.copy.lag.ms", "3600000", "remote.copy.lag.bytes", "3000"));
        await(filled("prompt", Map.of()), OffsetSpec.latestTiered(), 3);
        await(lagging, OffsetSpec.latestTiered(), 1);
        assertThat(cluster.offset(stopped, OffsetSpec.latestTiered())).isEqualTo(-1);

        set(lagging, "remote.copy.lag.ms", "1");
        set(stopped, "remote.log.copy.disable", "false");
        await(lagging, OffsetSpec.latestTiered(), 3);
        await(stopped, OffsetSpec.latestTiered(), 3);
    }

    @Test
    void turningTheTierOffNeedsConsentAndKeepsTheLocalRecords() throws Exception {
        TopicPartition log = filled("off", Map.of("local.retention.bytes", "1"));
        await(log, OffsetSpec.earliestLocal(), 4);
        assertThatThrownBy(() -> set(log, "remote.storage.enable", "false"))
                .hasMessageContaining("remote.log.delete.on.disable");
        set(log, "remote.log.delete.on.disable", "true");
        cluster.assertReads(log, 0, 5);
        set(log, "remote.storage.enable", "false");
        await(log, OffsetSpec.earliest(), 4);
        cluster.assertReads(log, 4, 5);
    }

    private static TopicPartition filled(String topic, Map<String, String> own) {
        Map<String, String> settings = new HashMap<>(own);
        settings.putAll(Map.of("internal.segment.bytes", "1500", "local.retention.ms", "-2"));
        TopicPartition log = cluster.create(topic, settings, 1);
        for (int i = 0; i < 5; i++) {
            cluster.produce(log, 1);
        }
        return log;
    }

    private static void await(TopicPartition log, OffsetSpec which, long offset) {
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .untilAsserted(() ->
                        assertThat(cluster.offset(log, which)).as("%s", log).isEqualTo(offset));
    }

    private static void set(TopicPartition log, String key, String value) throws Exception {
        AlterConfigOp edit = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.TOPIC, log.topic()), List.of(edit)))
                .all()
                .get();
    }
}
