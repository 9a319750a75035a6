package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.log.SetAsideRecords;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.PartitionState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Brokers that come back with logs that recovery had to cut, before a real quorum: nothing acknowledged is lost as long as
 * one log has it, and nobody has to be asked (B1).
 */
@Tag("long")
class UncleanReturnTest {
    private static final String TOPIC = "orders";
    private final Map<Long, String> acked = new HashMap<>();

    @Test
    void isrToOneThenLeaderLost(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            createTopic(cluster, 3, 2);
            PartitionState first = cluster.awaitIsr(TOPIC, 0, 3);
            write(cluster, 100);
            int leader = first.leader();
            List<Integer> others =
                    first.replicas().stream().filter(id -> id != leader).toList();
            int early = others.get(0);
            int late = others.get(1);
            cluster.kill(early);
            cluster.awaitIsr(TOPIC, 0, 2);
            write(cluster, 50);
            cluster.kill(late);
            Awaitility.await("the leader's word of how far it exposed")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> cluster.partition(TOPIC, 0).floor().kind() == Floor.Kind.KNOWN);
            PartitionState alone = cluster.partition(TOPIC, 0);
            assertThat(alone.isr()).containsExactly(leader);
            assertThat(alone.elr()).containsExactly(late);
            assertThat(alone.floor().offset()).isEqualTo(150);
            cluster.killAndAwaitFence(leader);
            torn(cluster, late);
            cluster.start(late);
            PartitionState after = awaitLeader(cluster);
            assertThat(after.leader()).isEqualTo(late);
            assertThat(after.recovering()).as("an election like any other").isFalse();
            cluster.start(early);
            cluster.awaitIsr(TOPIC, 0, 2);
            write(cluster, 10);
            assertThat(read(cluster)).isEqualTo(acked);
            shortened(cluster, leader);
            cluster.start(leader);
            cluster.awaitIsr(TOPIC, 0, 3);
            assertThat(read(cluster)).isEqualTo(acked);
            assertThat(cluster.fatal()).isEmpty();
            assertThat(cluster.quorum().failures()).isEmpty();
        }
    }

    @Test
    void whoLacksWhatWasExposedIsNotElected(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            createTopic(cluster, 2, 2);
            PartitionState first = cluster.awaitIsr(TOPIC, 0, 2);
            write(cluster, 50);
            int leader = first.leader();
            int follower = first.replicas().stream()
                    .filter(id -> id != leader)
                    .findFirst()
                    .orElseThrow();
            cluster.kill(follower);
            Awaitility.await()
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> cluster.partition(TOPIC, 0).floor().kind() == Floor.Kind.KNOWN);
            shortened(cluster, follower);
            cluster.killAndAwaitFence(leader);
            cluster.start(follower);
            PartitionState waits = Awaitility.await("that the picture shows the follower's return")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(
                            () -> cluster.partition(TOPIC, 0),
                            state -> state.lastKnownElr().contains(follower));
            assertThat(waits.hasLeader()).isFalse();
            cluster.start(leader);
            assertThat(awaitLeader(cluster).leader()).isEqualTo(leader);
            cluster.awaitIsr(TOPIC, 0, 2);
            assertThat(read(cluster)).isEqualTo(acked);
        }
    }

    /** What can happen to the data of a broker that does not run. */
    private enum Damage {
        EMPTY_PARTITION_METADATA,
        OLDER_COPY,
        SEGMENT_CUT,
        PARTITION_REMOVED
    }

    /** The last one that was in sync comes back first, and has lost data while it was down; the others are sound. */
    @ParameterizedTest
    @CsvSource({
        "EMPTY_PARTITION_METADATA, true, 2",
        "EMPTY_PARTITION_METADATA, false, 1",
        "OLDER_COPY, true, 2",
        "OLDER_COPY, false, 2",
        "SEGMENT_CUT, true, 2",
        "SEGMENT_CUT, false, 2",
        "PARTITION_REMOVED, true, 1",
        "PARTITION_REMOVED, false, 2"
    })
    void whoHasLostDataIsNotElectedBeforeSoundReplicas(Damage damage, boolean orderly, int minIsr, @TempDir Path root)
            throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            createTopic(cluster, 3, minIsr);
            write(cluster, 50);
            int last = cluster.awaitIsr(TOPIC, 0, 3).leader();
            Path copy = root.resolve("copy");
            if (damage == Damage.OLDER_COPY) {
                cluster.stop(last);
                copy(cluster.directory(last), copy);
                cluster.start(last);
                cluster.awaitIsr(TOPIC, 0, 3);
            }
            write(cluster, 50);
            List<Integer> others = cluster.partition(TOPIC, 0).replicas().stream()
                    .filter(id -> id != last)
                    .toList();
            for (int other : others) {
                cluster.stop(other);
            }
            Awaitility.await("the last one leads alone")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> cluster.partition(TOPIC, 0).isr().equals(List.of(last))
                            && (minIsr == 1
                                    || cluster.partition(TOPIC, 0).floor().kind() == Floor.Kind.KNOWN));
            if (orderly) {
                cluster.stop(last);
            } else {
                cluster.kill(last);
            }
            damage(cluster.directory(last), damage, copy);
            cluster.start(last);
            for (int other : others) {
                cluster.start(other);
            }
            cluster.awaitIsr(TOPIC, 0, 3);
            assertThat(read(cluster)).isEqualTo(acked);
        }
    }

    /** B26. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void snapshotOfARunningBrokerGivesWayToTheLongerLog(int minIsr, @TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            createTopic(cluster, 3, minIsr);
            int restored = cluster.awaitIsr(TOPIC, 0, 3).leader();
            List<Integer> others = leadsAloneFromASnapshot(cluster, restored, root.resolve("copy"));
            cluster.start(others.get(1));
            cluster.start(others.get(0));
            cluster.awaitIsr(TOPIC, 0, 3);
            write(cluster, 10);
            assertThat(read(cluster)).isEqualTo(acked);
            assertThat(others).allMatch(id -> page(cluster, id, "/problems").isEmpty());
            assertThat(page(cluster, restored, "/problems")).isEmpty();
        }
    }

    /** B26: all records of the copy are below its high watermark, so nothing but the comparison can cast doubt on them. */
    @Test
    void coordinatorsOnASnapshotAnswerNothingBeforeTheLogsAreCompared(@TempDir Path root) throws Exception {
        List<String> internal = List.of(Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME);
        Map<String, String> settings = new HashMap<>();
        // With one partition each, the restored broker is the coordinator of every group and transaction.
        settings.putAll(Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, settings)) {
            createTopic(cluster, 3, 2);
            commitAndFence(cluster, 5);
            internal.forEach(topic -> cluster.awaitIsr(topic, 0, 3));
            try (Admin admin = GroupClients.admin(cluster)) {
                // Both of the last two replicas are eligible then, whichever is fenced first.
                AlterConfigOp two =
                        new AlterConfigOp(new ConfigEntry("min.insync.replicas", "2"), AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, internal.get(0)), List.of(two)))
                        .all()
                        .get();
            }
            Path checkpoint = cluster.directory(1).resolve("replication-offset-checkpoint");
            Awaitility.await("the checkpoint of both high watermarks")
                    .atMost(BrokerCluster.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> Files.readAllLines(checkpoint).stream()
                                    .filter(line -> line.matches("__\\w+ 0 [1-9]"))
                                    .count()
                            == 2);
            copy(cluster.directory(1), root.resolve("copy"));
            cluster.stop(3);
            internal.forEach(topic -> cluster.awaitIsr(topic, 0, 2));
            commitAndFence(cluster, 9);
            int epoch = cluster.partition(internal.get(0), 0).leaderEpoch();
            cluster.quorum().kill(101);
            cluster.kill(2);
            cluster.kill(1);
            cluster.quorum().startNode(101);
            damage(cluster.directory(1), Damage.OLDER_COPY, root.resolve("copy"));
            cluster.start(1);
            Awaitility.await("the election of the restored broker")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> internal.stream()
                                    .map(topic -> cluster.partition(topic, 0))
                                    .allMatch(state -> state != null && state.leader() == 1)
                            && cluster.partition(internal.get(0), 0).leaderEpoch() > epoch);

            try (Admin admin = GroupClients.admin(cluster)) {
                Future<OffsetAndMetadata> offset = admin.listConsumerGroupOffsets("group")
                        .partitionsToOffsetAndMetadata()
                        .thenApply(offsets -> offsets.get(new TopicPartition(TOPIC, 0)));
                Future<TransactionDescription> transaction =
                        admin.describeTransactions(List.of("id")).description("id");
                Awaitility.await("that neither coordinator answers")
                        .during(Duration.ofSeconds(1))
                        .untilAsserted(() -> assertThat(List.of(offset.isDone(), transaction.isDone()))
                                .containsOnly(false));
                cluster.start(2);
                assertThat(offset.get().offset()).isEqualTo(9);
                assertThat(transaction.get().producerEpoch()).isEqualTo(1);
            }
        }
    }

    /** T2.29: the partition knows an epoch that the snapshot lacks, and would take its next batch for a repetition. */
    @ParameterizedTest(name = "after {0} more elections")
    @ValueSource(ints = {0, 9})
    void coordinatorOnASnapshotLosesNoRecordOfARestartedProducer(int elections, @TempDir Path root) throws Exception {
        String state = Topic.TRANSACTION_STATE_TOPIC_NAME;
        Map<String, String> settings = Map.of(
                "transaction.version", "1",
                "transaction.state.log.num.partitions", "1",
                "transaction.state.log.replication.factor", "1",
                "transaction.state.log.min.isr", "1");
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 2, settings);
                TransactionClients clients = new TransactionClients(cluster)) {
            clients.producer("id").close();
            PartitionState before = cluster.partition(state, 0);
            int restored = before.leader();
            clients.create(new NewTopic(TOPIC, Map.of(0, List.of(restored == 1 ? 2 : 1))));
            copy(cluster.directory(restored), root.resolve("copy"));
            commitWithNewProducer(clients, "before");
            cluster.quorum().kill(101);
            cluster.kill(restored);
            cluster.quorum().startNode(101);
            damage(cluster.directory(restored), Damage.OLDER_COPY, root.resolve("copy"));
            cluster.start(restored);
            PartitionState after = Awaitility.await("the election of the restored broker")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(
                            () -> cluster.partition(state, 0),
                            now -> now.hasLeader() && now.leaderEpoch() > before.leaderEpoch());
            assertThat(after.history().cleanSince(-1))
                    .as("the copy passes for intact")
                    .isTrue();
            for (int i = 0; i < elections; i++) {
                electOtherBroker(cluster, clients.admin(), state);
            }

            commitWithNewProducer(clients, "after");

            assertThat(clients.read(TOPIC)).containsExactly("before", "after");
        }
    }

    /** Elects the other one of two brokers, from the ISR. */
    private static void electOtherBroker(BrokerCluster cluster, Admin admin, String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        int leader = cluster.partition(topic, 0).leader();
        int other = leader == 1 ? 2 : 1;
        admin.alterPartitionReassignments(
                        Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(other, leader)))))
                .all()
                .get();
        cluster.awaitIsr(topic, 0, 2);
        admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).all().get();
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> cluster.partition(topic, 0).leader() == other);
    }

    /** Returns when the transaction has its marker. */
    private static void commitWithNewProducer(TransactionClients clients, String value) throws Exception {
        try (KafkaProducer<String, String> producer = clients.producer("id")) {
            TransactionClients.begin(producer, TOPIC, 1, value);
            producer.commitTransaction();
        }
        clients.awaitState("id", TransactionState.COMPLETE_COMMIT);
    }

    /** Commits an offset of "group", and gives the transactional id "id" its next epoch. */
    private static void commitAndFence(BrokerCluster cluster, long offset) throws Exception {
        try (Admin admin = GroupClients.admin(cluster)) {
            admin.alterConsumerGroupOffsets(
                            "group", Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(offset)))
                    .all()
                    .get();
            admin.fenceProducers(List.of("id")).all().get();
        }
    }

    /** B27: the second replica that returns was out of sync, and new records are committed before the third is back. */
    @ParameterizedTest(name = "snapshot of replica {0}, of which the first leads")
    @ValueSource(ints = {0, 1})
    void recordsThatComeTooLateAreSetAsideAndReportedUntilTheyAreRemoved(int replica, @TempDir Path root)
            throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            createTopic(cluster, 3, 2);
            PartitionState first = cluster.awaitIsr(TOPIC, 0, 3);
            int restored = first.replicas().get(replica);
            List<Integer> others = leadsAloneFromASnapshot(cluster, restored, root.resolve("copy"));
            Map<Long, String> lost = new HashMap<>(acked);
            lost.keySet().removeIf(offset -> offset < 20);
            cluster.start(others.get(0));
            cluster.awaitIsr(TOPIC, 0, 2);
            write(cluster, 5);
            int late = others.get(1);
            cluster.start(late);
            cluster.awaitIsr(TOPIC, 0, 3);
            cluster.stop(late);
            cluster.start(late);

            Path aside = new SetAsideRecords(new RealDisk(), cluster.directory(late))
                    .list()
                    .get(0)
                    .directory();
            assertThat(recordsIn(aside.resolve("00000000000000000020.log"))).isEqualTo(lost);
            assertThat(page(cluster, late, "/problems"))
                    .startsWith("the records of " + TOPIC + "-0 ")
                    .contains("offsets 20 to 79", aside.toString());
            String why = "/why?topic=" + TOPIC + "&partition=0";
            assertThat(page(cluster, late, why)).contains("offsets 20 to 79", aside.toString());
            assertThat(page(cluster, late, why + "&format=json")).contains("\"firstOffset\":20,\"lastOffset\":79");
            delete(aside);
            assertThat(page(cluster, late, "/problems")).isEmpty();
        }
    }

    /**
     * Copies the directory of a broker after 20 records, and stops another that follows. Writes 60 more, kills all nodes,
     * and starts the controller and the first broker on its copy. Returns the stopped broker and the third.
     */
    private List<Integer> leadsAloneFromASnapshot(BrokerCluster cluster, int restored, Path copy) throws Exception {
        write(cluster, 20);
        copy(cluster.directory(restored), copy);
        PartitionState before = cluster.partition(TOPIC, 0);
        List<Integer> others = before.replicas().stream()
                .filter(id -> id != restored)
                .sorted(Comparator.comparing(id -> id == before.leader()))
                .toList();
        cluster.stop(others.get(0));
        write(cluster, 60);
        Path recent = cluster.directory(before.leader()).resolve("recent-high-watermarks");
        Awaitility.await("the leader notes its high watermark")
                .atMost(BrokerCluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> ByteBuffer.wrap(Files.readAllBytes(recent)).getLong((int) Files.size(recent) - Long.BYTES)
                        == 80);
        if (before.minIsr() == 1) {
            // Only the last member of the ISR is eligible.
            cluster.stop(others.get(1));
            cluster.quorum().kill(101);
        } else {
            cluster.quorum().kill(101);
            cluster.kill(others.get(1));
        }
        cluster.kill(restored);
        cluster.quorum().startNode(101);
        damage(cluster.directory(restored), Damage.OLDER_COPY, copy);
        cluster.start(restored);
        PartitionState alone = Awaitility.await("the election of the restored broker")
                .atMost(BrokerCluster.PATIENCE)
                .until(
                        () -> cluster.partition(TOPIC, 0),
                        state -> state.leader() == restored && state.leaderEpoch() > before.leaderEpoch());
        assertThat(alone.recovering()).as("the copy passes for intact").isFalse();
        return others;
    }

    private static String page(BrokerCluster cluster, int broker, String path) {
        return Scrape.get(cluster.healthPort(broker), path).body();
    }

    private static Map<Long, String> recordsIn(Path segment) throws IOException {
        Map<Long, String> values = new HashMap<>();
        MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)))
                .records()
                .forEach(record -> values.put(record.offset(), Utils.utf8(record.value())));
        return values;
    }

    private static void damage(Path directory, Damage damage, Path copy) throws IOException {
        Path partition = directory.resolve(TOPIC + "-0");
        switch (damage) {
            case EMPTY_PARTITION_METADATA -> Files.write(partition.resolve("partition.metadata"), new byte[0]);
            case OLDER_COPY -> {
                delete(directory);
                copy(copy, directory);
            }
            case SEGMENT_CUT -> {
                Path segment = partition.resolve("00000000000000000000.log");
                try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                    file.truncate(file.size() / 2);
                }
            }
            case PARTITION_REMOVED -> delete(partition);
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try {
            Files.copy(from, to);
        } catch (NoSuchFileException e) {
            // A running broker has renamed a temporary file.
            return;
        }
        if (Files.isDirectory(to)) {
            try (Stream<Path> files = Files.list(from)) {
                for (Path file : files.toList()) {
                    copy(file, to.resolve(file.getFileName()));
                }
            }
        }
    }

    @Test
    void replicaThatWasStoppedInOrderLeadsIfTheWholeIsrHasLostRecords(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            stopThirdAndShortenTheOthers(cluster);
            List.of(1, 2).forEach(cluster::start);
            Awaitility.await("that the election waits for broker 3")
                    .atMost(BrokerCluster.PATIENCE)
                    .during(Duration.ofSeconds(1))
                    .until(() -> cluster.partition(TOPIC, 0).wantsReportOf(3));
            cluster.start(3);
            assertThat(awaitLeader(cluster).leader()).isEqualTo(3);
            cluster.awaitIsr(TOPIC, 0, 3);
            write(cluster, 5);
            assertThat(read(cluster)).isEqualTo(acked);
            assertThat(cluster.directory(3).resolve("set-aside")).doesNotExist();
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    @Test
    void replicaThatReturnsAfterAnUncleanElectionSetsItsCommittedRecordsAside(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            stopThirdAndShortenTheOthers(cluster);
            List.of(1, 2).forEach(cluster::start);
            try (Admin admin = GroupClients.admin(cluster)) {
                admin.electLeaders(ElectionType.UNCLEAN, Set.of(new TopicPartition(TOPIC, 0)))
                        .all()
                        .get();
            }
            cluster.awaitIsr(TOPIC, 0, 2);
            write(cluster, 5);
            cluster.start(3);
            cluster.awaitIsr(TOPIC, 0, 3);
            assertThat(page(cluster, 3, "/problems")).contains("the records of orders-0", "were set aside");
            try (Stream<Path> files = Files.walk(cluster.directory(3).resolve("set-aside"))) {
                Path kept = files.filter(Files::isRegularFile).findFirst().orElseThrow();
                assertThat(recordsIn(kept)).isEqualTo(Map.of(19L, "value-19"));
            }
        }
    }

    /**
     * Broker 3 stops in order with 20 committed records. Brokers 1 and 2, the ISR, then lose the last of them. Broker 3
     * does not lead, because it would take the high watermark of its successor, which may be lower (R3.20).
     */
    private void stopThirdAndShortenTheOthers(BrokerCluster cluster) throws Exception {
        createTopic(cluster, new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3))), 2);
        cluster.awaitIsr(TOPIC, 0, 3);
        write(cluster, 20);
        AtomicLong highWatermark = new AtomicLong();
        Awaitility.await().atMost(BrokerCluster.PATIENCE).until(() -> {
            cluster.onLoop(3, TOPIC, 0, host -> highWatermark.set(host.highWatermark()));
            return highWatermark.get() == 20;
        });
        cluster.stop(3);
        cluster.awaitIsr(TOPIC, 0, 2);
        for (int id = 1; id <= 2; id++) {
            cluster.killAndAwaitFence(id);
            shortened(cluster, id);
        }
    }

    @Test
    void allDownUnclean(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            createTopic(cluster, 3, 2);
            cluster.awaitIsr(TOPIC, 0, 3);
            write(cluster, 100);
            for (int id = 1; id <= 3; id++) {
                cluster.kill(id);
            }
            for (int id = 1; id <= 3; id++) {
                torn(cluster, id);
            }
            for (int id = 3; id >= 1; id--) {
                cluster.start(id);
            }
            awaitLeader(cluster);
            cluster.awaitIsr(TOPIC, 0, 3);
            write(cluster, 10);
            assertThat(read(cluster)).isEqualTo(acked);
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    /** With fsync, no record of a torn end was acknowledged. */
    @ParameterizedTest
    @CsvSource({"fsync, true", "replicated, false"})
    void theOnlyReplicaComesBackWhateverHappenedToIt(String durability, boolean cleanAfterTornEnd, @TempDir Path root)
            throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of("log.durability", durability))) {
            createTopic(cluster, 1, 1);
            cluster.awaitIsr(TOPIC, 0, 1);
            write(cluster, 20);
            cluster.kill(1);
            cluster.start(1);
            assertThat(awaitLeader(cluster).history().cleanSince(0))
                    .as("only the process died")
                    .isTrue();
            assertThat(read(cluster)).isEqualTo(acked);
            cluster.kill(1);
            torn(cluster, 1);
            cluster.start(1);
            assertThat(awaitLeader(cluster).history().cleanSince(0))
                    .as("something was cut")
                    .isEqualTo(cleanAfterTornEnd);
            Awaitility.await().until(() -> !cluster.partition(TOPIC, 0).recovering());
            int recovered = cluster.partition(TOPIC, 0).leaderEpoch();
            assertThat(read(cluster)).isEqualTo(acked);
            cluster.stop(1);
            cluster.start(1);
            assertThat(awaitLeader(cluster).history().cleanSince(recovered)).isTrue();
            write(cluster, 5);
            assertThat(read(cluster)).isEqualTo(acked);
        }
    }

    /** After a restart of the machine, the only replica of each topic comes back with a torn end. */
    @Test
    void topicThatSyncsEachRecordHasLostNothingAfterALossOfPower(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of("log.durability", "replicated"))) {
            createTopic(cluster, 1, 1);
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
                admin.createTopics(List.of(new NewTopic("synced", 1, (short) 1).configs(Map.of("flush.messages", "1"))))
                        .all()
                        .get();
            }
            cluster.awaitIsr("synced", 0, 1);
            write(cluster, 20);
            cluster.kill(1);
            torn(cluster, 1);
            Path evidence = cluster.directory(1).resolve("boot-evidence");
            List<String> lines = new ArrayList<>(Files.readAllLines(evidence));
            lines.set(0, "an earlier boot");
            Files.writeString(evidence, String.join("\n", lines));
            cluster.start(1);
            assertThat(awaitLeader(cluster).history().cleanSince(0)).isFalse();
            assertThat(cluster.partition("synced", 0).history().cleanSince(0)).isTrue();
            assertThat(cluster.partition("synced", 0).leader()).isEqualTo(1);
        }
    }

    @Test
    void s33_aLeaderWhoseDirectoryFailsEndsAndAnotherLeads(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            createTopic(cluster, 3, 2);
            int leader = cluster.awaitIsr(TOPIC, 0, 3).leader();
            write(cluster, 20);
            Path directory = cluster.directory(leader).resolve(TOPIC + "-0");
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(directory);
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
                // The next batch begins a segment, for which there is no place.
                admin.incrementalAlterConfigs(Map.of(
                                new ConfigResource(ConfigResource.Type.TOPIC, TOPIC),
                                List.of(new AlterConfigOp(
                                        new ConfigEntry("internal.segment.bytes", "100"), AlterConfigOp.OpType.SET))))
                        .all()
                        .get();
            }
            try (KafkaProducer<String, String> producer = producer(cluster)) {
                Future<RecordMetadata> unwritten = producer.send(new ProducerRecord<>(TOPIC, 0, null, "value-20"));
                Awaitility.await("the broker gives up")
                        .atMost(BrokerCluster.PATIENCE)
                        .until(() -> !cluster.fatal().isEmpty());
                assertThat(cluster.fatal().get(0)).contains("the data directory", TOPIC + "-0");
                cluster.kill(leader);
                acked.put(unwritten.get().offset(), "value-20");
            }
            PartitionState after = cluster.awaitIsr(TOPIC, 0, 2);
            assertThat(after.leader()).isNotEqualTo(leader);
            assertThat(after.recovering()).isFalse();
            assertThat(read(cluster)).isEqualTo(acked);
            cluster.start(leader);
            cluster.awaitIsr(TOPIC, 0, 3);
        }
    }

    private static PartitionState awaitLeader(BrokerCluster cluster) {
        return Awaitility.await("a leader")
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> cluster.partition(TOPIC, 0), PartitionState::hasLeader);
    }

    /** The beginning of a write that a power loss cut off, in the log of a broker that is not running. */
    private static void torn(BrokerCluster cluster, int id) throws IOException {
        Files.write(segment(cluster, id), new byte[] {0, 0, 0, 0, 0, 0, 1}, StandardOpenOption.APPEND);
    }

    /** The last record is lost, in part: recovery cuts what is left of it. */
    private static void shortened(BrokerCluster cluster, int id) throws IOException {
        try (FileChannel file = FileChannel.open(segment(cluster, id), StandardOpenOption.WRITE)) {
            file.truncate(file.size() - 3);
        }
    }

    private static Path segment(BrokerCluster cluster, int id) throws IOException {
        try (Stream<Path> files = Files.list(cluster.directory(id).resolve(TOPIC + "-0"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void createTopic(BrokerCluster cluster, int replicas, int minIsr) throws Exception {
        createTopic(cluster, new NewTopic(TOPIC, 1, (short) replicas), minIsr);
    }

    private static void createTopic(BrokerCluster cluster, NewTopic topic, int minIsr) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            topic.configs(Map.of("min.insync.replicas", String.valueOf(minIsr)));
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private static KafkaProducer<String, String> producer(BrokerCluster cluster) {
        Map<String, Object> properties =
                Map.of("bootstrap.servers", cluster.bootstrap(), "acks", "all", "delivery.timeout.ms", 60_000);
        return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
    }

    private void write(BrokerCluster cluster, int records) throws Exception {
        try (KafkaProducer<String, String> producer = producer(cluster)) {
            for (int i = 0; i < records; i++) {
                String value = "value-" + acked.size();
                long offset = producer.send(new ProducerRecord<>(TOPIC, 0, null, value))
                        .get()
                        .offset();
                acked.put(offset, value);
            }
        }
    }

    private static Map<Long, String> read(BrokerCluster cluster) {
        TopicPartition partition = new TopicPartition(TOPIC, 0);
        Map<Long, String> read = new HashMap<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    read.put(record.offset(), record.value());
                }
            }
        }
        return read;
    }
}
