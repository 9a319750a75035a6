package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.app.BrokerCluster;
import io.tidemark.model.metadata.ClusterImage;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every release must restore the backups of all earlier ones. The folder {@code backup-0.4} has a full and an incremental
 * backup of the cluster of {@link ClusterRestoreTest}. Never change it; a release with a new format adds a folder.
 */
@Tag("cluster")
class ReleasedBackupTest {
    private static BrokerCluster cluster;
    private static Shell shell;

    static Path backup() throws URISyntaxException {
        return Path.of(ReleasedBackupTest.class.getResource("backup-0.4").toURI());
    }

    @BeforeAll
    static void restore(@TempDir Path root) throws URISyntaxException {
        cluster = LoginCluster.start(root, 1, LoginCluster.ONE_BROKER);
        shell = Shell.of(cluster);
        shell.run(0, "backup restore -r 1", backup());
    }

    @AfterAll
    static void stop() {
        cluster.close();
        assertThat(cluster.fatal()).isEmpty();
    }

    @Test
    void backupOfTheFirstFormatIsRestoredWhole() {
        assertThat(LoginCluster.login(cluster, "shop", "secret").records("orders"))
                .satisfiesExactly(
                        first -> assertThat(first)
                                .contains(
                                        "\"offset\":1,",
                                        "\"key\":null,\"value\":\"a\"",
                                        "{\"key\":\"h\",\"value\":null}"),
                        second -> assertThat(second).contains("\"offset\":2,", "\"key\":\"\",\"value\":\"b\""));
        assertThat(shell.values("payments")).containsExactly("committed", "committed");
        assertThat(shell.values("table")).containsExactly("1", "4");
        assertThat(shell.run(0, "group describe billing").out()).containsPattern("orders +0 +2");
        assertThat(shell.run(0, "group describe workers").out()).containsPattern("orders +0 +2");
        ClusterImage image = cluster.image();
        assertThat(image.topicConfig("table", "cleanup.policy")).isEqualTo("compact");
        assertThat(image.topicConfig("table", "retention.ms")).isEqualTo("-1");
        assertThat(image.topicConfig("table", "max.message.bytes")).isEqualTo("2000000");
        assertThat(image.access().quotas().values())
                .containsExactly(Map.of("producer_byte_rate", 1e6, "consumer_byte_rate", 2e6));
    }

    /** A backup of a restored cluster lacked the restored records in itadventurer/kafka-backup 127. */
    @Test
    void restoredClusterIsBackedUpAndRestoredInTurn(@TempDir Path folder) {
        shell.run(0, "produce emptied", "new");
        shell.run(0, "backup create", folder);
        for (String topic : List.of("table", "emptied")) {
            shell.run(0, "backup restore -t " + topic + " --as again-" + topic, folder);
            assertThat(shell.records("again-" + topic)).isNotEmpty().isEqualTo(shell.records(topic));
        }
    }
}
