package io.tidemark.tool.backup.create;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.log.Batches;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.upkeep.Pruner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The events that {@code backup create --every --keep} meets if it runs for long (W3, W6, W8). */
@Tag("core")
class MonthsOfBackupsTest {
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedCluster.Log log = cluster.topic("orders").append(10);

    private Pruner.Result prune(long fromMs) throws IOException {
        return new Pruner(cluster.backups(), cluster, cluster.notes::add).prune(fromMs);
    }

    @Test
    void lastBackupBeforeAPauseOrAJumpOfTheClockStaysForTheWholeTime() throws IOException {
        Summary first = cluster.backUp();
        Summary good = cluster.backUp();
        cluster.sleep(30 * DAY_MS);
        log.deleteBelow(20);
        Summary emptied = cluster.backUp();
        assertThat(prune(emptied.timeMs() - 14 * DAY_MS).deleted()).containsExactly(first.id());
        assertThat(prune(emptied.timeMs()).deleted()).containsExactly(good.id());
    }

    @Test
    void packsOfAMissingParentStayUntilItIsPutBack() throws IOException {
        cluster.backUp();
        cluster.backUp();
        String parent = cluster.files("catalogs/").get(0);
        ByteBuffer content = cluster.store.get(parent);
        cluster.store.delete(parent);
        assertThatThrownBy(() -> prune(0)).hasMessageContaining("is missing");
        cluster.store.put(parent, content);
        assertThat(cluster.damaged()).isEmpty();
    }

    @Test
    void pruningDoesNotGiveEachLongRunAFullCatalog() throws IOException {
        cluster.sizes = new Sizes(200, 400, 400, 1_000, 1_000, 100, 1, 2_000);
        for (int i = 0; i < 4; i++) {
            log.append(10);
            cluster.backUp();
            prune(0);
        }
        assertThat(cluster.files("catalogs/"))
                .filteredOn(name -> name.endsWith(".full"))
                .hasSize(1);
        prune(Long.MAX_VALUE);
        assertThat(cluster.files("catalogs/")).hasSize(1);
        assertThat(cluster.damaged()).isEmpty();
    }

    @Test
    void quietTopicDoesNotKeepAFileOfEveryRun() throws IOException {
        cluster.sizes = Sizes.standard(1_000);
        long copied = 0;
        for (int i = 0; i < 150; i++) {
            log.append(1);
            Summary backup = cluster.backUp();
            copied += cluster.fetchedBytes;
            prune(Long.MAX_VALUE);
            assertThat(cluster.read(backup, log)).isEqualTo(log.bytes());
        }
        assertThat(cluster.files("packs/")).hasSizeLessThan(64);
        assertThat(copied).isLessThan(3L * log.bytes().length);
        assertThat(cluster.notes).isEmpty();
    }

    @Test
    void clusterThatReturnsToSnapshotsIsNotMixedWithItsLostRecords() throws IOException {
        long notedMs = cluster.backUp().timeMs();
        cluster.apply(new MetadataRecord.BackupNoted(new LastBackup(notedMs, 0, true, notedMs, 1, 1)));
        cluster.sleep(DAY_MS);
        byte[] lost = log.append(1).bytes();
        Summary forgotten = cluster.backUp();
        // The snapshots lack that backup's note, and the same offsets get other records in the same epoch.
        log.batches.put(20L, Batches.batch(20, 0, 2, 7));
        assertThat(cluster.read(cluster.backUp(), log)).isEqualTo(log.bytes()).isNotEqualTo(lost);
        assertThat(cluster.read(forgotten, log)).isEqualTo(lost);
    }

    @Test
    void listingDuringAPruneReportsNoDamage() throws IOException {
        cluster.backUp();
        Summary newest = cluster.backUp();
        cluster.store.before((call, name) -> {
            if (call == MemoryStore.Call.GET) {
                cluster.revive();
                assertThat(cluster.start(() -> prune(Long.MAX_VALUE))).succeedsWithin(Duration.ZERO);
            }
        });
        assertThat(cluster.backups().list(cluster.notes::add)).containsExactly(newest);
        assertThat(cluster.notes).isEmpty();
    }

    @Test
    void topicWhoseDeletionIsUndoneAfterTheCutIsNotLeftOut() throws IOException {
        TopicId undone = cluster.topic("undone").id.topicId();
        cluster.beforeCuts = () -> log.append(1);
        cluster.afterCuts.add(() -> {
            cluster.apply(new MetadataRecord.TopicHidden(undone, 0, "script", DAY_MS));
            log.error = Errors.NOT_LEADER_OR_FOLLOWER;
            cluster.meanwhile = () -> {
                cluster.meanwhile = () -> null;
                cluster.apply(new MetadataRecord.TopicRestored(undone, "undone", DAY_MS));
                return log.error = Errors.NONE;
            };
        });
        assertThat(cluster.backUp().topics()).isEqualTo(2);
    }

    @Test
    void runThatIsKilledInItsFirstMinuteKeepsSomeOfItsWork() throws IOException {
        int bytes = log.append(200).bytes().length;
        cluster.bytesPerSecond = bytes / 30;
        cluster.store.before((call, name) -> {
            if (cluster.nowMs() > 14_000) {
                throw new StoreException(StoreException.Kind.UNAVAILABLE, "killed");
            }
        });
        assertThatThrownBy(cluster::backUp).hasMessageContaining("killed");
        cluster.revive();
        assertThat(cluster.files("catalogs/")).hasSize(1);
        assertThat(cluster.read(cluster.backUp(), log)).isEqualTo(log.bytes());
        assertThat(cluster.fetchedBytes).isLessThan(bytes * 9L / 10);
    }

    @Test
    void truncatedCatalogIsNotListed() throws IOException {
        Summary whole = cluster.backUp();
        cluster.backUp();
        String file = cluster.files("catalogs/").get(1);
        ByteBuffer content = cluster.store.get(file);
        cluster.store.delete(file);
        cluster.store.put(file, content.limit(content.limit() - 1));
        assertThat(cluster.backups().listUntruncated(cluster.notes::add)).containsExactly(whole);
        assertThat(cluster.notes).singleElement().asString().contains(file, "too short");
    }

    @Test
    void filesOfADesktopDoNotBlockTheFirstBackup() throws IOException {
        for (String name : List.of(".DS_Store", "Thumbs.db", "._packs", "locks/.DS_Store")) {
            cluster.store.put(name, ByteBuffer.allocate(1));
        }
        assertThat(cluster.backUp().complete()).isTrue();
    }
}
