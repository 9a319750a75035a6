package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.server.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last release has copied its controller's file into the metadata. After the upgrade, that file counts as it is now. */
@Tag("long")
class UpgradeOfDefaultsTest {
    private static final String UNCLEAN = "unclean.leader.election.enable";
    private static final String UNDO = "undo.retention.ms";
    private static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

    @Test
    void copiedValueFollowsTheFileAndRequestedOneStays(@TempDir Path data) throws Exception {
        Release release = Release.require(Release.LAST, data);
        try (ProcessCluster cluster = ProcessCluster.ofOneBroker(
                data, "set controller " + UNCLEAN + "=true", "set controller " + UNDO + "=9000")) {
            cluster.succeeds("format", release);
            cluster.succeeds("up", release);
            try (Admin admin = cluster.admin()) {
                AlterConfigOp shorter = new AlterConfigOp(new ConfigEntry(UNDO, "7000"), AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(Map.of(CLUSTER, List.of(shorter)))
                        .all()
                        .get();
                assertThat(value(admin, UNCLEAN)).isEqualTo("true");
            }
            cluster.succeeds("down", release);
            Files.writeString(
                    cluster.inventory,
                    Files.readString(cluster.inventory).replace(UNCLEAN + "=true", UNCLEAN + "=false"));
            cluster.succeeds("up");
            try (Admin admin = cluster.admin()) {
                FeatureUpdate latest =
                        new FeatureUpdate((short) MetadataLevel.LATEST, FeatureUpdate.UpgradeType.UPGRADE);
                admin.updateFeatures(Map.of(MetadataLevel.FEATURE, latest), new UpdateFeaturesOptions())
                        .all()
                        .get();
                Awaitility.await("the value of the file")
                        .atMost(ProcessCluster.PATIENCE)
                        .until(() -> "false".equals(value(admin, UNCLEAN)));
                assertThat(value(admin, UNDO)).isEqualTo("7000");
            }
            assertThat(cluster.succeeds("health").output())
                    .contains("a request has set " + UNDO + "=7000, which overrides the file of controller");
        }
    }

    private static String value(Admin admin, String key) throws Exception {
        return admin.describeConfigs(List.of(CLUSTER))
                .all()
                .get()
                .get(CLUSTER)
                .get(key)
                .value();
    }
}
