package io.tidemark.tool.backup.restore;

import static io.tidemark.server.BrokerCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Maps;
import io.tidemark.broker.api.admin.BackupHandler;
import io.tidemark.broker.partition.traffic.CopyRequest;
import io.tidemark.common.client.Brokers;
import io.tidemark.common.client.Environment;
import io.tidemark.common.client.Meter;
import io.tidemark.common.client.NetworkBrokers;
import io.tidemark.common.json.Mappers;
import io.tidemark.common.store.Store;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.server.TransactionClients;
import io.tidemark.tool.backup.format.Backups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Single topics are restored into the cluster that was backed up, also while the tool, brokers and files fail (W9 to W11). */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SameClusterRestoreTest {
    private static BrokerCluster cluster;
    private static TransactionClients clients;
    private static Shell shell;

    @TempDir
    Path folder;

    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @BeforeAll
    static void start(@TempDir Path root) {
        cluster = new BrokerCluster(root, 1, 3, Map.of("log.cleaner.backoff.ms", "100"));
        clients = new TransactionClients(cluster);
        shell = Shell.of(cluster);
    }

    @AfterAll
    static void stop() {
        clients.close();
        cluster.close();
        assertThat(cluster.fatal()).isEmpty();
    }

    private static void create(String topic, int partitions) throws Exception {
        GroupClients.createTopic(cluster, topic, partitions, 3);
        cluster.awaitSameMetadata();
    }

    private JsonNode backUp() throws IOException {
        return shell.run(0, "backup create --json " + folder).json();
    }

    private Shell.Result restore(int status, String options) {
        Shell.Result result = shell.run(status, "backup restore " + folder + " " + options);
        cluster.awaitSameMetadata();
        return result;
    }

    private static void commit(String group, String topic, int partitions, long offset) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = Maps.toMap(
                IntStream.range(0, partitions)
                        .mapToObj(number -> new TopicPartition(topic, number))
                        .toList(),
                partition -> new OffsetAndMetadata(offset));
        clients.admin().alterConsumerGroupOffsets(group, offsets).all().get();
    }

    private static List<Long> committed(String group) throws Exception {
        return clients.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().values().stream()
                .map(OffsetAndMetadata::offset)
                .toList();
    }

    /** Returns a time after all earlier records, and before all later ones. */
    private static Instant moment() {
        long nowMs = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > nowMs);
        return Instant.ofEpochMilli(nowMs).plusNanos(1);
    }

    @Test
    void replacementRewindsRecordsAndGroupsAndCanBeRepeated() throws Exception {
        create("orders", 1);
        shell.run(0, "produce orders", "a", "b");
        commit("billing", "orders", 1, 1);
        // A coordinator learns of a new topic later than its broker.
        await().atMost(PATIENCE).untilAsserted(() -> shell.run(0, "group seek workers --share -t orders --to 1 -y"));
        backUp();
        assertThat(restore(1, "-t orders").err()).contains("has the topic orders already", "--replace");
        assertThat(restore(2, "-t orders --replace").err()).contains("this replaces the topic orders", "--yes");
        for (int round = 0; round < 2; round++) {
            shell.run(0, "produce orders", "wrong");
            commit("billing", "orders", 1, 3);
            shell.run(0, "group seek workers --to 3 -y");
            restore(0, "-t orders --replace --yes");
            assertThat(shell.values("orders")).containsExactly("a", "b");
            assertThat(committed("billing")).containsExactly(1L);
            assertThat(shell.run(0, "group describe workers").out()).containsPattern("orders +0 +1");
        }
        assertThat(shell.run(0, "topic deleted").out()).contains("orders");
        try (var worker = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", "workers"),
                new StringDeserializer(),
                new StringDeserializer())) {
            worker.subscribe(List.of("orders"));
            assertThat(worker.poll(PATIENCE)).hasSize(1);
            assertThat(restore(1, "-t orders --replace --yes").err()).contains("the group workers has 1 member");
        }
    }

    @Test
    void timeChoosesABackupOrTheRecordsBetweenTwo() throws Exception {
        create("timed", 1);
        shell.run(0, "produce timed", "a");
        commit("clock", "timed", 1, 1);
        String listed = backUp().get("time").asText();
        create("young", 1);
        shell.run(0, "produce young", "y");
        shell.run(0, "produce timed", "b");
        String at = " --at " + moment();
        assertThat(restore(1, "--exact" + at).err()).contains("needs a backup from after");
        restore(0, "-t timed --as listed --dry-run --at " + listed);
        shell.run(0, "produce timed", "c");
        commit("clock", "timed", 1, 3);
        backUp();

        restore(0, "-t timed --as earlier -c retention.ms=-1" + at);
        assertThat(shell.values("earlier")).containsExactly("a");
        assertThat(cluster.image().topicConfig("earlier", "retention.ms")).isEqualTo("-1");
        assertThat(committed("clock")).containsExactly(3L);
        assertThat(restore(0, "-t timed,young --replace -y --exact" + at).err()).contains("can tear");
        assertThat(shell.values("timed")).containsExactly("a", "b");
        assertThat(shell.values("young")).containsExactly("y");
        assertThat(committed("clock")).containsExactly(1L);
    }

    /** An older backup brings back a key that was erased since, as osodevops/kafka-backup 170 warns. */
    @Test
    void compactedTopicIsRestoredOnlyWhereItIsComplete() throws Exception {
        clients.create(new NewTopic("table", 1, (short) 3)
                .configs(Map.of(
                        "cleanup.policy", "compact", "max.compaction.lag.ms", "100", "delete.retention.ms", "1")));
        shell.run(0, "produce table -K =", "erased=1");
        String first = backUp().get("id").asText();
        shell.run(0, "produce table -K =", "changes=2");
        Instant between = moment();
        shell.run(
                0,
                "produce table --json",
                "{\"key\":\"erased\",\"value\":null}",
                "{\"key\":\"changes\",\"value\":\"3\"}");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(clients.read("table")).containsExactly("3"));
        backUp();

        assertThat(restore(1, "-t table --as torn --exact --at " + between).err())
                .contains("table-0 was compacted");
        restore(0, "-t table --as table-new");
        assertThat(shell.records("table-new")).isEqualTo(shell.records("table"));
        restore(0, "-t table --as table-old --id " + first);
        assertThat(shell.values("table-old")).containsExactly("1");
    }

    /** A missing timestamp ended the backup in itadventurer/kafka-backup 40. */
    @Test
    void recordWithoutATimestampKeepsNone() throws Exception {
        create("timeless", 1);
        try (var producer = new KafkaProducer<>(shell.client(), new StringSerializer(), new StringSerializer())) {
            // The constructor refuses this value, which clients in other languages send.
            producer.send(new ProducerRecord<String, String>("timeless", "a") {
                        @Override
                        public Long timestamp() {
                            return -1L;
                        }
                    })
                    .get();
        }
        backUp();
        restore(0, "-t timeless --as timeless-again");
        try (var consumer = clients.consumer(Map.of("auto.offset.reset", "earliest"))) {
            consumer.assign(List.of(new TopicPartition("timeless-again", 0)));
            assertThat(consumer.poll(PATIENCE))
                    .extracting(ConsumerRecord::timestamp)
                    .containsExactly(-1L);
        }
    }

    /** Runs last, because every later backup would have these offsets. */
    @Test
    @Order(Integer.MAX_VALUE)
    void offsetsBeyondThoseThatTheMetadataSavesAreCommitted() throws Exception {
        create("wide", 201);
        List<String> groups =
                IntStream.range(0, 101).mapToObj(number -> "wide-" + number).toList();
        for (String group : groups) {
            commit(group, "wide", 201, 0);
        }
        backUp();
        restore(0, "-t wide --replace -y");
        for (String group : groups) {
            assertThat(committed(group)).as(group).hasSize(201);
        }
    }

    @Test
    void wrongOptionsChangeNothing() throws Exception {
        assertThat(restore(1, "--dry-run").err()).contains("no readable backup");
        assertThat(shell.run(1, "backup restore --replace", ReleasedBackupTest.backup())
                        .err())
                .contains("no authorizer", "--no-acls");
        assertThat(shell.run(1, "backup restore -t orders --as open", ReleasedBackupTest.backup())
                        .err())
                .contains("no authorizer", "--no-acls");
        create("plain", 1);
        backUp();
        for (String usage :
                List.of("--exact", "--as x", "--at noon", "--at 2999-01-01", "--at -1m --id 1", "-r 0", "-c x")) {
            restore(2, usage);
        }
        Map.of(
                        "-t absent",
                        "lacks the topic absent",
                        "--at -1h",
                        "no backup is as old",
                        "--id 99",
                        "no backup 99",
                        "-t plain --as ../x",
                        "../x cannot be restored",
                        "-t plain --as __consumer_offsets",
                        "internal",
                        "-t plain --as x -c retention.ms=soon",
                        "retention.ms",
                        "-t plain --as x -r 4",
                        "needs 4 brokers")
                .forEach((options, message) ->
                        assertThat(restore(1, options).err()).contains(message));
        assertThat(cluster.image().backups().restores()).isEmpty();
    }

    @Test
    void damageShowsNoTopicAndTheSameCommandContinuesWithTheSameBackup() throws Exception {
        create("harmed", 1);
        shell.run(0, "produce harmed", "a".repeat(500_000));
        String first = backUp().get("id").asText();
        shell.run(0, "produce harmed", "b");
        backUp();
        Path pack = newest("packs");
        byte[] whole = Files.readAllBytes(pack);

        Files.delete(pack);
        assertThat(restore(1, "-t harmed --as healed").err()).contains(pack.getFileName() + " is missing");
        assertThat(cluster.image().backups().restores()).isEmpty();
        Files.write(pack, new byte[whole.length]);
        for (String name : List.of("healed", "older")) {
            assertThat(restore(1, "-t harmed --as " + name).err()).contains(pack.getFileName() + " is damaged");
            assertThat(clients.admin().listTopics().names().get()).doesNotContain(name);
        }
        assertThat(restore(1, "-t harmed --as older --id " + first).err()).contains("--start-over");
        restore(0, "-t harmed --as older --start-over --id " + first);
        assertThat(clients.read("older")).hasSize(1);

        Files.write(pack, whole);
        shell.run(0, "produce harmed", "c");
        backUp();
        assertThat(restore(0, "-t harmed --as healed").err()).contains("continues");
        assertThat(clients.read("healed")).hasSize(2).endsWith("b");

        Files.write(newest("catalogs"), new byte[100]);
        assertThat(restore(1, "-t harmed --as outdated").err()).contains("is damaged");
    }

    private Path newest(String kind) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve(kind))) {
            return files.max(Comparator.naturalOrder()).orElseThrow();
        }
    }

    /** Returns the records of a new topic that is backed up in several pieces. */
    private List<String> backUpInPieces(String topic, int partitions) throws Exception {
        create(topic, partitions);
        for (int piece = 0; piece < 3; piece++) {
            GroupClients.produce(cluster, topic, partitions, piece * 30, piece * 30 + 30);
            backUp();
        }
        return shell.records(topic);
    }

    @Test
    void restoreContinuesAfterAKillAtEachCall() throws Exception {
        List<String> records = backUpInPieces("killed", 1);
        for (int calls = 0; ; calls++) {
            String name = "killed-" + calls;
            AtomicInteger left = new AtomicInteger(calls);
            try {
                restoreWatched("killed", name, call -> {
                    if (left.getAndDecrement() == 0) {
                        throw new Killed();
                    }
                });
                assertThat(calls).isGreaterThan(8);
                return;
            } catch (Killed e) {
                restoreWatched("killed", name, call -> {});
                assertThat(shell.records(name)).isEqualTo(records);
            }
        }
    }

    @Test
    void leadersAreKilledDuringTheCopyAndJustBeforeTheNaming() throws Exception {
        List<String> records = backUpInPieces("led", 3);
        AtomicInteger requests = new AtomicInteger();
        AtomicInteger namings = new AtomicInteger();
        restoreWatched("led", "led-again", call -> {
            if (call instanceof CopyRequest && requests.incrementAndGet() == 8) {
                cluster.kill(3);
            } else if (call instanceof BackupOrder.Name && namings.incrementAndGet() == 1) {
                assertThat(cluster.image().topic("led-again")).isNull();
                cluster.start(3);
                cluster.killAndAwaitFence(2);
                cluster.start(2);
            }
        });
        assertThat(namings).hasValueGreaterThan(1);
        assertThat(shell.records("led-again")).isEqualTo(records);
    }

    /** Restores the newest backup with one block in each row. The watcher sees each order and request before it leaves. */
    private void restoreWatched(String topic, String name, Consumer<Object> watcher) throws IOException {
        try (Store store = Store.open(folder.toString());
                NetworkBrokers network = new NetworkBrokers(clients.admin(), shell.client())) {
            Backups backups = new Backups(store);
            TopicBackup source = TopicBackup.of(backups.load(backups.catalogs().lastKey()), topic::equals)
                    .get(0);
            Watched watched = new Watched(new OwnAdmin(clients.admin()), network, watcher);
            RestoreRun restore = new RestoreRun(
                    backups,
                    new Destination(watched, watched, Runnable::run, System::currentTimeMillis, PATIENCE.toMillis(), 1),
                    name,
                    List.of(new RestoredTopic(source, source.copy(name, 3, Map.of()), List.of())),
                    false,
                    new Meter(() -> 0));
            restore.check();
            restore.fill();
            restore.name();
            restore.finish();
        }
        cluster.awaitSameMetadata();
    }

    private record Watched(OwnAdmin admin, Brokers network, Consumer<Object> watcher)
            implements Brokers, Destination.Orders {
        @Override
        public CompletableFuture<AbstractResponse> send(int broker, AbstractRequest.Builder<?> request) {
            watcher.accept(request);
            return network.send(broker, request);
        }

        @Override
        public void poll(long longestMs) {
            network.poll(longestMs);
        }

        @Override
        public void give(BackupOrder order) throws IOException {
            watcher.accept(order);
            Environment.await(admin.order(
                    OwnResource.BACKUP, order.verb(), Mappers.lenient().writeValueAsString(order)));
        }

        @Override
        public List<BackupOrder.Target> targets() {
            return BackupHandler.targets(cluster.image());
        }
    }
}
