package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.Segment;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts, replaces and moves the replicas of tiered partitions in a real cluster. Broker 3 has two disks. */
@Tag("long")
class TieredReplicasTest {
    @TempDir
    static Path root;

    private static TieredCluster cluster;
    private static BrokerCluster brokers;
    private static List<Path> disks;

    @BeforeAll
    static void start() throws IOException {
        disks = List.of(root.resolve("disk-a"), root.resolve("disk-b"));
        cluster = new TieredCluster(
                root, 3, Map.of(), id -> id == 3 ? Map.of("log.dirs", disks.get(0) + "," + disks.get(1)) : Map.of());
        brokers = cluster.brokers();
    }

    @AfterEach
    void storeUp() throws IOException {
        cluster.storeUp();
    }

    @AfterAll
    static void stop() {
        cluster.close();
        assertThat(brokers.fatal()).isEmpty();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(BrokerCluster.PATIENCE).until(condition);
    }

    /** Returns null while the broker has no open log. */
    private static <T> T at(int broker, TopicPartition partition, Function<PartitionHost, T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        brokers.onLoop(
                broker,
                partition.topic(),
                0,
                host -> answer.complete(host == null || host.log() == null ? null : question.apply(host)));
        return answer.join();
    }

    private static void awaitAt(int broker, TopicPartition partition, Function<PartitionHost, Boolean> condition) {
        await(() -> Boolean.TRUE.equals(at(broker, partition, condition)));
    }

    /** Creates a partition whose 100 records have left the disks of all replicas. */
    private static TopicPartition cold(String topic, Map<String, String> settings, Integer... replicas) {
        TopicPartition partition = cluster.create(topic, settings, replicas);
        cluster.produce(partition, 100);
        for (int replica : replicas) {
            awaitAt(replica, partition, host -> host.log().localStartOffset() == 100);
        }
        return partition;
    }

    private static Path folder(int broker, TopicPartition partition) {
        return brokers.directory(broker).resolve(partition.toString());
    }

    private static void restartWithout(int broker, Path lost) throws IOException {
        brokers.stop(broker);
        MoreFiles.deleteRecursively(lost, RecursiveDeleteOption.ALLOW_INSECURE);
        brokers.start(broker);
    }

    /** Kafka took the first segment for the log start (apache/kafka 14301). */
    @Test
    void onlyReplicaKeepsItsLogStartAfterAKill() {
        TopicPartition partition = cold("alone", Map.of(), 1);

        brokers.killAndAwaitFence(1);
        brokers.start(1);

        assertThat(cluster.offset(partition, OffsetSpec.earliest())).isZero();
        cluster.assertReads(partition, 0, cluster.produce(partition, 10));
    }

    @Test
    void uploadedSegmentDeletedByHandStaysInTheLog() throws IOException {
        TopicPartition partition = cluster.create("freed", Map.of("local.retention.ms", "3600000"), 1);
        long end = cluster.produce(partition, 100);
        awaitAt(1, partition, host -> host.pointer().remoteEnd() > 50);

        restartWithout(1, folder(1, partition).resolve(Segment.fileName(0)));

        assertThat(cluster.offset(partition, OffsetSpec.earliest())).isZero();
        cluster.assertReads(partition, 0, end);
    }

    /** A consumer skipped its backlog after a reassignment (Aiven's plug-in, 663). */
    @Test
    void laggingConsumerKeepsItsPositionAtANewReplica() throws Exception {
        TopicPartition partition = cold("moved", Map.of(), 1);
        cluster.storeDown();
        long end = cluster.produce(partition, 10);
        try (var consumer = cluster.consumer(partition, 5, Map.of("auto.offset.reset", "latest"))) {
            cluster.moveTo(2, partition);
            assertThat(consumer.poll(Duration.ofSeconds(1))).isEmpty();

            cluster.storeUp();

            assertThat(consumer.poll(BrokerCluster.PATIENCE)
                            .records(partition)
                            .get(0)
                            .offset())
                    .isEqualTo(5);
        }
        cluster.assertReads(partition, 0, end);
    }

    @Test
    void balancerCountsTheLocalBytesThatAMoveCopies() throws IOException {
        TopicPartition partition = cold("weighed", Map.of(), 1);
        cluster.storeDown();
        cluster.produce(partition, 10);
        Function<PartitionHost, Long> reported = host -> host.takeLoad(1).bytes();
        long before = at(1, partition, reported);

        cluster.moveTo(2, partition);

        assertThat(at(2, partition, reported)).isEqualTo(before).isBetween(10_000L, 12_000L);
        assertThat(at(2, partition, PartitionHost::pointer).sizeBytes()).isGreaterThan(100_000);
    }

