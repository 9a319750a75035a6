package io.tidemark.tool.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.store.Store;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Contents;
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
    private static String report;

    static Path backup() throws URISyntaxException {
        return Path.of(ReleasedBackupTest.class.getResource("backup-0.4").toURI());
    }

    @BeforeAll
    static void restore(@TempDir Path root) throws URISyntaxException {
        cluster = LoginCluster.start(root, 1, LoginCluster.ONE_BROKER);
        shell = Shell.of(cluster);
        report = shell.run(0, "backup restore -r 1", backup()).out();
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

    @Test
    void restoreListsTheSettingsThatItAdds() {
        assertThat(report)
                .contains(
                        "added retention.ms=-1 to the topics emptied, orders, payments, table",
                        "added message.max.bytes=2000000 to the cluster",
                        "added share.isolation.level=read_committed to the group workers");
    }

    /** Release 0.4 wrote no number of the cluster's topics, and took the defaults from one broker. */
    @Test
    void addedSettingThatCanDeleteRecordsIsNamed(@TempDir Path folder) throws Exception {
        Store released = Store.open(backup().toString());
        Backups copy = new Backups(Store.open(folder.toString()));
        for (Store.Entry file : released.list("packs/")) {
            copy.store().put(file.name(), released.get(file.name()));
        }
        Catalog last =
                new Backups(released).load(new Backups(released).catalogs().lastKey());
        Contents leaked = new Contents(
                Map.of("retention.ms", "3600000", "retention.bytes", "5000"),
                last.contents().topics(),
                List.of(),
                List.of(),
                List.of(),
                List.of(new Contents.Settings("BROKER", "1", Map.of("log.retention.bytes", "5000"))));
        copy.write(new Catalog(last.summary(), leaked, last.pieces(), last.runs(), 0), null);

        Shell.Result result = shell.run(0, "backup restore -r 1 -t orders --as leaked --json", folder);
        assertThat(result.err())
                .contains(
                        "adds retention.ms=3600000 to the topic leaked, which can delete records",
                        "retention.bytes=5000 as a default, which was a setting of broker 1");
        assertThat(result.json().get("addedSettings").findValuesAsText("key")).containsExactly("retention.ms");
        assertThat(cluster.image().topicConfig("leaked", "retention.bytes")).isNull();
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
