package io.tidemark.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.NewLog;
import io.tidemark.broker.storage.disk.BootEvidence;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.disk.RocksDbIndex;
import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.io.LostWritesException;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogRig;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.node.ProcessStart;
import io.tidemark.quorum.files.NodeFiles;
import io.tidemark.quorum.files.SegmentFile;
import io.tidemark.quorum.ratis.QuorumHarness;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks against the kernel what a failed sync (B28) and a new mount (B1) leave of the files. */
@Tag("long")
class RealVolumeTest {
    private static final LogSettings SYNCED = LogSettings.DEFAULTS.withSynced(true);
    private static final int LARGE = 100_000;

    @TempDir
    private Path root;

    private ThinVolume volume;
    private DataDirectory directory;
    private SegmentLog log;

    @BeforeEach
    void mount() throws Exception {
        volume = new ThinVolume(root);
    }

    @AfterEach
    void unmount() throws Exception {
        if (volume != null) {
            volume.close();
        }
    }

    private void openLog() throws IOException {
        RealDisk disk = new RealDisk();
        Path data = Files.createDirectories(volume.path.resolve("data"));
        directory = DataDirectory.open(
                disk, data, RocksDbIndex.open(disk, data.resolve("index")), BootEvidence.of(data), "run");
        directory.startLoading();
        log = directory.logs().isEmpty()
                ? new NewLog(directory, new LogName("t", 0), LogRig.ID, SYNCED)
                        .create()
                        .log()
                : directory.openLog(directory.logs().get(0), SYNCED).log();
        directory.allLogsOpened(true);
    }

    private static byte[] value(int bytes) {
        return "v".repeat(bytes).getBytes(StandardCharsets.US_ASCII);
    }

    private void appendAndSync(int bytes) throws IOException {
        long offset = log.logEndOffset();
        log.persistEpochs(log.epochs().assign(0, offset));
        log.stage(
                MemoryRecords.withRecords(offset, Compression.NONE, 0, new SimpleRecord(1, value(bytes)))
                        .buffer(),
                0);
        log.write();
        var flush = log.flushTask();
        try {
            flush.run();
        } finally {
            log.completed(flush);
        }
    }

    private void endProcess() throws IOException {
        log.abandon();
        directory.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void syncedRecordsSurviveAFailureThatNoProcessHasNoted(boolean evicted) throws Exception {
        openLog();
        appendAndSync(100);
        volume.fillPool();
        assertThatThrownBy(() -> appendAndSync(LARGE)).isInstanceOf(LostWritesException.class);
        try {
            directory.checkpointRecoveryPoints();
        } catch (IOException e) {
            // It succeeds only if it gets the block of a deleted file, for which the pool has room.
        }
        endProcess();
        assertThatIOException().as("while the pool is full").isThrownBy(this::openLog);
        directory.close();
        volume.freePool();
        if (evicted) {
            volume.evict(volume.path.resolve("data/t-0").resolve(Segment.fileName(0)));
        }

        openLog();
        appendAndSync(100);
        appendAndSync(LARGE);
        endProcess();
        volume.mountAgain();
        openLog();
        long end = log.logEndOffset();
        endProcess();
        assertThat(end).isEqualTo(evicted ? 3 : 4);
    }

    @Test
    void fullDiskThatOpensAgainByItselfKeepsAllAcknowledgedRecords() throws Exception {
        Path thin = volume.path.resolve("data");
        Map<String, String> disks = Map.of("log.dirs", thin + "," + root.resolve("other"));
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of("log.durability", "fsync"), id -> disks);
                KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap()),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            GroupClients.createTopic(cluster, "t", 1, 1);
            producer.send(new ProducerRecord<>("t", value(100))).get();
            moveTo(cluster, thin);
            volume.fillPool();
            Future<RecordMetadata> waiting = producer.send(new ProducerRecord<>("t", value(LARGE)));
            await().atMost(BrokerCluster.PATIENCE)
                    .until(() -> cluster.image().disks().of(1).disks().stream().anyMatch(disk -> !disk.online()));
            volume.freePool();
            assertThat(waiting.get().offset()).isEqualTo(1);
            assertThat(producer.send(new ProducerRecord<>("t", value(LARGE)))
                            .get()
                            .offset())
                    .isEqualTo(2);
            Path segment = thin.resolve("t-0").resolve(Segment.fileName(0));
            byte[] acknowledged = Files.readAllBytes(segment);

