package io.tidemark.server;

import static io.tidemark.server.StoredPartition.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.tier.TierStatus.Reason;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.config.TierConfig;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader's work for the tier, with real brokers and a directory store. No weekly sweep falls into these tests. */
@Tag("long")
class TierUploadsTest {
    /** Uploads soon, but keeps the local segments. */
    private static final Map<String, String> KEEPS_LOCAL = Map.of("local.retention.ms", "-2", "segment.ms", "1000");

    private static TieredCluster cluster;

    @BeforeAll
    static void start(@TempDir Path root) throws IOException {
        cluster = new TieredCluster(
                root,
                2,
                Map.of(
                        "transaction.state.log.replication.factor",
                        "1",
                        "transaction.state.log.min.isr",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1"));
    }

    @AfterEach
    void mend() throws IOException {
        cluster.storeUp();
        assertThat(cluster.brokers().fatal()).isEmpty();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static StoredPartition create(String topic, Map<String, String> settings) {
        return StoredPartition.create(cluster, topic, settings, 1, 2);
    }

    private static void awaitEmptyDisks(StoredPartition log) {
        eventually(() -> assertThat(
                        List.of(log.at(1, PartitionHost::sizeInBytes), log.at(2, PartitionHost::sizeInBytes)))
                .containsOnly(0L));
    }

    private static void lead(StoredPartition log, int leader) throws Exception {
        cluster.admin()
                .alterPartitionReassignments(
                        Map.of(log.name(), Optional.of(new NewPartitionReassignment(List.of(leader, 3 - leader)))))
                .all()
                .get();
        cluster.admin()
                .electLeaders(ElectionType.PREFERRED, Set.of(log.name()))
                .partitions()
                .get();
        eventually(
                () -> assertThat(cluster.brokers().image().partition(log.id()).leader())
                        .isEqualTo(leader));
    }

    private static void deleteBefore(StoredPartition log, long offset) throws Exception {
        cluster.admin()
                .deleteRecords(Map.of(log.name(), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    /** With Aiven's plug-in, one leader stopped deleting local segments until its restart (its issue 596). */
    @Test
    void everyLeaderUploadsAndFreesTheDisksAlsoAfterAnOutage() throws Exception {
        StoredPartition log = create("leaders", Map.of());
        long end = log.upload(50);
        for (int leader : List.of(2, 1)) {
            cluster.storeDown();
            end = cluster.produce(log.name(), 50);
            lead(log, leader);
            assertThat(log.awaitStatus(status -> status.problem() != null && status.waitingBytes() > 50_000)
                            .waitingOffset())
                    .isEqualTo(end - 50);
            cluster.storeUp();
            awaitEmptyDisks(log);
        }
        log.awaitNoGarbage();
        log.awaitStatus(status -> status.problem() == null && status.waitingOffset() == -1);
        cluster.assertReads(log.name(), 0, end);
    }

    /** Kafka counted failed uploads as size, so retention deleted live records (its pull request 16681). */
    @Test
    void failedUploadsDoNotCountAsSizeAndAreSwept() throws Exception {
        StoredPartition log = create("failing", Map.of("retention.bytes", "60000"));
        Path blocker = cluster.store().resolve(log.folder().path(RemoteName.Kind.MANIFEST));
        Files.createDirectories(blocker.getParent());
        Files.createFile(blocker);
        cluster.produce(log.name(), 50);
        eventually(() -> assertThat(log.pointer().number()).as("empty commits").isGreaterThan(2));
        assertThat(log.pointer().sizeBytes()).isZero();
        Files.delete(blocker);
        log.awaitUploaded(50);
        log.awaitNoGarbage();
        cluster.assertReads(log.name(), 0, 50);

        log.upload(100);
        eventually(() -> assertThat(log.pointer().sizeBytes()).isBetween(60_000L, 60_000L + 16_384));
        log.awaitNoGarbage();
        cluster.assertReads(log.name(), log.pointer().remoteStart(), 150);
    }

    /** Kafka kept expired records on the disks while its store was down (its pull request 21049). */
    @Test
    void recordsExpireWhileTheStoreIsDown() throws Exception {
        StoredPartition log = create("expiring", Map.of());
        log.upload(40);
        awaitEmptyDisks(log);
        cluster.storeDown();
        cluster.produce(log.name(), 40);
        log.set(Map.of("retention.ms", "200"));
        awaitEmptyDisks(log);
        assertThat(cluster.offset(log.name(), OffsetSpec.earliest())).isEqualTo(80);

        log.set(Map.of("retention.ms", "-1"));
        cluster.storeUp();
        eventually(
                () -> assertThat(log.files()).extracting(RemoteName::kind).containsExactly(RemoteName.Kind.MANIFEST));
        cluster.awaitCold(log.name(), log.upload(20));
        cluster.assertReads(log.name(), 80, 100);
    }

    @Test
    void uploadedSegmentsStayOnTheDisksWhileTheStoreIsDown() throws Exception {
        StoredPartition log = create("freed", KEEPS_LOCAL);
        log.upload(40);
        cluster.storeDown();
        log.set(Map.of("local.retention.ms", "1"));
        log.awaitStatus(status ->
                status.problem() != null && status.problem().text().contains("keep the records from offset 0 on"));
        assertThat(log.pointer().localStart()).isZero();
        cluster.assertReads(log.name(), 0, 40);

        cluster.storeUp();
        awaitEmptyDisks(log);
        log.awaitStatus(status -> status.problem() == null);
    }

    @Test
    void deletedRecordsLeaveTheStoreAndAreNotUploaded() throws Exception {
        StoredPartition log = create("trimmed", Map.of());
        log.upload(50);
        deleteBefore(log, 35);
        eventually(() -> assertThat(log.pointer().remoteStart()).isEqualTo(35));
        assertThat(log.manifest().objects().get(0).end()).isGreaterThan(35);
        log.awaitNoGarbage();

        cluster.storeDown();
        cluster.produce(log.name(), 50);
        deleteBefore(log, 77);
        cluster.storeUp();
        awaitEmptyDisks(log);
        assertThat(log.pointer().remoteStart()).isEqualTo(77);
        log.awaitNoGarbage();
        cluster.assertReads(log.name(), 77, 100);
    }

    @Test
    void emptyMountPointIsNotTakenForTheStore() throws Exception {
        StoredPartition log = create("unmounted", Map.of());
        log.upload(20);
        cluster.storeDown();
        cluster.produce(log.name(), 20);
        log.awaitProblem(Reason.STORE);
        Files.createDirectory(cluster.store());
        log.awaitProblem(Reason.WRONG_STORE);
        assertThat(cluster.store()).isEmptyDirectory();
        Files.delete(cluster.store());
        cluster.storeUp();
        log.awaitUploaded(40);
    }

    @Test
    void newerManifestStopsUploadsAndDeletions() throws Exception {
        StoredPartition log = create("outdated", KEEPS_LOCAL);
        log.upload(20);
        TierPointer before = log.pointer();
        Path newer = Files.createFile(log.path(RemoteName.manifest(before.number() + 2, 1)));
        Path dead = Files.createFile(log.path(RemoteName.object(1, 1)));
        lead(log, 2);
        assertThat(log.awaitProblem(Reason.OUTDATED_POINTER).problem().text()).contains("tier adopt");
        log.set(Map.of("local.retention.ms", "1"));
        cluster.produce(log.name(), 20);
        log.awaitStatus(status -> status.waitingBytes() > 20_000);
        assertThat(log.pointer()).isEqualTo(before);
        assertThat(dead).exists();

        Files.delete(newer);
        log.awaitUploaded(40);
        log.awaitNoGarbage();
    }

    @Test
    void openTransactionWaitsAndEveryObjectListsItsAbort() throws Exception {
        StoredPartition log = create("aborted", Map.of());
        try (KafkaProducer<byte[], byte[]> producer = cluster.producer(Map.of("transactional.id", "long"))) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < 40; i++) {
                producer.send(new ProducerRecord<>("aborted", TieredCluster.value(i)))
                        .get();
            }
            assertThat(log.awaitProblem(Reason.OPEN_TRANSACTION).waitingOffset())
                    .isZero();
            assertThat(log.files()).isEmpty();
            producer.abortTransaction();
        }
        log.awaitUploaded(41);
        assertThat(log.manifest().objects())
                .hasSizeGreaterThan(2)
                .allSatisfy(object ->
                        assertThat(log.reader().footer(object).aborted()).hasSize(1));
    }

    @Test
    void turningTheTierOffEmptiesTheStoreAndItCanReturn() {
        StoredPartition log = create("off", Map.of());
        cluster.awaitCold(log.name(), log.upload(40));
        log.set(Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"));
        eventually(() -> assertThat(log.files()).isEmpty());
        log.set(Map.of("remote.storage.enable", "true"));
        cluster.awaitCold(log.name(), log.upload(40));
        cluster.assertReads(log.name(), 40, 80);
    }

    @Test
    void quotaHoldsUploadsBackUntilItIsRaised() throws Exception {
        StoredPartition log = create("throttled", Map.of());
        copyRate(1);
        try {
            cluster.produce(log.name(), 100);
            log.awaitStatus(status -> status.waitingBytes() + log.pointer().sizeBytes() > 100_000);
            assertThat(log.files())
                    .filteredOn(file -> file.kind() == RemoteName.Kind.OBJECT)
                    .hasSizeLessThan(2);
        } finally {
            copyRate(Long.MAX_VALUE);
        }
        log.awaitUploaded(100);
    }

    private static void copyRate(long bytesPerSecond) throws Exception {
        AlterConfigOp change =
                new AlterConfigOp(new ConfigEntry(TierConfig.COPY_RATE, "" + bytesPerSecond), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                .all()
                .get();
        cluster.brokers().awaitSameMetadata();
    }
}
