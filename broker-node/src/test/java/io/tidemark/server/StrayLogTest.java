package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.disks.drive.AssignedLogs;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A starting broker deletes the logs that it has lost while it was away, and keeps those that somebody has brought. */
@Tag("cluster")
class StrayLogTest {
    @TempDir
    private Path root;

    private BrokerCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new BrokerCluster(root, 1, 2, Map.of());
        GroupClients.createTopic(cluster, "orders", 1, 2);
        GroupClients.produce(cluster, "orders", 1, 0, 10);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void delete() throws Exception {
        try (Admin admin = GroupClients.admin(cluster)) {
            TopicId id = cluster.image().topic("orders").id();
            admin.deleteTopics(List.of("orders")).all().get();
            cluster.awaitSameMetadata();
            new OwnAdmin(admin)
                    .order(OwnResource.DELETED, OwnResource.PURGE, id)
                    .get();
        }
    }

    private void awaitFolders(List<String> names) {
        Awaitility.await()
                .untilAsserted(() -> assertThat(
                                cluster.directory(1).toFile().list((folder, name) -> name.startsWith("orders")))
                        .containsExactlyInAnyOrderElementsOf(names));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void folderFromABackupIsSetAside(boolean createdAgain, boolean killed) throws Exception {
        String aside = "orders-0." + cluster.image().topic("orders").id() + "-unknown";
        Path folder = cluster.directory(1).resolve("orders-0");
        Path backup = Files.createDirectory(root.resolve("backup"));
        cluster.stop(1);
        for (String file : folder.toFile().list()) {
            Files.copy(folder.resolve(file), backup.resolve(file));
        }
        String segment = "0".repeat(20) + ".log";
        byte[] records = Files.readAllBytes(backup.resolve(segment));
        cluster.start(1);
        delete();
        awaitFolders(List.of());
        if (createdAgain) {
            GroupClients.createTopic(cluster, "orders", 1, 2);
            GroupClients.produce(cluster, "orders", 1, 0, 30);
            try (Admin admin = GroupClients.admin(cluster)) {
                admin.deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(20)))
                        .all()
                        .get();
            }
        }
        if (killed) {
            cluster.killAndAwaitFence(1);
        } else {
            cluster.stop(1);
        }
        Utils.delete(folder.toFile());
        Files.move(backup, folder);

        cluster.start(1);
        awaitFolders(createdAgain ? List.of(aside, "orders-0") : List.of(aside));
        assertThat(folder.resolveSibling(aside).resolve(segment))
                .isNotEmptyFile()
                .hasBinaryContent(records);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void topicThatWasDeletedMeanwhileIsErased(boolean afterAnUpgrade) throws Exception {
        cluster.stop(1);
        if (afterAnUpgrade) {
            Files.delete(cluster.directory(1).resolve(AssignedLogs.FILE));
        }
        delete();
        cluster.start(1);
        awaitFolders(List.of());
    }
}
