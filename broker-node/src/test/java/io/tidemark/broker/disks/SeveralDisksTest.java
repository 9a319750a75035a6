package io.tidemark.broker.disks;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import com.google.common.io.Resources;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.disk.HangingFile;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.log.SetAsideRecords;
import io.tidemark.config.DiskConfig;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.io.File;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.LogDirNotFoundException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the failure, return, addition and drain of disks on real brokers. Broker 1 has several disks, and the others
 * one. A disk fails by being unmounted.
 */
@Tag("long")
class SeveralDisksTest {
    private static final String TOPIC = "t".repeat(249);
    private static final int PARTITIONS = 6;
    private static final String CLEAN = ".kafka_cleanshutdown";

    @TempDir
    private Path root;

    private final Map<String, String> ofFirst = new HashMap<>();
    private Map<String, String> ofAll = Map.of();
    private BrokerCluster cluster;
    private Admin admin;
    private int produced;

    private void start(int brokers, String... disks) throws Exception {
        mount(disks);
        cluster = new BrokerCluster(root, 1, brokers, ofAll, id -> id == 1 ? ofFirst : Map.of());
        admin = GroupClients.admin(cluster);
        GroupClients.createTopic(cluster, TOPIC, PARTITIONS, brokers);
        produce();
    }

    private void mount(String... disks) {
        ofFirst.put("log.dirs", Stream.of(disks).map(this::path).collect(Collectors.joining(",")));
    }

    @AfterEach
    void stop() {
        admin.close();
        cluster.close();
    }

    private String path(String disk) {
        return root.resolve(disk).toString();
    }

    private void produce() {
        GroupClients.produce(cluster, TOPIC, PARTITIONS, produced, produced + 600);
        produced += 600;
    }

    private void assertWhole(int replicas) {
        IntStream.range(0, PARTITIONS).forEach(partition -> cluster.awaitIsr(TOPIC, partition, replicas));
        produce();
        assertAllAreRead();
    }

