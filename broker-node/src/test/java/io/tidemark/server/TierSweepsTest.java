package io.tidemark.server;

import static io.tidemark.server.StoredPartition.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.storage.remote.ManifestPage;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.common.store.Store;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.tool.backup.restore.Shell;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sweeps and erased topics, on a broker whose week lasts five seconds. */
@Tag("long")
class TierSweepsTest {
    private static TieredCluster cluster;

    @BeforeAll
    static void start(@TempDir Path root) throws IOException {
        cluster = new TieredCluster(root, 1, Map.of("remote.log.sweep.interval.ms", "5000"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void sweepDeletesGarbageReportsMissingFilesAndSparesForeignOnes() throws Exception {
        StoredPartition log = StoredPartition.create(cluster, "swept", Map.of(), 1);
        cluster.awaitCold(log.name(), log.upload(40));
        Path dead = Files.createFile(log.path(RemoteName.object(1, 1)));
        Path undecided =
                Files.createFile(log.path(RemoteName.object(log.pointer().number() + 1, 1)));
        Path foreign = Files.createFile(dead.resolveSibling("notes.txt"));
        RemoteName lost = log.manifest().objects().get(0).name();
        Files.delete(log.path(lost));

        assertThat(log.awaitStatus(status -> !status.missing().isEmpty()).missing())
                .containsExactly(lost.toString());
        eventually(() -> assertThat(List.of(dead, undecided)).noneMatch(Files::exists));
        assertThat(foreign).exists();
    }

    @Test
    void disksKeepTheRecordsOfAMissingObjectUntilItIsUploadedAgain() throws Exception {
        StoredPartition log = onDisks("spared");
        log.upload(10);
        RemoteObject lost = log.manifest().objects().get(0);
        Path manifest = log.path(log.manifest().name());
        byte[] sound = Files.readAllBytes(manifest);
        cluster.brokers().stop(1);
        Files.delete(log.path(lost.name()));
        Files.write(manifest, new byte[sound.length]);
        cluster.brokers().start(1);

        log.set(Map.of("local.retention.ms", "1"));
        log.awaitProblem(TierStatus.Reason.STORE);
        long end = cluster.produce(log.name(), 10);
        assertThat(log.pointer().localStart()).isZero();

        Files.write(manifest, sound);
        cluster.awaitCold(log.name(), end);
        cluster.assertReads(log.name(), 0, end);
        log.awaitNoGarbage();
        log.awaitStatus(status -> status.missing().isEmpty());
    }

    @Test
    void damagedObjectOnTheDisksIsGivenUpOnlyOnRequest() throws Exception {
        StoredPartition log = onDisks("rotten");
        log.upload(10);
        RemoteObject lost = log.manifest().objects().get(0);
        Files.write(log.path(lost.name()), new byte[(int) lost.fileBytes()], StandardOpenOption.WRITE);

        Shell shell = Shell.of(cluster.brokers());
        assertThat(shell.run(0, "tier skip rotten --partition 0 --yes").out()).contains("nothing to skip", "--local");
        shell.run(0, "tier skip rotten --partition 0 --local --yes");
        log.set(Map.of("local.retention.ms", "1"));
        long end = log.upload(10);
        cluster.awaitCold(log.name(), end);
        cluster.assertReads(log.name(), lost.end(), end);
    }

    private static StoredPartition onDisks(String topic) {
        return StoredPartition.create(
                cluster,
                topic,
                Map.of("segment.ms", "100", "local.retention.ms", "3600000", "local.retention.bytes", "-2"),
                1);
    }

    /** Each batch of at most three records becomes an object, so the manifest has at least two pages. */
    @Test
    void leaderWritesSweepsAndDropsPagesAndOutlivesALostOne() throws Exception {
        StoredPartition log = StoredPartition.create(cluster, "paged", Map.of("internal.segment.bytes", "4096"), 1);
        long end = log.upload(2_400);
        Files.createFile(log.path(new RemoteName(RemoteName.Kind.PAGE, 1, 1)));
        log.awaitNoGarbage();
        assertThat(log.manifest().pages()).hasSizeGreaterThan(1);

        long kept = log.pointer().sizeBytes() - 200_000;
        log.set(Map.of("retention.bytes", "" + kept));
        eventually(() -> assertThat(log.pointer().sizeBytes()).isBetween(kept, kept + 4_096));
        log.set(Map.of("retention.bytes", "-1"));
        log.awaitNoGarbage();

        ManifestPage.Ref lost = log.manifest().pages().get(0);
        Files.delete(log.path(lost.name()));
        assertThat(log.upload(10)).isEqualTo(end + 10);
        assertThat(log.awaitProblem(TierStatus.Reason.STORE).problem().text())
                .contains(lost.name().toString());
        for (long start : List.of(lost.end() - 10, lost.end() + 10)) {
            cluster.admin()
                    .deleteRecords(Map.of(log.name(), RecordsToDelete.beforeOffset(start)))
                    .all()
                    .get();
            eventually(() -> assertThat(log.pointer().remoteStart()).isEqualTo(start));
        }
        log.awaitNoGarbage();
        cluster.assertReads(log.name(), lost.end() + 10, end + 10);
    }

    @Test
    void deletedTopicKeepsItsObjectsAndRoundsUntilItIsErased() throws Exception {
        StoredPartition log = StoredPartition.create(cluster, "deleted", Map.of(), 1);
        log.upload(20);
        cluster.storeDown();
        cluster.produce(log.name(), 20);
        Deletion.Ref first = delete(log);
        cluster.storeUp();
        log.awaitUploaded(40);
        assertThat(log.manifest().topic().name()).isEqualTo("deleted");
        order(new QuorumCommand.RestoreTopic(first, "deleted", false, 0, "test"));
        cluster.assertReads(log.name(), 0, 40);

        Path unknown =
                cluster.store().resolve(RemoteFolder.topicPath(log.folder().clusterId(), new TopicId(1, 2)));
        Files.createFile(Files.createDirectories(unknown).resolve("file"));
        order(new QuorumCommand.PurgeTopics(List.of(delete(log)), "", "test"));
        eventually(() -> assertThat(log.files()).isEmpty());
        Store.open(cluster.store().toString()).put(log.folder().path(RemoteName.object(99, 1)), ByteBuffer.allocate(0));
        assertThat(cluster.brokers().image().tier().erased())
                .containsKey(log.id().topicId());
        eventually(() -> assertThat(cluster.brokers().image().tier().erased()).isEmpty());
        assertThat(cluster.store().resolve(log.folder().path()).getParent()).doesNotExist();
        assertThat(unknown).isNotEmptyDirectory();
    }

    private static Deletion.Ref delete(StoredPartition log) throws Exception {
        cluster.admin().deleteTopics(List.of(log.name().topic())).all().get();
        return cluster.brokers().image().undo().deletion(log.id().topicId()).ref();
    }

    private static void order(QuorumCommand command) {
        assertThat(cluster.brokers().quorum().order(command).error()).isEqualTo(ErrorCode.NONE);
        cluster.brokers().awaitSameMetadata();
    }
}
