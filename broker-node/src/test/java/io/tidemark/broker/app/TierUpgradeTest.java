package io.tidemark.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.TierConfig;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.quorum.ratis.QuorumHarness;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A topic from metadata level 4 gets the cold tier once the level is raised, and keeps all its records. */
@Tag("long")
class TierUpgradeTest {
    private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "old");
    private static final ConfigResource BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    @Test
    void oldTopicIsTieredOnceItsSettingsAndTheLevelAllowIt(@TempDir Path root) throws Exception {
        QuorumHarness quorum = QuorumHarness.withCoreAtLevel(root, MetadataLevel.TIER - 1);
        try (TieredCluster cluster =
                new TieredCluster(root, settings -> new BrokerCluster(root, quorum, 1, settings))) {
            TopicPartition old = cluster.create("old", Map.of(Tiering.ENABLE, "false", "local.retention.ms", "-1"), 1);
            long end = cluster.produce(old, 100);
            assertThatThrownBy(() -> set(cluster, TOPIC, Tiering.ENABLE, "true"))
                    .hasMessageContaining("local.retention.ms");
            set(cluster, TOPIC, "local.retention.ms", "200");
            assertThatThrownBy(() -> set(cluster, TOPIC, Tiering.ENABLE, "true"))
                    .hasMessageContaining("raise the level");
            assertThat(cluster.files()).isEmpty();

            // Releases without the tier accepted these keys in requests.
            set(cluster, BROKERS, TierConfig.COPIERS, "1");
            set(cluster, BROKERS, TierConfig.READERS, "20");
            FeatureUpdate raise = new FeatureUpdate((short) MetadataLevel.TIER, FeatureUpdate.UpgradeType.UPGRADE);
            cluster.admin()
                    .updateFeatures(Map.of(MetadataLevel.FEATURE, raise), new UpdateFeaturesOptions())
                    .all()
                    .get();
            List<Thread> earlier = uploaders();
            set(cluster, TOPIC, Tiering.ENABLE, "true");
            cluster.awaitCold(old, end);
            cluster.assertReads(old, 0, end);
            assertThat(uploaders())
                    .filteredOn(thread -> !earlier.contains(thread))
                    .hasSize(1);
        }
    }

    private static List<Thread> uploaders() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().contains("-tier-upload"))
                .toList();
    }

    private static void set(TieredCluster cluster, ConfigResource resource, String key, String value) throws Exception {
        AlterConfigOp edit = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(resource, List.of(edit)))
                .all()
                .get();
    }
}
