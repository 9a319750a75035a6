package io.tidemark.tool.backup.create;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.common.store.Store;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.upkeep.Pruner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** W3: catalogs that outgrow one file. The limit of 2 GiB is scaled down to a few rows. */
@Tag("core")
class LargeCatalogsTest {
    private static final int FILE_BYTES = 150;

    private ScriptedCluster cluster;
    private List<ScriptedCluster.Log> logs;

    private void start(int catalogBytes) {
        cluster = new ScriptedCluster();
        cluster.catalogBytes = catalogBytes;
        logs = IntStream.range(0, 5).mapToObj(i -> cluster.topic("t" + i)).toList();
    }

    private Summary backUp() throws IOException {
        logs.forEach(log -> log.append(1));
        return cluster.backUp();
    }

    private void prune() throws IOException {
        new Pruner(cluster.backups(), cluster, cluster.notes::add).prune(Long.MAX_VALUE);
    }

    private List<String> parts() throws IOException {
        return cluster.files("catalogs/").stream()
                .filter(name -> name.matches(".*\\.\\d+"))
                .toList();
    }

    private void assertRestores(Summary backup) throws IOException {
        for (ScriptedCluster.Log log : logs) {
            assertThat(cluster.read(backup, log)).isEqualTo(log.bytes());
        }
    }

    @Test
    void backupsContinueBeyondTheLimitAndCopyNothingAgain() throws IOException {
        start(Integer.MAX_VALUE);
        backUp();
        long ofOneRun = cluster.fetchedBytes;
        backUp();
        assertThat(parts()).isEmpty();

        cluster.catalogBytes = FILE_BYTES;
        for (int i = 0; i < 10; i++) {
            assertRestores(backUp());
            assertThat(cluster.fetchedBytes).isEqualTo(ofOneRun);
        }

        assertThat(parts()).anyMatch(name -> name.endsWith(".full.3")).anyMatch(name -> name.endsWith(".delta.2"));
        for (String part : parts()) {
            assertThat(cluster.store.get(part).limit()).isLessThanOrEqualTo(FILE_BYTES);
        }
        assertThat(cluster.damaged()).isEmpty();
        assertThat(cluster.backups().files().strangers()).isEmpty();
        assertThat(cluster.notes).isEmpty();
    }

    @Test
    void backupOfAnEarlierReleaseIsRewrittenInParts() throws Exception {
        start(1);
        Path folder = Path.of(getClass()
                .getResource("/io/tidemark/tool/backup/restore/backup-0.4")
                .toURI());
        try (Store released = Store.open(folder.toString())) {
            for (Store.Entry file : released.list("")) {
                cluster.store.put(file.name(), released.get(file.name()));
            }
        }
        String id = cluster.backups().catalogs().lastKey();
        Catalog before = cluster.backups().load(id);

        prune();

        Catalog after = cluster.backups().load(id);
        assertThat(parts()).hasSize(before.pieces().size());
        assertThat(after.contents()).isEqualTo(before.contents());
        before.pieces()
                .forEach((partition, pieces) ->
                        assertThat(after.piecesOf(partition)).containsExactlyElementsOf(pieces));
        assertThat(cluster.damaged()).isEmpty();
    }

    @Test
    void killAtAnyCallLeavesWholeBackupsAndNoPartForGood() throws IOException {
        Throwable killed;
        int calls = 0;
        do {
            start(FILE_BYTES);
            backUp();
            cluster.killAfter(calls++);
            killed = catchThrowable(() -> {
                backUp();
                prune();
            });
            cluster.revive();
            assertThat(cluster.damaged()).isEmpty();

            Summary last = backUp();
            prune();
            assertRestores(last);
            assertThat(cluster.files("catalogs/")).allMatch(name -> name.contains(last.id() + ".full"));
        } while (killed != null);
    }

    @Test
    void everyDamagedPartIsNoticedAndTheNextBackupDoesWithoutIt() throws IOException {
        start(FILE_BYTES);
        Summary first = backUp();
        for (String part : parts()) {
            ByteBuffer whole = cluster.store.get(part);
            cluster.store.flipBit(part, whole.limit() - 1);
            for (Backups backups : List.of(cluster.backups(), new Backups(cluster.store, 1 << 20, FILE_BYTES))) {
                assertThatThrownBy(() -> backups.load(first.id())).hasMessageContainingAll(part, "checksum");
            }
            cluster.store.put(part, whole);
        }
        String lost = parts().get(1);
        cluster.store.delete(lost);

        Summary second = backUp();

        assertRestores(second);
        assertThat(cluster.damaged()).containsExactly(first.id());
        List<String> unlisted = new ArrayList<>();
        assertThat(cluster.backups().listUntruncated(unlisted::add)).containsExactly(second);
        assertThat(unlisted).singleElement().asString().contains(lost, "missing");
    }
}