    @Test
    void wipedFollowerRejoinsWhileTheStoreIsDown() throws IOException {
        TopicPartition partition = cold("wiped", Map.of(), 1, 2);
        cluster.storeDown();
        long end = cluster.produce(partition, 10);

        restartWithout(2, folder(2, partition));

        awaitAt(2, partition, host -> host.highWatermark() == end);
        brokers.awaitIsr("wiped", 0, 2);
        Function<PartitionHost, List<Object>> state = host -> List.of(
                host.log().logStartOffset(),
                host.log().epochs().truncateFromEnd(end),
                host.log().producers().copy());
        assertThat(at(2, partition, state)).isEqualTo(at(1, partition, state));
    }

    @Test
    void leaderThatLostItsLogContinuesBehindTheTier() throws IOException {
        TopicPartition partition = cold("lost", Map.of("unclean.leader.election.enable", "true"), 2);
        cluster.storeDown();

        restartWithout(2, folder(2, partition));
        awaitAt(2, partition, host -> host.replica().awaitsBase());
        cluster.storeUp();

        assertThat(cluster.produce(partition, 10)).isEqualTo(110);
        cluster.assertReads(partition, 0, 110);
    }

    @Test
    void transactionalProducerContinuesAtAReplicaThatNeverHadItsBatches() throws Exception {
        TopicPartition partition = cluster.create("orders", Map.of(), 1);
        try (var producer = cluster.producer(Map.of("transactional.id", "orders"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", TieredCluster.value(0)))
                    .get();
            producer.abortTransaction();
            awaitAt(1, partition, host -> host.log().localStartOffset() == 2);

            cluster.moveTo(2, partition);

            assertThat(cluster.admin()
                            .describeProducers(List.of(partition))
                            .partitionResult(partition)
                            .get()
                            .activeProducers())
                    .hasSize(1);
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", TieredCluster.value(2)))
                    .get();
            producer.commitTransaction();
        }
        awaitAt(2, partition, host -> host.stableOffset() == 4);
        assertThat(cluster.read(partition, 0))
                .extracting(ConsumerRecord::offset)
                .containsExactly(2L);
    }

    @Test
    void moveToAnotherDiskTakesTheBaseAndTheFormatAlong() throws Exception {
        TopicPartition partition = cold("disks", Map.of(), 3);
        Path target = disks.get(
                1 - disks.indexOf(at(3, partition, host -> host.directory().path())));

        cluster.admin()
                .alterReplicaLogDirs(Map.of(new TopicPartitionReplica("disks", 0, 3), target.toString()))
                .all()
                .get();
        awaitAt(3, partition, host -> host.directory().path().equals(target));
        assertThat(target.resolve("meta.properties")).content().contains("format.version=3");
        // The copy must also know that it needs this file.
        restartWithout(3, target.resolve(partition.toString()).resolve("remote-base"));

        cluster.assertReads(partition, 0, 100);
        assertThat(target.resolve("meta.properties")).content().contains("format.version=3");
        assertThat(at(3, partition, host -> host.takeLoad(1)).bytes()).isZero();
    }

    @Test
    void tierTakesThePlaceOfDamageThatNoReplicaCanRepair() throws IOException {
        TopicPartition partition = cluster.create("rotten", Map.of("local.retention.ms", "3600000"), 1);
        long end = cluster.produce(partition, 100);
        awaitAt(1, partition, host -> host.pointer().remoteEnd() > 50);

        damageFirstBatch(partition);

        awaitAt(
                1,
                partition,
                host -> host.log().localStartOffset() > 0 && host.replica().damage() == null);
        cluster.assertReads(partition, 0, end);
    }

    @Test
    void uploadRepairsDamageFirst() throws IOException {
        TopicPartition partition = cluster.create("repaired", Map.of(), 1, 2);
        cluster.storeDown();
        long end = cluster.produce(partition, 100);
        overwrite(partition);

        cluster.storeUp();

        cluster.awaitCold(partition, end);
        cluster.assertReads(partition, 0, end);
    }

    @Test
    void logSkipRefusesColdRecords() {
        cold("kept", Map.of(), 1);

        String output = DamagedPartitionTest.tool(brokers, 1, "skip kept 0 5 9 --reason test");

        assertThat(output).contains("offset 5 is in the cold tier");
    }

    private static void damageFirstBatch(TopicPartition partition) throws IOException {
        overwrite(partition);
        brokers.onLoop(1, partition.topic(), 0, host -> host.damage().met(0));
    }

    private static void overwrite(TopicPartition partition) throws IOException {
        try (var file = new RandomAccessFile(
                folder(1, partition).resolve(Segment.fileName(0)).toFile(), "rw")) {
            file.seek(200);
            file.writeBytes("rot");
        }
    }
}