    private void assertAllAreRead() {
        List<Integer> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                    .toList());
            await().pollInSameThread().untilAsserted(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(Integer.valueOf(record.value())));
                assertThat(values.size()).isEqualTo(produced);
            });
        }
        assertThat(values).doesNotHaveDuplicates();
        assertThat(cluster.fatal()).isEmpty();
    }

    private LogDirDescription describe(String disk) throws Exception {
        return admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1).get(path(disk));
    }

    private List<Integer> partitionsOn(String disk) throws Exception {
        return describe(disk).replicaInfos().keySet().stream()
                .map(TopicPartition::partition)
                .toList();
    }

    private void awaitFolders(String disk, int count) {
        await().untilAsserted(
                        () -> assertThat(root.resolve(disk).toFile().list((folder, name) -> name.startsWith("ttt")))
                                .hasSize(count));
    }

    private void order(String key, String disk) throws Exception {
        new OwnAdmin(admin).setForBroker(1, key, path(disk)).get();
    }

    private void unmount(String disk) throws IOException {
        Files.move(root.resolve(disk), root.resolve(disk + ".away"));
        Files.createDirectory(root.resolve(disk));
    }

    private void remount(String disk) throws IOException {
        MoreFiles.deleteRecursively(root.resolve(disk));
        Files.move(root.resolve(disk + ".away"), root.resolve(disk));
    }

    private void awaitOffline() {
        await().until(() -> cluster.image().disks().of(1).disks().stream().anyMatch(disk -> !disk.online()));
    }

    @Test
    void failedDiskTakesOnlyItsReplicasAndReturnsWithoutARestart() throws Exception {
        // A leader that waited this long for its offline follower would commit no record during the test.
        ofAll = Map.of("replica.lag.time.max.ms", "3600000");
        start(3, "a", "b", "c");
        List<Integer> lost = partitionsOn("a");
        assertThat(lost).hasSize(2);
        long epoch = cluster.image().broker(1).epoch();

        unmount("a");
        awaitOffline();
        produce();
        assertAllAreRead();

        assertThat(describe("a").error()).isInstanceOf(KafkaStorageException.class);
        URI why = URI.create("http://127.0.0.1:"
                + cluster.healthPort(cluster.partition(TOPIC, lost.get(0)).leader()) + "/why?topic=" + TOPIC
                + "&partition=" + lost.get(0));
        await().untilAsserted(() -> assertThat(Resources.toString(why.toURL(), StandardCharsets.UTF_8))
                .contains("not in the ISR, its disk is offline"));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(cluster.partition(TOPIC, partition).isr().contains(1)).isEqualTo(!lost.contains(partition));
            assertThat(lost.contains(partition)
                            || cluster.partition(TOPIC, partition).leaderEpoch() == 0)
                    .isTrue();
        }
        assertThatThrownBy(() -> order(OwnResource.DISK_ONLINE, "a")).hasMessageContaining("not formatted");
        remount("a");
        assertThatThrownBy(() -> order(OwnResource.DISK_FORMAT, "a")).hasMessageContaining("formatted already");
        order(OwnResource.DISK_ONLINE, "a");
        assertWhole(3);
        assertThat(partitionsOn("a")).containsExactlyInAnyOrderElementsOf(lost);
        assertThat(cluster.image().broker(1).epoch()).isEqualTo(epoch);
    }

    /** A directory keeps all its logs, so each replacement would cost their heap until the next restart. */
    @Test
    void replacedDiskLeavesTheHeap() throws Exception {
        start(2, "a", "b");
        CompletableFuture<Reference<LogDirectory>> replaced = new CompletableFuture<>();
        cluster.onLoop(
                1, TOPIC, partitionsOn("b").get(0), host -> replaced.complete(new WeakReference<>(host.directory())));
        unmount("b");
        awaitOffline();

        order(OwnResource.DISK_FORMAT, "b");

        assertWhole(2);
        await().pollInterval(Duration.ofSeconds(1)).until(() -> {
            System.gc();
            return replaced.get().refersTo(null);
        });
    }

    @Test
    void replicasAreRebuiltAndTheOldCopiesGo() throws Exception {
        ofFirst.put("log.dir.rebuild.delay.ms", "0");
        start(3, "a", "b");
        unmount("b");
        awaitFolders("a", PARTITIONS);
        assertWhole(3);

        remount("b");
        order(OwnResource.DISK_ONLINE, "b");

        awaitFolders("b", 0);
        assertWhole(3);
    }

    /** B27. Broker 2 lacks records of partitions 0 and 1. Broker 1 has the logs of partitions 1 and 3 as old copies. */
    @Test
    void brokerThatReturnsAfterAMoveKeepsWhatAnUncleanElectionHasGivenUp() throws Exception {
        start(2, "a", "b");
        admin.createTopics(List.of(new NewTopic("moved", 4, (short) 2).configs(Map.of("min.insync.replicas", "1"))))
                .all()
                .get();
        Set<TopicPartition> all = IntStream.range(0, 4)
                .mapToObj(partition -> new TopicPartition("moved", partition))
                .collect(Collectors.toSet());
        all.forEach(one -> cluster.awaitIsr("moved", one.partition(), 2));
        GroupClients.produce(cluster, "moved", 4, 0, 40);
        cluster.stop(2);
        GroupClients.produce(cluster, "moved", 2, 40, 50);
        cluster.stop(1);
        cluster.start(2);
        admin.electLeaders(ElectionType.UNCLEAN, all).all().get();
        admin.alterPartitionReassignments(Maps.toMap(all, one -> Optional.of(new NewPartitionReassignment(List.of(2)))))
                .all()
                .get();
        await().until(() -> cluster.image().topic("moved").partitions().stream()
                .allMatch(state -> state.replicas().equals(List.of(2))));
        Path lacked = renameToOldCopy(1, 15);
        renameToOldCopy(3, 10);

        cluster.start(1);

        await().untilAsserted(() -> assertThat(foldersOfMoved()).containsExactly(lacked));
        List<SetAsideRecords.Range> kept = new ArrayList<>();
        for (String disk : List.of("a", "b")) {
            kept.addAll(new SetAsideRecords(new RealDisk(), root.resolve(disk)).list());
        }
        assertThat(kept)
                .extracting(range -> range.log().toString(), SetAsideRecords.Range::offsets)
                .containsExactly(tuple("moved-0", new OffsetRange(10, 15)));
        assertThat(cluster.fatal()).isEmpty();
    }

    private List<Path> foldersOfMoved() {
        return Stream.of("a", "b")
                .flatMap(disk -> Stream.of(root.resolve(disk).toFile().listFiles()))
                .filter(file -> file.getName().startsWith("moved-"))
                .map(File::toPath)
                .toList();
    }

    private Path renameToOldCopy(int partition, long end) throws IOException {
        Path log = foldersOfMoved().stream()
                .filter(folder -> folder.endsWith("moved-" + partition))
                .findFirst()
                .orElseThrow();
        List<String> epochs = Files.readAllLines(log.resolve("leader-epoch-checkpoint"));
        String epoch = epochs.stream()
                .skip(2)
                .map(line -> line.split(" "))
                .filter(entry -> Long.parseLong(entry[1]) < end)
                .reduce((earlier, later) -> later)
                .orElseThrow()[0];
        String suffix = "." + cluster.image().topic("moved").id() + ".1.0." + end + "." + epoch + "-old";
        return Files.move(log, log.resolveSibling(log.getFileName() + suffix));
    }

    @Test
    void lastCopyWaitsForItsDiskAlsoOverARestart() throws Exception {
        ofFirst.put("log.dir.rebuild.delay.ms", "0");
        start(1, "a", "b");
        cluster.stop(1);
        unmount("a");
        cluster.start(1);
        await().until(() -> cluster.image().disks().of(1).disks().stream()
                .anyMatch(disk -> disk.status() == DiskState.Status.GIVEN_UP));
        assertThat(cluster.image().leaderless()).hasSize(3);
        assertThat(root.resolve("a")).isEmptyDirectory();

        remount("a");
        order(OwnResource.DISK_ONLINE, "a");

        assertWhole(1);
    }

    @Test
    void secondDiskIsAddedAndTheFirstDrainedAndRemoved() throws Exception {
        start(1, "a");
        assertThat(cluster.image().disks().isEmpty()).isTrue();
        cluster.stop(1);
        mount("b", "a");
        cluster.start(1);
        order(OwnResource.DISK_FORMAT, "b");
        assertThatThrownBy(() -> order(OwnResource.DISK_DRAIN, "a")).hasMessageContaining(DiskConfig.CORDONED);

        order(DiskConfig.CORDONED, "a");
        order(OwnResource.DISK_DRAIN, "a");
        produce();

        awaitFolders("a", 0);
        assertWhole(1);
        cluster.kill(1);
        mount("b");
        cluster.start(1);
        assertWhole(1);
        assertThat(cluster.image().disks().of(1).disks()).hasSize(1);
    }

    @Test
    void throttledMoveShowsAndSurvivesARestart() throws Exception {
        start(1, "a", "b");
        int partition = partitionsOn("a").get(0);
        TopicPartitionReplica replica = new TopicPartitionReplica(TOPIC, partition, 1);
        new OwnAdmin(admin).setForBroker(1, DiskConfig.MOVE_RATE, 1).get();
        assertThatThrownBy(() -> admin.alterReplicaLogDirs(Map.of(replica, "/nowhere"))
                        .all()
                        .get())
                .hasCauseInstanceOf(LogDirNotFoundException.class);

        admin.alterReplicaLogDirs(Map.of(replica, path("b"))).all().get();
        awaitFolders("b", 4);
        cluster.kill(1);
        cluster.start(1);

        assertThat(describe("b")
                        .replicaInfos()
                        .get(new TopicPartition(TOPIC, partition))
                        .isFuture())
                .isTrue();
        new OwnAdmin(admin).setForBroker(1, DiskConfig.MOVE_RATE, 1 << 20).get();
        awaitFolders("a", 2);
        awaitFolders("b", 4);
        assertWhole(1);
    }

    @Test
    void diskIsEmptyOnlyWithoutItsDeletedTopics() throws Exception {
        start(1, "a", "b");
        admin.deleteTopics(List.of(TOPIC)).all().get();
        await().until(() -> partitionsOn("a").isEmpty());
        assertThatThrownBy(() -> order(OwnResource.DISK_EMPTY, "a")).hasMessageContaining("still has replicas");

        order(DiskConfig.CORDONED, "a");
        order(OwnResource.DISK_DRAIN, "a");

        await().ignoreExceptions().untilAsserted(() -> order(OwnResource.DISK_EMPTY, "a"));
        assertThat(root.resolve("b").toFile().list((folder, name) -> name.startsWith("~")))
                .hasSize(PARTITIONS);
    }

    @Test
    void brokerEndsWithItsLastDisk() throws Exception {
        start(1, "a", "b");
        unmount("a");
        awaitOffline();
        assertThat(cluster.fatal()).isEmpty();

        unmount("b");

        await().untilAsserted(() -> assertThat(cluster.fatal()).anyMatch(why -> why.contains("is left")));
        cluster.kill(1);
    }

    @Test
    void hangingDiskGoesOfflineAloneAndReturnsWhenItsCallHasEnded() throws Exception {
        ofFirst.put(DiskConfig.FAILURE_TIMEOUT, "3000");
        start(1, "a", "b");
        order(DiskConfig.CORDONED, "a");
        await().until(() -> cluster.image().disks().of(1).disks().stream().anyMatch(DiskState::cordoned));

        try (HangingFile file = HangingFile.at(root.resolve("a/metadata.known.tmp"))) {
            GroupClients.createTopic(cluster, "other", 1, 1);
            GroupClients.produce(cluster, "other", 1, 0, 10);
            await().atMost(BrokerCluster.PATIENCE)
                    .until(() -> cluster.image().leaderless().size() == 3);
            assertThat(describe("b")
                            .replicaInfos()
                            .get(new TopicPartition("other", 0))
                            .size())
                    .isPositive();
            assertThatThrownBy(() -> order(OwnResource.DISK_ONLINE, "a"), "%s", file)
                    .hasMessageContaining("still hangs");
        }

        order(OwnResource.DISK_ONLINE, "a");
        assertWhole(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"replication-offset-checkpoint.tmp", CLEAN + ".tmp"})
    void diskThatHangsInAShutdownLeavesTheOtherClean(String name) throws Exception {
        ofFirst.put(DiskConfig.FAILURE_TIMEOUT, "3000");
        start(1, "a", "b");

        try (HangingFile file = HangingFile.at(root.resolve("a").resolve(name))) {
            produce();
            assertThat(CompletableFuture.runAsync(() -> cluster.stop(1), task -> new Thread(task).start()))
                    .succeedsWithin(PATIENCE);

            assertThat(file.path().resolveSibling(CLEAN)).doesNotExist();
            assertThat(root.resolve("b").resolve(CLEAN)).exists();
        }
    }

    @Test
    void diskThatFailsWhileItsLogsCloseLeavesTheOtherClean() throws Exception {
        // Only a log that was never synced must still write to its folder when it closes.
        ofFirst.put("log.durability", "replicated");
        start(1, "a", "b");
        MoreFiles.deleteRecursively(
                root.resolve("a").resolve(TOPIC + "-" + partitionsOn("a").get(0)));

        cluster.stop(1);

        assertThat(root.resolve("a").resolve(CLEAN)).doesNotExist();
        assertThat(root.resolve("b").resolve(CLEAN)).exists();
    }
}
