package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.compaction.Backlog;
import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.log.TransactionalLog.Stop;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Removes tombstones and markers from one log (G1.11, G1.13, G1.30 to G1.32). The horizon is Kafka's delete horizon,
 * and a round is one pass of the cleaner. Below its settled offset, a log has at most one record of each key.
 */
@Tag("core")
class PurgeTest {
    private static final long DAY_MS = 86_400_000;
    private static final long ALL = Long.MAX_VALUE;

    /** Kafka's classes read the horizon, and the records as they were (G1.11). */
    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void tombstoneGetsAHorizonAndKeepsItsTimestamp(CompressionType codec) throws IOException {
        KeyedLog log = new TransactionalLog(1).keyed();
        log.append(MemoryRecords.withRecords(0, Compression.of(codec).build(), 0, log.records("a=1 b c=1"))
                .buffer());
        List<String> before = KeyedLog.seen(log.seal().batches());

        log.settle(ALL, 5_000).settle(ALL, 6_000);

        assertThat(KeyedLog.seen(log.batches())).isEqualTo(before);
        assertThat(log.batches().get(0).deleteHorizonMs()).hasValue(5_000 + DAY_MS);
        assertThat(log.batches().get(0).compressionType()).isEqualTo(codec);
        assertThat(log.log().times().offsetForTimestamp(1, 3)).contains(new TimestampLookup.Found(1, 1, 0));
    }

    /** A tombstone is removed only below the offset up to which the replicas are settled, the bound (G1.32). */
    @Test
    void tombstoneWaitsForItsHorizonAndForTheBound() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=1 b=1; seal; a; b; c=1; seal");
        KeyedLog log = rig.keyed();