            cluster.killAndAwaitFence(1);
            volume.mountAgain();
            assertThat(Arrays.mismatch(Files.readAllBytes(segment), acknowledged))
                    .isEqualTo(-1);
            cluster.start(1);
            assertThat(producer.send(new ProducerRecord<>("t", value(100)))
                            .get()
                            .offset())
                    .isEqualTo(3);
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    private static void moveTo(BrokerCluster cluster, Path disk) throws Exception {
        try (var admin = GroupClients.admin(cluster)) {
            admin.alterReplicaLogDirs(Map.of(new TopicPartitionReplica("t", 0, 1), disk.toString()))
                    .all()
                    .get();
        }
        await().atMost(BrokerCluster.PATIENCE).until(() -> Files.exists(disk.resolve("t-0")));
    }

    @Test
    void controllerKeepsEntriesThatFollowAFailedSync() throws Exception {
        QuorumHarness quorum = QuorumHarness.withCore(volume.path, 1, QuorumHarness.SESSION_MS);
        try (BrokerCluster cluster = new BrokerCluster(root, quorum, 1, Map.of())) {
            GroupClients.createTopic(cluster, "before", 100, 1);
            int id = quorum.voters().get(0).id();
            quorum.stop(id);
            List<SegmentFile> files = NodeFiles.scan(quorum.directory(id)).segments();
            leaveInTheCacheOnly(files.getLast().path());

            quorum.startNode(id);
            GroupClients.createTopic(cluster, "after", 1, 1);
            cluster.kill(1);
            quorum.stop(id);
            volume.mountAgain();
            quorum.startNode(id);
            await().atMost(BrokerCluster.PATIENCE).untilAsserted(() -> {
                assertThat(quorum.leader().image().topic("before")).isNotNull();
                assertThat(quorum.leader().image().topic("after")).isNotNull();
            });
        }
    }

    /** Writes the file anew, with a sync that fails. */
    private void leaveInTheCacheOnly(Path file) throws Exception {
        Path old = Files.move(file, volume.path.resolve("keeps-its-blocks"));
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            volume.fillPool();
            channel.write(ByteBuffer.wrap(Files.readAllBytes(old)));
            assertThatIOException().isThrownBy(() -> channel.force(false));
        }
        volume.freePool();
    }

    @Test
    void newMountIsNoticedAndANewNamespaceIsNone() throws Exception {
        Boot first = BootEvidence.of(volume.path);
        Boot inNamespace = inANewNamespace();
        assertThat(inNamespace.mount()).isNotEqualTo(first.mount());
        assertThat(inNamespace.continues(first)).isTrue();

        volume.mountAgain();
        for (Boot later : List.of(BootEvidence.of(volume.path), inANewNamespace())) {
            assertThat(later.continues(first)).isFalse();
            assertThat(later.continues(inNamespace)).isFalse();
            assertThat(later.replaces(first)).isTrue();
        }
    }

    private Boot inANewNamespace() throws Exception {
        List<String> lines = volume.run(
                        "unshare",
                        "--mount",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        PrintsBoot.class.getName(),
                        volume.path.toString())
                .lines()
                .toList();
        return new Boot(lines.get(lines.size() - 2), lines.getLast());
    }

    static final class PrintsBoot {
        private PrintsBoot() {}

        public static void main(String[] arguments) throws IOException {
            ProcessStart.begin();
            Boot boot = BootEvidence.of(Path.of(arguments[0]));
            System.out.println(boot.mount() + "\n" + boot.instance());
        }
    }
}
