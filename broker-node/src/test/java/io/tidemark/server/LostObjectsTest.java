package io.tidemark.server;

import static io.tidemark.server.StoredPartition.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.remote.RemoteName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** H25: the store loses a file between two weekly sweeps, while both replicas still have its records. */
@Tag("long")
class LostObjectsTest {
    private static final Map<String, String> SHORT_LOCAL_RETENTION = Map.of("local.retention.ms", "1");

    private static TieredCluster cluster;

    @BeforeAll
    static void start(@TempDir Path root) throws IOException {
        cluster = new TieredCluster(root, 2, Map.of());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static StoredPartition uploaded(String topic) {
        StoredPartition log =
                StoredPartition.create(cluster, topic, Map.of("local.retention.ms", "-2", "segment.ms", "1000"), 1, 2);
        log.upload(50);
        return log;
    }

    private static List<Long> firstOnDisks(StoredPartition log) {
        return List.of(log.at(1, LostObjectsTest::firstOnDisk), log.at(2, LostObjectsTest::firstOnDisk));
    }

    private static long firstOnDisk(PartitionHost host) {
        return host.log().localStartOffset();
    }

    private static String problems() {
        return Scrape.get(cluster.brokers().healthPort(1), "/problems").body();
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "shortened", "zeroed", "flipped"})
    void lostObjectIsUploadedAgainBeforeItsRecordsLeaveTheDisks(String fate) throws Exception {
        StoredPartition log = uploaded(fate);
        Path object = log.path(log.manifest().objects().get(1).name());
        byte[] sound = Files.readAllBytes(object);
        switch (fate) {
            case "deleted" -> Files.delete(object);
            case "shortened" -> Files.write(object, Arrays.copyOf(sound, sound.length / 2));
            case "flipped" -> {
                sound[100] ^= 1;
                Files.write(object, sound);
            }
            default -> Files.write(object, new byte[sound.length]);
        }

        log.set(SHORT_LOCAL_RETENTION);

        eventually(() -> assertThat(firstOnDisks(log)).containsOnly(50L));
        assertThat(log.manifest().objects())
                .noneMatch(one -> log.path(one.name()).equals(object));
        cluster.assertReads(log.name(), 0, 50);
        eventually(() -> assertThat(problems()).doesNotContain(fate));
    }

    /** A file in the place of the folder takes all objects away, and makes every upload fail. */
    @Test
    void replicasKeepTheRecordsAndHealthFailsUntilAnUploadSucceeds() throws Exception {
        StoredPartition log = uploaded("refused");
        Path objects = cluster.store().resolve(log.folder().path(RemoteName.Kind.OBJECT));
        MoreFiles.deleteRecursively(objects);
        Files.createFile(objects);

        log.set(SHORT_LOCAL_RETENTION);

        eventually(() -> assertThat(problems())
                .containsPattern("refused-0: .*lacks the file objects/.*disks keep the records from offset 0 on"));
        assertThat(firstOnDisks(log)).containsOnly(0L);
        cluster.assertReads(log.name(), 0, 50);

        Files.delete(objects);
        eventually(() -> assertThat(firstOnDisks(log)).containsOnly(50L));
        cluster.assertReads(log.name(), 0, 50);
    }

    @Test
    void replicasKeepTheRecordsOfALostManifest() throws Exception {
        StoredPartition log = uploaded("unlisted");
        Files.delete(log.path(log.manifest().name()));

        log.set(SHORT_LOCAL_RETENTION);

        eventually(() -> assertThat(problems()).containsPattern("unlisted-0: .*tidemark tier rebuild"));
        assertThat(firstOnDisks(log)).containsOnly(0L);
        cluster.assertReads(log.name(), 0, 50);
    }
}
