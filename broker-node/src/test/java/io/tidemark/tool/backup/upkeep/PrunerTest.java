package io.tidemark.tool.backup.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.tool.backup.create.ScriptedCluster;
import io.tidemark.tool.backup.format.BackupListing;
import io.tidemark.tool.backup.format.Summary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks which files a prune deletes, and which it must leave (W8). */
@Tag("core")
class PrunerTest {
    private ScriptedCluster cluster;
    private List<Summary> all;

    /** Makes three backups, of which the last needs no pack of the first. */
    @BeforeEach
    void backUp() throws IOException {
        cluster = new ScriptedCluster();
        all = new ArrayList<>();
        ScriptedCluster.Log log = cluster.topic("orders");
        for (int i = 0; i < 3; i++) {
            log.append(2).deleteBelow(2L * i);
            all.add(cluster.backUp());
        }
    }

    private Pruner.Result prune(long fromMs) throws IOException {
        return new Pruner(cluster.backups(), cluster, cluster.notes::add).prune(fromMs);
    }

    @Test
    void everyListedBackupIsWholeAfterAKillAtAnyCall() throws IOException {
        Throwable killed;
        int calls = 0;
        do {
            backUp();
            cluster.store.put(BackupListing.pack(99, cluster.randomName()), ByteBuffer.allocate(1));
            cluster.store.put("packs/notes.txt", ByteBuffer.allocate(1));
            cluster.killAfter(calls++);
            killed = catchThrowable(() -> prune(Long.MAX_VALUE));
            cluster.revive();
            assertThat(cluster.damaged()).isEmpty();
            prune(Long.MAX_VALUE);
            assertThat(cluster.damaged()).isEmpty();
            assertThat(cluster.files(""))
                    .hasSize(4)
                    .contains(
                            "packs/notes.txt", BackupListing.catalog(all.get(2).id(), true));
        } while (killed != null);
    }

    @Test
    void newestCompleteBackupStays() throws IOException {
        assertThat(prune(all.get(1).timeMs()).deleted())
                .containsExactly(all.get(0).id());
        cluster.problems = List.of("a hold has expired");
        cluster.backUp();
        Summary newest = cluster.backUp();
        prune(Long.MAX_VALUE);
        assertThat(cluster.backups().list(cluster.notes::add)).containsExactly(all.get(2), newest);
        assertThat(cluster.damaged()).isEmpty();
    }

    @Test
    void nothingGoesWhileTheBackupThatStaysIsDamaged() throws IOException {
        cluster.store.delete(cluster.files("packs/").get(2));
        List<String> before = cluster.files("");
        assertThatThrownBy(() -> prune(Long.MAX_VALUE)).hasMessageContaining("missing");
        cluster.store.flipBit(cluster.files("catalogs/").get(2), 50);
        assertThatThrownBy(() -> prune(Long.MAX_VALUE)).hasMessageContaining("may need any pack");
        assertThat(cluster.files("")).isEqualTo(before);
    }

    @Test
    void damagedCatalogGoesOnceALaterOneHasExpired() throws IOException {
        cluster.store.flipBit(cluster.files("catalogs/").get(1), 50);
        cluster.backUp();
        prune(Long.MAX_VALUE);
        assertThat(cluster.files("catalogs/")).hasSize(1);
        assertThat(cluster.damaged()).isEmpty();
    }
}
