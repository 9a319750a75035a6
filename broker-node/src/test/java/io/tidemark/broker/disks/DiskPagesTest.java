package io.tidemark.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import io.tidemark.console.ConsoleClient;
import io.tidemark.console.ConsoleCluster;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.ReplicaDisk;
import io.tidemark.node.OwnAdmin;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The health port and the console of a broker with three disks, each with the only replica of a partition. */
@Tag("cluster")
class DiskPagesTest {
    @TempDir
    private Path root;

    private ConsoleCluster cluster;

    private void start(boolean secured) throws Exception {
        cluster = new ConsoleCluster(
                root,
                secured,
                Map.of("log.dirs", root.resolve("a") + "," + root.resolve("b") + "," + root.resolve("c")));
        cluster.admin
                .createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1), 1, List.of(1), 2, List.of(1)))))
                .all()
                .get();
        cluster.fill("orders", 0, 60);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ReplicaDisk replica(int partition) {
        return ReplicaDisk.of(cluster.brokers.image(), cluster.brokers.partition("orders", partition))
                .get(0);
    }

    private String failDiskOf(int partition) throws IOException {
        String path = replica(partition).directory();
        Files.move(Path.of(path), Path.of(path + ".away"));
        await().until(() -> replica(partition).offline());
        cluster.brokers.awaitSameMetadata();
        return path;
    }

    private String page(String path) throws IOException {
        try (InputStream in = URI.create("http://127.0.0.1:" + cluster.brokers.healthPort(1) + path)
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private ConsoleClient describer(String user, ResourceType type, String name) throws Exception {
        return cluster.addUser(
                user,
                new AclBinding(
                        new ResourcePattern(type, name, PatternType.LITERAL),
                        new AccessControlEntry("User:" + user, "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW)));
    }

    @Test
    void healthPortExplainsOfflineDisksAndOldCopies() throws Exception {
        start(false);
        assertThat(page("/problems")).isEmpty();
        String path = failDiskOf(0);
        failDiskOf(1);
        assertThat(page("/problems"))
                .contains("'tidemark disk online 1 " + path + "'", "last copy of orders-0")
                .doesNotContain("orders-2");
        assertThat(page("/metrics").lines().filter(line -> line.contains("offline")))
                .contains(
                        "kafka_log_logmanager_offlinelogdirectorycount 2",
                        "kafka_server_replicamanager_offlinereplicacount 2",
                        "kafka_log_logmanager_logdirectoryoffline{logDirectory=\"" + path + "\"} 1");
        assertThat(page("/why?topic=orders&partition=0")).contains("its disk is offline", "disk online 1 " + path);
        assertThat(page("/why?topic=orders&partition=0&format=json"))
                .contains("\"role\":\"offline\"", "\"offlineDisk\":\"" + path);
        assertThat(page("/why?topic=orders&partition=2"))
                .contains("replica 1 is in " + replica(2).directory());

        OwnAdmin orders = new OwnAdmin(cluster.admin);
        orders.setForBroker(1, OwnResource.DISK_FORGET, path).get();
        await().untilAsserted(() -> assertThat(page("/problems").lines().filter(line -> line.contains(path + " ")))
                .singleElement()
                .asString()
                .contains("no replica waits for it", "'tidemark disk format 1 " + path + "'", "log.dirs")
                .doesNotContain("disk online"));
        Files.move(Path.of(path + ".away"), Path.of(path));
        orders.setForBroker(1, OwnResource.DISK_ONLINE, path).get();
        await().untilAsserted(() ->
                assertThat(page("/warnings")).contains("an old copy of a log is kept in " + path + "/orders-0."));
        MoreFiles.deleteRecursively(Path.of(path)
                .toFile()
                .listFiles((folder, name) -> name.endsWith("-old"))[0]
                .toPath());
        assertThat(page("/warnings")).doesNotContain("old copy");
    }

    @Test
    void consoleSaysThatARestoredTopicHasLostACopy() throws Exception {
        start(false);
        String id = cluster.brokers.image().topic("orders").id().toString();
        String path = failDiskOf(0);
        cluster.admin.deleteTopics(List.of("orders")).all().get();
        new OwnAdmin(cluster.admin)
                .setForBroker(1, OwnResource.DISK_FORGET, path)
                .get();
        ConsoleClient console = cluster.console(1);

        console.await(
                "deleted", list -> assertThat(list.at("/rows/0/lostPartitions")).hasToString("[0]"));

        assertThat(new String(
                        console.call("POST", "deleted/" + id + "/restore", "{\"name\":\"orders\"}")
                                .raw()
                                .body(),
                        StandardCharsets.UTF_8))
                .contains("restored the topic orders", "partition 0 of orders lost its last complete copy");
    }

    @Test
    void consoleShowsPathsOnlyWithDescribeOnTheCluster() throws Exception {
        start(true);
        String path = failDiskOf(0);
        ConsoleClient admin = cluster.addUser("admin");
        assertThat(admin.get("topics/orders/partitions/0")
                        .at("/disks/0/offlineDisk")
                        .asText())
                .isEqualTo(path);
        assertThat(admin.get("cluster").toString()).containsOnlyOnce("disk online 1 " + path);
        ConsoleClient reader = describer("reader", ResourceType.TOPIC, "orders");
        for (String call : List.of("cluster", "topics/orders/partitions/0")) {
            assertThat(reader.get(call).toString())
                    .contains("on an offline disk")
                    .doesNotContain(root.toString());
        }
        assertThat(reader.get("topics/orders/partitions/2").toString()).doesNotContain(root.toString());

        ConsoleClient operator = describer("operator", ResourceType.CLUSTER, Resource.CLUSTER_NAME);
        assertThat(operator.get("brokers").at("/brokers/0/disks").findValuesAsText("state"))
                .containsExactlyInAnyOrder("offline", "online", "online");
        assertThat(operator.get("cluster").toString())
                .contains(path + " is offline")
                .doesNotContain("orders");
        new OwnAdmin(cluster.admin)
                .setForBroker(1, OwnResource.DISK_FORGET, path)
                .get();
        operator.await(
                "history",
                history -> assertThat(history.toString())
                        .contains("broker 1 reports: disk " + path + " is offline", "is gone")
                        .doesNotContain("orders-", "\"orders\""));
    }
}