        assertThat(log.settle(ALL, 0).settle(ALL, DAY_MS - 1).records()).containsExactly("2:a", "3:b", "4:c=1");
        assertThat(log.settle(2, DAY_MS).records()).hasSize(3);
        assertThat(log.settle(3, DAY_MS).records()).containsExactly("3:b", "4:c=1");
        assertThat(rig.log.cleaned().settlement()).isEqualTo(new Settlement(5, 3));
        assertThat(log.settle(ALL, DAY_MS).records()).containsExactly("4:c=1");
        assertThat(log.batches()).allMatch(batch -> batch.deleteHorizonMs().isEmpty());
    }

    /** Kafka's group coordinator cannot load a log with only some of the tombstones that delete a group (G1.32). */
    @Test
    void tombstonesOfOneBatchGoTogether() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a b; seal");

        assertThat(rig.keyed().settle(ALL, 0).settle(1, DAY_MS).records()).containsExactly("0:a", "1:b");
        assertThat(due(rig, 1, 9 * DAY_MS)).isFalse();
        assertThat(rig.keyed().settle(2, DAY_MS).records()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void transactionsLeaveOnlyTheirLastRecordsAndTheirProducer(Stop stop) throws IOException {
        TransactionalLog rig = new TransactionalLog(1);
        for (int i = 0; i < 40; i++) {
            rig.write("1:a=" + i + "; 2:b=" + i + (i % 7 == 0 ? "; seal" : "") + "; 1:commit; 2:abort");
        }
        ProducerStates producers = rig.write("seal").log.producers().copy();

        rig.keyed().settle(ALL, 0).settle(ALL, DAY_MS).settle(ALL, DAY_MS);
        rig.restart(stop, 160);

        assertThat(rig.committed()).containsExactly("156:a=39");
        assertThat(rig.keyed().batches())
                .filteredOn(RecordBatch::isTransactional)
                .hasSize(2)
                .allMatch(RecordBatch::isControlBatch);
        assertThat(rig.keyed().batches()).hasSizeLessThan(25);
        assertThat(rig.log.producers()).as("G1.14").isEqualTo(producers);
        assertThat(rig.stableOffset(160)).isEqualTo(160);
        assertThat(rig.aborted(0, 160)).hasSizeLessThanOrEqualTo(1);
        assertThat(rig.index.aborted(LogRig.ID, 0, ALL, 100)).hasSizeLessThanOrEqualTo(1);
    }

    @Test
    void expiredProducersLeaveOneBatch() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("1:a=1; 2:b=1; 1:commit; 2:abort; 1:c=1; 1:commit; seal");
        LogRig.forgetProducers(rig.log);

        rig.keyed().settle(ALL, 0).settle(ALL, DAY_MS);

        assertThat(rig.keyed().shape()).containsExactly("0-4 0:a=1 4:c=1", "5-5");
    }

    /** A client drops the producer's records from the listed offset up to an ABORT marker, which is gone. */
    @ParameterizedTest
    @EnumSource(Stop.class)
    void removedAbortHidesNoLaterCommit(Stop stop) throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("x=1; 1:a=1; seal; 1:abort; 1:b=1; 1:commit; seal");
        rig.keyed().settle(ALL, 0).settle(ALL, DAY_MS);
        rig.write("1:c=1; 1:commit");

        assertThat(rig.aborted(0, 7)).isEmpty();
        rig.write("seal").restart(stop, 7);
        assertThat(rig.aborted(0, 7)).isEmpty();
        assertThat(rig.committed()).containsExactly("0:x=1", "3:b=1", "5:c=1");
    }

    /** The snapshot of the second segment has the transaction open. */
    @Test
    void oldSnapshotOpensNoTransactionWhoseMarkerIsGone() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("1:a=1; seal; 1:commit; b=1; seal");
        rig.log.settings(rig.log.settings().withSegment(100, Long.MAX_VALUE));
        LogRig.forgetProducers(rig.log);
        rig.keyed().settle(ALL, 0).settle(ALL, DAY_MS);

        rig.index.deleteSnapshots(LogRig.ID, 2, ALL);
        rig.log.rebuildTransactions();

        assertThat(rig.keyed().batches()).noneMatch(RecordBatch::isControlBatch);
        assertThat(rig.stableOffset(3)).isEqualTo(3);
    }

    /** An earlier version has kept flags, and after a repair perhaps a replaced value, below its first dirty offset. */
    @Test
    void logOfAnEarlierLevelIsReadFromItsStart() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=1; seal; a; 1:b=1; 1:commit; seal");
        rig.log.cleaned().firstDirty(4);

        assertThat(Backlog.of(rig.keyed().settling(0, 0), 0).due()).isTrue();
        rig.keyed().settle(ALL, 0).settle(ALL, DAY_MS);

        assertThat(rig.committed()).containsExactly("2:b=1");
    }

    @Test
    void damageKeepsTheLogFromBeingSettled() throws IOException {
        String steps = "a=1; x=1; seal; a; seal";
        TransactionalLog rig = new TransactionalLog(1).write(steps);
        rig.damage(1);
        rig.scrub(1);
        rig.keyed().settle(ALL, 0).settle(ALL, DAY_MS);
        assertThat(rig.log.cleaned().settlement()).isEqualTo(Settlement.NONE);

        rig.repairFrom(new TransactionalLog(2).write(steps));
        assertThat(rig.keyed().records()).containsExactly("0:a=1", "1:x=1", "2:a");
        assertThat(rig.keyed().settle(ALL, DAY_MS).settle(ALL, DAY_MS).records())
                .containsExactly("1:x=1", "2:a");
        assertThat(rig.keyed().settle(ALL, 2 * DAY_MS).records()).containsExactly("1:x=1");
    }

    /** No repair fills a gap below the log start offset. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void damageAmongDeletedRecordsKeepsNothing(int offset) throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=1; b=1; x=1; y=1; seal; x; seal");
        rig.damage(offset);
        rig.scrub(0);
        rig.log.raiseLogStart(2);

        rig.keyed().settle(ALL, 0).settle(ALL, DAY_MS);
        rig.restart(Stop.INDEX_DELETED, 5);
        rig.scrub(2);

        assertThat(rig.log.cleaned().settlement()).isEqualTo(new Settlement(5, 5));
        assertThat(rig.log.sealedForRepair(ALL).segments()).noneMatch(SealedSegment::damaged);
        assertThat(rig.committed()).contains("3:y=1").noneMatch(record -> record.contains("x"));
    }

    /** A consumer has just read the value from a replica that was away (G1.11). */
    @Test
    void copiedTombstoneOutlivesTheValuesOfItsNewLogByTheRetention() throws IOException {
        TransactionalLog leader = new TransactionalLog(1).write("a=1; seal; a; x=1; seal");
        TransactionalLog away = new TransactionalLog(2).write("a=1; seal");
        leader.keyed().settle(0, 0);
        while (away.log.logEndOffset() < 3) {
            away.copyBatchFrom(leader);
        }
        assertThat(away.write("seal").committed()).contains("0:a=1");

        away.keyed().settle(ALL, 9 * DAY_MS).settle(ALL, 10 * DAY_MS - 1);

        assertThat(away.committed()).containsExactly("1:a", "2:x=1");
        assertThat(away.keyed().settle(ALL, 10 * DAY_MS).records()).containsExactly("2:x=1");
    }

    /** G1.14. The segment is too large to be merged, and has no other reason to change. */
    @Test
    void emptyBatchesGoOnceTheirProducersHaveExpired() throws IOException {
        TransactionalLog rig =
                new TransactionalLog(1).write("1:a=1; 2:a=2; 3:a=3; a=9; seal; 1:commit; 2:commit; 3:commit; seal");
        rig.log.settings(rig.log.settings().withSegment(100, Long.MAX_VALUE));
        rig.keyed().settle(ALL, 0);
        LogRig.forgetProducers(rig.log);

        rig.keyed().settle(ALL, DAY_MS).settle(ALL, DAY_MS);

        assertThat(rig.keyed().batches()).noneMatch(RecordBatch::hasProducerId);
        assertThat(rig.committed()).containsExactly("3:a=9");
    }

    /** G1.10. Each survivor is larger than the part of a batch that is unpacked at once, or lies behind such a record. */
    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
    void batchOfTheLargestAcceptedSizeIsCompacted(String codec) throws IOException {
        TransactionalLog rig = new TransactionalLog(1);
        byte[] value = new byte[21 << 20];
        value[value.length - 1] = 7;
        rig.keyed()
                .append(MemoryRecords.withRecords(
                                0,
                                Compression.of(codec).build(),
                                0,
                                new SimpleRecord(0, new byte[] {'a'}, value),
                                new SimpleRecord(0, new byte[] {'b'}, value),
                                new SimpleRecord(0, value, new byte[] {'c'}),
                                new SimpleRecord(0, new byte[] {'d'}, new byte[] {'e'}))
                        .buffer());
        rig.write("a; seal").keyed().settle(ALL, 0).settle(ALL, DAY_MS);

        List<Record> left = new ArrayList<>();
        rig.keyed().batches().forEach(batch -> batch.forEach(left::add));
        assertThat(left).extracting(Record::offset).containsExactly(1L, 2L, 3L);
        assertThat(List.of(left.get(0).value(), left.get(1).key())).allMatch(ByteBuffer.wrap(value)::equals);
        assertThat(left.get(2).value().get()).isEqualTo((byte) 'e');
        Backlog backlog = Backlog.of(rig.keyed().settling(ALL, 9 * DAY_MS), 9 * DAY_MS);
        assertThat(backlog.settling().obstacle()).isNegative();
    }

    /** Only a mirror or an earlier release stores such a key. The batch may have the value of any tombstone (G1.10). */
    @Test
    void batchThatIsTooLargeToUnpackKeepsTheLogFromBeingSettled() throws IOException {
        TransactionalLog rig = new TransactionalLog(1);
        SimpleRecord large = new SimpleRecord(0, new byte[33 << 20], new byte[] {'a'});
        rig.keyed()
                .append(MemoryRecords.withRecords(0, Compression.zstd().build(), 0, large)
                        .buffer());
        rig.write("a; seal").keyed().settle(ALL, 0).settle(ALL, DAY_MS);

        assertThat(rig.keyed().batches()).extracting(RecordBatch::countOrNull).containsExactly(1, 1);
        Backlog backlog = Backlog.of(rig.keyed().settling(ALL, 9 * DAY_MS), 9 * DAY_MS);
        assertThat(backlog.settling().obstacle()).isZero();
        assertThat(backlog.due()).isFalse();
    }

    /** A repair can bring replaced values back, so the log must be settled again (G3.5). */
    @Test
    void repairFromALessCompactedReplicaLowersTheSettledOffset() throws IOException {
        String steps = "a=1 x=1; 1:b=1; seal; a; 1:abort; seal";
        TransactionalLog rig = new TransactionalLog(1).write(steps);
        rig.log.settings(rig.log.settings().withSegment(100, Long.MAX_VALUE));
        rig.keyed().settle(ALL, 0);
        rig.damage(0);
        rig.damage(2);
        rig.scrub(0);

        rig.repairFrom(new TransactionalLog(2).write(steps));
        rig.restart(Stop.KILLED, 5);

        assertThat(rig.committed()).containsExactly("0:a=1", "1:x=1", "3:a");
        assertThat(rig.log.cleaned().settlement()).isEqualTo(Settlement.NONE);
        assertThat(rig.keyed().settle(ALL, DAY_MS).records()).contains("3:a").doesNotContain("0:a=1");
    }

    /** A repair must not bring a deleted key back (G3.5). */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repairBringsNoValueWhoseTombstoneIsGone(boolean damagedFile) throws IOException {
        String steps = "a=1 x=1; seal; a; seal";
        TransactionalLog rig = new TransactionalLog(1).write(steps);
        rig.log.settings(rig.log.settings().withSegment(100, Long.MAX_VALUE));
        rig.keyed().settle(ALL, 0).settle(ALL, DAY_MS);
        if (damagedFile) {
            rig.disk.replace(TransactionalLog.DIRECTORY.resolve(SettlementFile.FILE), new byte[] {'x'});
            loseNotes(rig);
            rig.restart(Stop.KILLED, 3);
        }
        rig.damage(0);
        rig.scrub(0);
        TransactionalLog source = new TransactionalLog(2).write(steps);

        assertThatThrownBy(() -> rig.repairFrom(source))
                .as("the swap is refused")
                .isInstanceOf(NoSuchElementException.class);
        rig.restart(Stop.KILLED, 3);
        rig.scrub(0);
        source.keyed().settle(0, 0);
        rig.repairFrom(source);

        assertThat(rig.committed()).containsExactly("1:x=1");
    }

    /** A truncation lowers the settled and the purged offset (G1.34). */
    @Test
    void logThatStartsOverIsNotSettled() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=1; a; seal");
        rig.keyed().settle(ALL, 0).settle(ALL, DAY_MS);

        assertThat(rig.log.truncation().to(1)).isZero();
        rig.restart(Stop.POWER_LOST, 0);

        assertThat(rig.log.cleaned().settlement()).isEqualTo(Settlement.NONE);
    }

    /** The copy ends before the record for which a round would remove the old value (G1.34). */
    @Test
    void electedIncompleteCopyOfARepairedLogKeepsAKeyDeleted() throws IOException {
        TransactionalLog leader = withSettledValueAndTombstone();
        TransactionalLog copy = new TransactionalLog(4);
        copy.copyBatchFrom(leader);
        copy.copyBatchFrom(leader);

        copy.log.cleaned().completeFrom(2, 2);
        copy.write("seal").keyed().settle(ALL, DAY_MS).settle(ALL, 2 * DAY_MS);

        assertThat(copy.committed()).isEmpty();
    }

    /** A log keeps at most one record of each key below its settled offset (G1.30). */
    @Test
    void laterRecordRemovesAValueThatHasOutlivedItsTombstone() throws IOException {
        TransactionalLog rig = withSettledValueAndTombstone();

        assertThat(rig.keyed().settle(ALL, DAY_MS).records()).endsWith("2:a=2");
        assertThat(rig.write("seal").keyed().settle(ALL, DAY_MS).records()).containsExactly("2:a=2");
    }

    /** Returns a log that was settled without the tombstone, which a repair has brought afterwards. */
    private static TransactionalLog withSettledValueAndTombstone() throws IOException {
        TransactionalLog ahead = new TransactionalLog(1).write("a=1; a; seal; a=2; seal");
        TransactionalLog behind = new TransactionalLog(2).write("a=1; a; seal; a=2");
        TransactionalLog rig = new TransactionalLog(3).write("a=1");
        ahead.log.settings(ahead.log.settings().withSegment(100, Long.MAX_VALUE));
        ahead.keyed().settle(0, 0);
        behind.keyed().settle(0, 0);
        rig.copyBatchFrom(ahead);
        rig.write("seal").copyBatchFrom(ahead);
        rig.keyed().settle(0, 0);
        rig.damage(1);
        rig.scrub(1);
        rig.repairFrom(behind);
        assertThat(rig.committed()).containsExactly("0:a=1", "1:a", "2:a=2");
        assertThat(rig.log.cleaned().settlement()).isEqualTo(new Settlement(2, 0));
        return rig;
    }

    @Test
    void wrongDigitInAFileWithoutItsNoteCountsAsTheWorstCase() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=1; a; b; seal");
        rig.keyed().settle(ALL, 0).settle(2, DAY_MS);
        Path file = TransactionalLog.DIRECTORY.resolve(SettlementFile.FILE);
        byte[] text = rig.disk.read(file);
        text[4]++;
        rig.disk.replace(file, text);
        loseNotes(rig);

        rig.restart(Stop.KILLED, 3);

        assertThat(rig.log.cleaned().settlement()).isEqualTo(new Settlement(0, 3));
        assertThat(rig.keyed().settle(ALL, DAY_MS).records()).containsExactly("2:b");
        assertThat(rig.keyed().settle(ALL, 2 * DAY_MS).records()).isEmpty();
    }

    /** One tombstone among many records waits for twice its time, many wait for their horizon (G1.3). */
    @Test
    void roundIsDueWhenItRemovesEnoughOrTombstonesAreOld() throws IOException {
        TransactionalLog few = new TransactionalLog(1).write("a=" + "x".repeat(5_000) + "; b; seal");
        TransactionalLog many = new TransactionalLog(1).write("a=1; b; seal");
        for (TransactionalLog rig : List.of(few, many)) {
            rig.keyed().settle(ALL, 0);
            rig.restart(Stop.KILLED, 2);
            assertThat(due(rig, ALL, DAY_MS - 1)).isFalse();
            assertThat(due(rig, ALL, DAY_MS)).isEqualTo(rig == many);
            assertThat(due(rig, 1, 2 * DAY_MS)).isFalse();
            assertThat(due(rig, ALL, 2 * DAY_MS)).isTrue();
            rig.keyed().settle(ALL, 2 * DAY_MS);
            assertThat(due(rig, ALL, 9 * DAY_MS)).isFalse();
        }
    }

    /** The aborted batches do not wait for the marker, which their producer needs (G1.3). */
    @Test
    void batchesOfALastAbortedTransactionMakeARoundDue() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("1:a=1; ".repeat(50) + "1:abort; seal");
        rig.keyed().settle(ALL, 0);

        assertThat(due(rig, 0, DAY_MS)).isFalse();
        assertThat(due(rig, ALL, DAY_MS)).isTrue();
        assertThat(rig.keyed().settle(ALL, DAY_MS).batches()).hasSizeLessThan(10);
        assertThat(due(rig, ALL, 2 * DAY_MS - 1)).isFalse();
    }

    /** A producer's last batches stay only until it expires, which makes a round due (G1.3, G1.14). */
    @ParameterizedTest
    @ValueSource(strings = {"commit", "abort"})
    void logWithoutNewRecordsLosesTheLastMarkerOfAnExpiredProducer(String outcome) throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("1:a=1; 1:" + outcome + "; seal");
        rig.keyed().settle(ALL, 0).settle(ALL, DAY_MS);
        rig.restart(Stop.KILLED, 2);
        long expiredMs = DAY_MS + rig.log.settings().producerIdExpirationMs();
        assertThat(due(rig, ALL, expiredMs - 1)).isFalse();

        LogRig.forgetProducers(rig.log);

        assertThat(due(rig, ALL, expiredMs)).isTrue();
        assertThat(rig.keyed().settle(ALL, expiredMs).batches()).noneMatch(RecordBatch::hasProducerId);
        assertThat(due(rig, ALL, 9 * expiredMs)).isFalse();
    }

    /** The dirty ratio does not keep an idle log from being compacted (G1.3). */
    @Test
    void logWithoutNewRecordsIsDueBelowItsDirtyRatio() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=" + "x".repeat(5_000) + "; seal");
        rig.keyed().settle(ALL, 0);
        rig.write("a; seal");

        assertThat(due(rig, ALL, 1_000)).isFalse();
        rig.write("b=1");
        assertThat(due(rig, ALL, DAY_MS + 1_001)).isFalse();
        assertThat(due(rig, ALL, 2 * DAY_MS + 1_002)).isTrue();
    }

    /** The last round has not counted the tombstones of the damaged segment (G1.3). */
    @Test
    void roundIsDueAfterARepairWithoutAnotherReplica() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("x=1; a; seal");
        rig.keyed().settle(ALL, 0);
        rig.damage(0);
        rig.scrub(0);
        rig.keyed().settle(ALL, DAY_MS);

        rig.repair(repair -> repair.skip(new OffsetRange(0, 1)));

        assertThat(due(rig, ALL, 9 * DAY_MS)).isTrue();
        assertThat(rig.keyed().settle(ALL, 9 * DAY_MS).records()).isEmpty();
    }

    /** A follower whose log ends inside a batch appends the rest as a batch of its own (G1.24). */
    @Test
    void partOfABatchKeepsItsHorizon() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=1 b c; seal");
        rig.keyed().settle(ALL, 7);

        ByteBuffer rest = BatchBuilder.rest(rig.copy(0).batches(), 1);

        RecordBatch batch = MemoryRecords.readableRecords(rest).firstBatch();
        assertThat(batch.deleteHorizonMs()).hasValue(7 + DAY_MS);
        assertThat(batch).extracting(record -> record.timestamp()).containsExactly(1L, 2L);
    }

    /** Leaves the checkpoints as release 0.4 has them (G1.38). */
    private static void loseNotes(TransactionalLog rig) {
        rig.log.cleaned().notes().forEach(note -> rig.disk.lose(TransactionalLog.DIRECTORY.resolve(note)));
    }

    private static boolean due(TransactionalLog rig, long bound, long nowMs) throws IOException {
        return Backlog.of(rig.keyed().settling(bound, nowMs), nowMs).due();
    }
}
