package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.quorum.files.KeyframeFile;
import io.tidemark.quorum.ratis.HarnessClient;
import io.tidemark.quorum.ratis.QuorumAdmin;
import io.tidemark.quorum.ratis.QuorumHarness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers whose controllers were made anew from an image. */
@Tag("long")
class LostMajorityTest {
    @TempDir
    private Path root;

    @Test
    void brokersThatWereToldNoMoreThanTheImageGoOnAndComeBack() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 3, 3, Map.of())) {
            GroupClients.createTopic(cluster, "orders", 1, 3);
            GroupClients.produce(cluster, "orders", 1, 0, 10);
            cluster.stop(3);
            Path image = saved(cluster);
            cluster.quorum().beginAnew(image);
            // Two of them never stopped, the third is started under the new controllers.
            cluster.start(3);
            cluster.awaitIsr("orders", 0, 3);
            GroupClients.produce(cluster, "orders", 1, 10, 20);
            cluster.stop(1);
            cluster.start(1);
            cluster.awaitIsr("orders", 0, 3);
            everyRecordIsThere(cluster);
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    private static void everyRecordIsThere(BrokerCluster cluster) {
        Set<String> read = new HashSet<>();
        try (KafkaConsumer<String, String> consumer = GroupClients.consumer(cluster, "classic", "g", "earliest")) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            Awaitility.await("all records").atMost(BrokerCluster.PATIENCE).until(() -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> read.add(record.value()));
                return read.size() >= 20;
            });
        }
        assertThat(read).hasSize(20);
    }

    /** The state of a controller that has all that the brokers were told. */
    private Path saved(BrokerCluster cluster) {
        Awaitility.await("a controller that has what the brokers have")
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> cluster.quorum().server(102).image().index()
                        >= cluster.image().index());
        return cluster.quorum().export(102, root.resolve("saved"));
    }

    /** As by a wrong directory mounted on the controllers' machines. */
    @Test
    void aRunningBrokerEndsWhenItsControllersBelongToAnotherCluster() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 3, 1, Map.of())) {
            GroupClients.createTopic(cluster, "kept", 1, 1);
            cluster.quorum().beginOtherCluster();
            Awaitility.await("the broker gives up")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> !cluster.fatal().isEmpty());
            assertThat(cluster.fatal().get(0))
                    .contains(cluster.directory(1).toString(), "belong to another cluster, not to");
            assertThat(cluster.directory(1).resolve("kept-0")).isDirectory();
        }
    }

    /** Whether the controllers' log has grown past what the brokers were told before they meet. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void controllersThatBeginWithNothingMakeNoBrokerDeleteItsData(boolean grown) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 3, 2, Map.of())) {
            for (int i = 0; i < 10; i++) {
                GroupClients.createTopic(cluster, "kept" + i, 1, 2);
            }
            Awaitility.await("both have the last one")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> Files.isDirectory(cluster.directory(1).resolve("kept9-0"))
                            && Files.isDirectory(cluster.directory(2).resolve("kept9-0")));
            cluster.stop(2);
            long told = cluster.image().index();
            cluster.quorum().beginEmpty();
            if (grown) {
                growPast(told + 100, cluster.quorum());
            }
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> cluster.start(2))
                        .hasRootCauseInstanceOf(IOException.class)
                        .hasMessageContaining("started with empty metadata");
                cluster.kill(2);
            }
            Awaitility.await("the running one gives up")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> !cluster.fatal().isEmpty());
            for (int i = 0; i < 10; i++) {
                assertThat(cluster.directory(1).resolve("kept" + i + "-0")).isDirectory();
                assertThat(cluster.directory(2).resolve("kept" + i + "-0")).isDirectory();
            }
        }
    }

    /** Whether the controllers' log has grown past what the brokers were told before they meet again. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void controllersThatWereRestoredFromABackupMakeNoBrokerDeleteNewerTopics(boolean grown) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 3, 2, Map.of())) {
            GroupClients.createTopic(cluster, "older", 1, 2);
            Runnable restore = cluster.quorum().backup(root.resolve("backup"));
            GroupClients.createTopic(cluster, "newer", 1, 2);
            Awaitility.await("both have it")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> Files.isDirectory(cluster.directory(1).resolve("newer-0"))
                            && Files.isDirectory(cluster.directory(2).resolve("newer-0")));
            long told = cluster.image().index();
            cluster.kill(2);
            restore.run();
            if (grown) {
                growPast(told + 100, cluster.quorum());
            }
            assertThatThrownBy(() -> cluster.start(2))
                    .hasRootCauseInstanceOf(IOException.class)
                    .hasMessageContaining("restored from an older copy")
                    .hasMessageMatching(
                            grown
                                    ? ".*have a different entry there.*"
                                    : ".*have (fewer entries|a different entry there).*");
            Awaitility.await("the running one gives up")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> !cluster.fatal().isEmpty());
            assertThat(cluster.fatal().get(0)).contains("restored from an older copy");
            cluster.stop(1);
            assertThatThrownBy(() -> cluster.start(1))
                    .as("nor does it come in when it is started again")
                    .hasRootCauseInstanceOf(IOException.class)
                    .hasMessageContaining("restored from an older copy");
            for (int id = 1; id <= 2; id++) {
                assertThat(cluster.directory(id).resolve("newer-0")).isDirectory();
            }
        }
    }

    /** Entries arrive while the answer is under way, and another controller may know less for a moment. */
    @Test
    void aBrokerThatIsToldMoreWhileItComparesGoesOn() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 3, 1, Map.of());
                HarnessClient client = new HarnessClient(cluster.quorum());
                QuorumAdmin admin = cluster.quorum().admin()) {
            QuorumCommand entry = new QuorumCommand.AllocateProducerIds(
                    1, cluster.image().broker(1).epoch());
            for (int i = 0; i < 3; i++) {
                admin.transfer(cluster.quorum().follower().nodeId());
                long until = cluster.quorum().leader().image().index() + 300;
                while (client.submit(entry).index() < until) {
                    assertThat(cluster.fatal()).isEmpty();
                }
            }
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    /** An operator may let it in all the same; or the controllers have purged the entry that would tell. */
    @Test
    void logsOfTopicsThatNobodyKnowsAreSetAsideIfTheHistoryCannotBeCompared() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of())) {
            Runnable restore = cluster.quorum().backup(root.resolve("backup"));
            GroupClients.createTopic(cluster, "newer", 1, 1);
            Awaitility.await("it has a log")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> Files.isDirectory(cluster.directory(1).resolve("newer-0")));
            cluster.kill(1);
            restore.run();
            Files.delete(cluster.directory(1).resolve("metadata.known"));
            cluster.start(1);
            Awaitility.await("it is set aside")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> !Files.exists(cluster.directory(1).resolve("newer-0")));
            try (Stream<Path> files = Files.list(cluster.directory(1))) {
                assertThat(files.map(file -> file.getFileName().toString()))
                        .anyMatch(name -> name.matches("newer-0\\..*-unknown"));
            }
        }
    }

    /** A mirror or a consumer that knows the later epochs would wait for them, and a copy refuses batches whose epochs fall. */
    @Test
    void leadersOfRestoredControllersWriteInLaterEpochsThanTheirLogsHave() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of())) {
            GroupClients.createTopic(cluster, "orders", 1, 1);
            Runnable restore = cluster.quorum().backup(root.resolve("backup"));
            for (int i = 0; i < 3; i++) {
                cluster.stop(1);
                cluster.start(1);
                GroupClients.produce(cluster, "orders", 1, i, i + 1);
            }
            int lost = cluster.image().topic("orders").partition(0).leaderEpoch();
            cluster.kill(1);
            restore.run();
            Files.delete(cluster.directory(1).resolve("metadata.known"));
            cluster.start(1);
            GroupClients.produce(cluster, "orders", 1, 3, 20);

            assertThat(cluster.image().topic("orders").partition(0).leaderEpoch())
                    .isGreaterThan(lost);
            everyRecordIsThere(cluster);
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    private static void growPast(long index, QuorumHarness quorum) {
        while (quorum.leader().image().index() <= index) {
            quorum.order(new QuorumCommand.NoOp());
        }
    }

    @Test
    void aBrokerThatWasToldMoreThanTheImageIsKeptOutAndToldWhy() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 3, 2, Map.of())) {
            Path image = saved(cluster);
            long index = KeyframeFile.parse(image).orElseThrow().index();
            GroupClients.createTopic(cluster, "lost", 1, 2);
            cluster.stop(2);
            Awaitility.await("broker 1 is told more than the image has")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> cluster.image().index() > index);
            cluster.quorum().beginAnew(image);
            Awaitility.await("the running one gives up")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> !cluster.fatal().isEmpty());
            // It may compare an entry first, or hear of the recovery first.
            assertThat(cluster.fatal().get(0))
                    .contains("has received metadata up to index")
                    .containsAnyOf("restored from an older copy", "restored from a snapshot at index " + index);
            assertThatThrownBy(() -> cluster.start(2))
                    .hasRootCauseInstanceOf(IOException.class)
                    .hasMessageContaining("restored from");
            // Its data is left alone.
            assertThat(cluster.directory(2).resolve("lost-0")).isDirectory();
            // The way in, if the operator wants it.
            Files.delete(cluster.directory(2).resolve("metadata.known"));
        }
    }
}
