package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.tool.backup.restore.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that what a release has stored opens whole. The resources in {@code stored/} are clusters that each release has
 * written, once after {@code kill -9} and once after a clean stop. If this test fails, mend the product and leave those files
 * as they are.
 *
 * <p>To add the release 0.7, append it to {@link Release#ALL}, add its features to {@link StoredContent}, and run {@code mvn
 * -Dtest=StoredDataTest -Dstored.freeze=7 test}.
 */
@Tag("cluster")
class StoredDataTest {
    @TempDir
    Path data;

    @BeforeAll
    static void freezeIfAsked(@TempDir Path work) throws Exception {
        Integer minor = Integer.getInteger("stored.freeze");
        if (minor != null) {
            new Freezer(minor, work).freeze();
        }
    }

    static List<String> frozen() throws IOException {
        try (Stream<Path> files = Files.list(StoredCluster.ARCHIVES)) {
            return files.filter(Files::isRegularFile)
                    .map(MoreFiles::getNameWithoutExtension)
                    .sorted()
                    .toList();
        }
    }

    @Test
    void everyReleaseIsFrozen() throws IOException {
        for (int minor = 1; minor <= Release.ALL.size(); minor++) {
            assertThat(frozen()).contains("0." + minor + "-killed", "0." + minor + "-stopped");
        }
    }

    @ParameterizedTest
    @MethodSource("frozen")
    void clusterOpensWhole(String name) throws Exception {
        try (StoredCluster cluster = new StoredCluster(name, data)) {
            cluster.startController();
            assertThat(cluster.migrate())
                    .singleElement()
                    .asString()
                    .endsWith(cluster.minor < 5 ? "to level 6" : "needs no migration");
            startBrokersAndCheck(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1-killed", "0.4-stopped"})
    void migrationWaitsForItsCommandAndSurvivesAKillAfterEachStep(String name) throws Exception {
        try (StoredCluster cluster = new StoredCluster(name, data)) {
            cluster.startController();
            cluster.openBrokers();
            assertThatThrownBy(cluster::registerBrokers).hasMessageContaining("tidemark cluster migrate");
            ClusterImage stored = cluster.image();
            cluster.kill();

            cluster.startController();
            cluster.migrate();
            assertThat(cluster.image().level()).isEqualTo(MetadataLevel.LOWEST);
            assertThat(stored.level()).isLessThan(MetadataLevel.LOWEST);
            cluster.kill();

            cluster.startController();
            assertThat(cluster.migrate()).containsExactly("the metadata needs no migration");
            cluster.openBrokers();
            cluster.kill();

            cluster.startController();
            cluster.openBrokers();
            cluster.registerBrokers();
            cluster.kill();

            cluster.startController();
            startBrokersAndCheck(cluster);
        }
    }

    private void startBrokersAndCheck(StoredCluster cluster) throws Exception {
        cluster.openBrokers();
        cluster.registerBrokers();
        Map<String, Object> connection = Map.of("bootstrap.servers", cluster.address(1));
        try (Admin admin = Admin.create(connection)) {
            Upgrade.awaitReplicasInSync(admin);
            StoredContent content = new StoredContent(new QueueClients(admin, connection));
            content.check(cluster.minor);
            if (cluster.minor >= 4) {
                assertThat(content.values("mirrored")).isEqualTo(StoredContent.VALUES);
                new Shell(connection).run(0, "backup restore -t trimmed --as restored", data.resolve("backup"));
                assertThat(content.values("restored")).isEqualTo(StoredContent.VALUES.subList(5, 20));
            }
            Upgrade.raising(admin).get();
        }
        assertThat(cluster.image().level()).isEqualTo(MetadataLevel.LATEST);
    }
}
