package io.tidemark.tool.backup.create;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.Iterables;
import io.tidemark.broker.core.replica.CompactedTo;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.Cut;
import io.tidemark.model.Settlement;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.tool.backup.format.BackupListing;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.upkeep.Pruner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which batches a run copies, drops and copies anew (W3, W5 to W8). */
@Tag("core")
class BackupRunTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedCluster.Log log = cluster.topic("orders").append(10);
    private String lostPack;
    private ByteBuffer lostBytes;

    private Summary backUpAndCompare() throws IOException {
        Summary backup = cluster.backUp();
        assertThat(backup.problems()).isEmpty();
        assertThat(backup.atomic()).isTrue();
        assertThat(cluster.read(backup, log)).isEqualTo(log.bytes());
        return backup;
    }

    private Contents.Topic topic(Summary backup) throws IOException {
        return cluster.backups().load(backup.id()).contents().topics().get(0);
    }

    private void commit(long offset) {
        cluster.offsets =
                List.of(new Cut.GroupOffsets("g", false, log.id.topicId(), List.of(new Cut.Offset(0, offset, 0, ""))));
    }

    @Test
    void eachRunCopiesOnlyWhatIsNewAndEarlierBackupsStay() throws IOException {
        Map<Summary, byte[]> all = new HashMap<>(Map.of(backUpAndCompare(), log.bytes()));
        for (int i = 0; i < 8; i++) {
            int before = log.deleteBelow(3L * i).bytes().length;
            log.append(i);
            all.put(backUpAndCompare(), log.bytes());
            assertThat(cluster.fetchedBytes).isEqualTo(log.bytes().length - before);
        }
        for (var backup : all.entrySet()) {
            assertThat(cluster.read(backup.getKey(), log)).isEqualTo(backup.getValue());
        }
        assertThat(cluster.files("catalogs/"))
                .filteredOn(name -> name.endsWith(".full"))
                .hasSize(3);
        assertThat(cluster.notes).isEmpty();
    }

    @Test
    void backupHasNeitherRecordsNorDeletionsFromAfterItsCut() throws IOException {
        byte[] atCut = new ScriptedCluster().topic("twin").append(11).bytes();
        cluster.beforeCuts = () -> log.append(1);
        cluster.afterCuts.add(() -> log.append(3).deleteBelow(8));
        assertThat(cluster.read(cluster.backUp(), log)).isEqualTo(atCut);
    }

    @Test
    void divergenceContinuesFromTheCommonOffset() throws IOException {
        Summary first = backUpAndCompare();
        byte[] before = log.bytes();
        log.elect(16).append(4);
        backUpAndCompare();
        assertThat(cluster.fetchedBytes).isLessThan(before.length / 2);
        assertThat(cluster.read(first, log)).isEqualTo(before);
    }

    /** osodevops/kafka-backup 144: retention deleted an offset before the backup fetched it. */
    @Test
    void partitionThatRetentionOvertakesBeginsLater() throws IOException {
        backUpAndCompare();
        log.append(10).deleteBelow(31);
        assertThat(topic(backUpAndCompare()).partitions().get(0).start()).isEqualTo(31);
        assertThat(cluster.notes).singleElement().asString().contains("orders-0", "offset 20", "begins at 31");
    }

    /** osodevops/kafka-backup 169: a bucket's expiry rule removed files that newer backups needed. */
    @Test
    void whatMissingFilesHeldIsCopiedAnew() throws IOException {
        Summary first = backUpAndCompare();
        cluster.store.delete(cluster.files("packs/").get(0));
        backUpAndCompare();
        assertThat(cluster.damaged()).containsExactly(first.id());

        for (String folder : List.of("packs/", "catalogs/")) {
            cluster.meanwhile = () -> {
                cluster.meanwhile = () -> null;
                cluster.store.delete(Iterables.getLast(cluster.files(folder)));
                return null;
            };
            backUpAndCompare();
        }
    }

    /** Damages the first pack of a new backup, and lets {@code verify} find that. */
    private Summary rottenBackup() throws IOException {
        Summary backup = backUpAndCompare();
        cluster.store.flipBit(cluster.files("packs/").get(0), 100);
        assertThat(cluster.damaged()).containsExactly(backup.id());
        return backup;
    }

    @Test
    void damageThatVerifyHasFoundIsCopiedAnewOnce() throws IOException {
        Summary rotten = rottenBackup();
        backUpAndCompare();
        assertThat(cluster.notes).singleElement().asString().contains("copied anew");
        backUpAndCompare();
        assertThat(cluster.fetchedBytes).isZero();
        assertThat(cluster.damaged()).containsExactly(rotten.id());

        new Pruner(cluster.backups(), cluster, cluster.notes::add).prune(Long.MAX_VALUE);
        assertThat(cluster.files("")).noneMatch(name -> name.endsWith(".damaged"));
    }

    @Test
    void packThatWasPutBackIsNotCopiedAnew() throws IOException {
        rottenBackup();
        cluster.store.flipBit(cluster.files("packs/").get(0), 100);
        backUpAndCompare();
        assertThat(cluster.fetchedBytes).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backupIsIncompleteOnceIfTheClusterLacksTheDamagedRecords(boolean topicDeleted) throws IOException {
        Summary rotten = rottenBackup();
        if (topicDeleted) {
            cluster.apply(new MetadataRecord.TopicDeleted(log.id.topicId()));
        } else {
            log.deleteBelow(3);
        }
        Summary next = cluster.backUp();
        assertThat(next.complete()).isFalse();
        assertThat(next.problems()).singleElement().asString().contains("orders-0", "damaged from offset 0");
        assertThat(cluster.damaged()).containsExactly(rotten.id());
        assertThat(cluster.backUp().successful()).isTrue();
    }

    @Test
    void killedRunDoesNotHideThatDamagedRecordsAreLost() throws IOException {
        rottenBackup();
        log.deleteBelow(3).append(10);
        cluster.sizes = new Sizes(200, 400, 400, 1_000, 1_000, 4, 1, 2_000);
        cluster.beforeCuts = () -> cluster.killAfter(0);
        assertThatThrownBy(cluster::backUp).hasMessage("killed");
        cluster.beforeCuts = () -> {};
        cluster.revive();
        assertThat(cluster.files("catalogs/")).hasSizeGreaterThan(1);
        assertThat(cluster.backUp().complete()).isFalse();
    }

    @Test
    void olderBackupsStayWhileTheLastCompleteOneIsDamaged() throws IOException {
        backUpAndCompare();
        log.append(1);
        Summary second = backUpAndCompare();
        cluster.store.flipBit(Iterables.getLast(cluster.files("packs/")), 100);
        assertThat(cluster.damaged()).containsExactly(second.id());
        assertThatThrownBy(() -> new Pruner(cluster.backups(), cluster, cluster.notes::add).prune(Long.MAX_VALUE))
                .hasMessageContaining("is damaged");
        assertThat(cluster.files("catalogs/")).hasSize(2);
    }

    @Test
    void summaryCountsTheExcludedTopicsButNoInternalOnes() throws IOException {
        cluster.topic("logs");
        cluster.topic("__consumer_offsets");
        cluster.excluded = List.of("logs");
        assertThat(backUpAndCompare())
                .extracting(Summary::topics, Summary::clusterTopics)
                .containsExactly(1, 2);
    }

    @Test
    void runBuildsOnAnOlderCatalogIfTheNewestIsDamaged() throws IOException {
        backUpAndCompare();
        log.append(1);
        Summary second = backUpAndCompare();
        cluster.store.flipBit(cluster.files("catalogs/").get(1), 50);
        assertThat(backUpAndCompare().newBytes()).isEqualTo(second.newBytes());
        assertThat(cluster.damaged()).containsExactly(second.id());
        assertThat(cluster.notes).singleElement().asString().contains(second.id(), "damaged");
    }

    @Test
    void gatheredBatchIsContinuedUnlessTombstonesMayBeGone() throws IOException {
        byte[] before = cluster.read(backUpAndCompare(), log);
        log.append(10).compact(26, 0);
        byte[] continued = cluster.read(cluster.backUp(), log);
        assertThat(continued).startsWith(before);
        assertThat(MemoryRecords.readableRecords(ByteBuffer.wrap(continued)).records())
                .extracting(record -> record.offset())
                .containsSequence(19L, 25L, 26L)
                .endsWith(39L);

        log.append(30).compact(46, 42);
        backUpAndCompare();
    }

    @Test
    void copyOfTwiceTheLogsSizeIsMadeAnew() throws IOException {
        log.append(20);
        backUpAndCompare();
        log.compact(20, 0);
        assertThat(cluster.backUp().newBytes()).isZero();
        log.compact(50, 0);
        backUpAndCompare();
    }

    @Test
    void sizeOfACompactedLogIncludesItsColdTier() throws IOException {
        log.append(20);
        backUpAndCompare();
        log.compact(50, 0);
        coldTierHas(1, 100_000);
        assertThat(cluster.backUp().newBytes()).isZero();

        log.compacted = CompactedTo.NOTHING;
        coldTierHas(2, 1);
        assertThat(backUpAndCompare().newBytes()).isPositive();
    }

    private void coldTierHas(long commit, long bytes) {
        TierPointer pointer = new TierPointer(commit, "m", 0, 50, 50, 0, bytes, 0, 0, Settlement.NONE, 50);
        cluster.apply(new MetadataRecord.PointerCommitted(log.id, pointer));
    }

    @Test
    void logThatChangesBehindTheCutGetsAnotherCut() throws IOException {
        ScriptedCluster.Log other = cluster.topic("other");
        cluster.beforeCuts = () -> log.append(2);
        cluster.afterCuts.addAll(List.of(
                () -> log.append(2).compact(26, 0),
                () -> log.elect(28).append(2),
                () -> log.deleteBelow(34),
                () -> cluster.apply(new MetadataRecord.TopicDeleted(other.id.topicId()))));
        assertThat(backUpAndCompare().topics()).isOne();
        assertThat(cluster.cuts).isEqualTo(5);
    }

    @Test
    void unreadablePartitionKeepsItsLastStateAndNoGroupIsAheadOfIt() throws IOException {
        byte[] before = cluster.read(backUpAndCompare(), log);
        log.append(5).compact(26, 26);
        commit(30);
        // The first answer makes the copy start over.
        cluster.meanwhile = () -> log.error = Errors.KAFKA_STORAGE_ERROR;
        Summary backup = cluster.backUp();
        assertThat(backup.complete()).isFalse();
        assertThat(backup.problems()).singleElement().asString().contains("orders-0", "KAFKA_STORAGE_ERROR");
        assertThat(cluster.read(backup, log)).isEqualTo(before);
        assertThat(topic(backup).offsets())
                .extracting(Contents.GroupOffset::offset)
                .containsExactly(20L);
    }

    @Test
    void unreadGroupKeepsItsLastOffsets() throws IOException {
        commit(6);
        backUpAndCompare();
        cluster.offsets = List.of();
        cluster.unreadGroups = new Cut.UnreadGroups(Set.of(0), 1);
        Summary backup = cluster.backUp();
        assertThat(backup.complete()).isFalse();
        assertThat(topic(backup).offsets())
                .extracting(Contents.GroupOffset::offset)
                .containsExactly(6L);
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 8, 15, 70})
    void batchWithWrongOffsetLengthEpochOrRecordIsNotCopied(int position) throws IOException {
        log.batches.get(8L).put(position, (byte) 99);
        Summary backup = cluster.backUp();
        assertThat(backup.problems()).singleElement().asString().contains("no whole batch at offset 8");
        assertThat(topic(backup).partitions().get(0).end()).isEqualTo(8);
    }

    @Test
    void runContinuesAfterAKillAtAnyCall() throws IOException {
        Set<Long> fetchedAgain = new HashSet<>();
        Throwable killed;
        int calls = 0;
        do {
            ScriptedCluster own = new ScriptedCluster();
            own.sizes = new Sizes(200, 400, 400, 1_000, 1_000, 4, 1, 2_000);
            ScriptedCluster.Log orders = own.topic("orders").append(10);
            own.killAfter(calls++);
            killed = catchThrowable(own::backUp);
            own.revive();
            assertThat(own.read(own.backUp(), orders)).isEqualTo(orders.bytes());
            assertThat(own.damaged()).isEmpty();
            fetchedAgain.add(own.fetchedBytes);
        } while (killed != null);
        assertThat(fetchedAgain).as("all, a part, nothing").hasSizeGreaterThan(2);
    }

    /** Makes a backup with one new pack, loses that pack, and damages the catalog. The next run uses its number again. */
    private Summary backupThatIsHidden() throws IOException {
        backUpAndCompare();
        log.append(1);
        Summary backup = backUpAndCompare();
        lostPack = Iterables.getLast(cluster.files("packs/"));
        lostBytes = cluster.store.get(lostPack, 0, 1 << 20);
        cluster.store.delete(lostPack);
        flipCatalog(backup);
        return backup;
    }

    private void flipCatalog(Summary backup) {
        cluster.store.flipBit(BackupListing.catalog(backup.id(), false), 50);
    }

    @Test
    void verifyTellsTwoPacksWithOneNumberApart() throws IOException {
        Summary hidden = backupThatIsHidden();
        Summary next = backUpAndCompare();
        flipCatalog(hidden);
        assertThat(cluster.damaged()).containsExactly(hidden.id());

        cluster.store.flipBit(Iterables.getLast(cluster.files("packs/")), 50);
        cluster.store.put(lostPack, lostBytes);
        assertThat(cluster.damaged()).containsExactly(next.id());
    }

    @Test
    void runDoesNotTakeAPackOfAKilledRunForThatOfTheLastBackup() throws IOException {
        Summary hidden = backupThatIsHidden();
        log.error = Errors.KAFKA_STORAGE_ERROR;
        cluster.topic("other").append(10);
        cluster.sizes = new Sizes(200, 400, 600, 1_000, 1_000, 4, 1, 2_000);
        cluster.beforeCuts = () -> cluster.killAfter(0);
        assertThatThrownBy(cluster::backUp).hasMessage("killed");
        cluster.beforeCuts = () -> {};
        cluster.revive();
        flipCatalog(hidden);

        cluster.backUp();
        assertThat(cluster.damaged()).containsExactly(hidden.id());
    }

    @Test
    void runThatFillsTheStoreTakesItsPacksBack() throws IOException {
        backUpAndCompare();
        List<String> before = cluster.files("");
        log.append(50);
        cluster.store.before((call, name) -> {
            if (call == MemoryStore.Call.PUT && cluster.store.list("").size() > before.size() + 2) {
                throw new StoreException(StoreException.Kind.FULL, "full");
            }
        });
        assertThatThrownBy(cluster::backUp).hasMessage("full");
        assertThat(cluster.files("")).isEqualTo(before);
    }

    @Test
    void foreignStoreIsRefusedBeforeAnyWrite() throws IOException {
        cluster.store.put("photos/cat.png", ByteBuffer.allocate(1));
        assertThatThrownBy(cluster::backUp).hasMessageContaining("such as photos/cat.png");
        cluster.store.delete("photos/cat.png");
        backUpAndCompare();
        cluster.store.before((call, name) -> assertThat(call).isIn(MemoryStore.Call.GET, MemoryStore.Call.LIST));
        cluster.apply(new MetadataRecord.HistoryBegun(5));
        assertThatThrownBy(cluster::backUp).hasMessageContaining("an earlier cluster with the same id");
        cluster.clusterId = "other";
        assertThatThrownBy(cluster::backUp).hasMessageContaining("the cluster cluster, and this one is other");
    }

    @Test
    void topicsSharePacksOnlyIfTheyAreMany() throws IOException {
        cluster.sizes = Sizes.standard(1_000);
        for (int i = 0; i < PackWriter.MAX_SEPARATE_TOPICS; i++) {
            cluster.topic("t" + i).append(1);
        }
        cluster.apply(new MetadataRecord.ConfigSet(ConfigResource.topic("orders"), "retention.ms", "-1"));
        backUpAndCompare();
        assertThat(cluster.files("packs/")).hasSize(2);
        cluster.topic("a").append(1);
        cluster.topic("b").append(1);
        backUpAndCompare();
        assertThat(cluster.files("packs/")).hasSize(4);
        assertThat(cluster.damaged()).isEmpty();
    }

    @Test
    void rateLimitsTheCopy() throws IOException {
        cluster.bytesPerSecond = 1_000;
        long bytes = log.append(200).bytes().length;
        assertThat(backUpAndCompare().timeMs()).isBetween(bytes, bytes * 11 / 10);
    }
}
