package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.directory.ReadErrors;
import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.broker.storage.scrub.Copy;
import io.tidemark.broker.storage.scrub.SegmentRepair;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages sealed segments on a simulated disk, and repairs them from a second log (G3). */
@Tag("cluster")
class RepairTest {
    private static final LogName NAME = new LogName("keyed", 0);
    private static final PartitionId ID = new PartitionId(new TopicId(4, 4), 0);
    private static final Path FILE = Path.of("/sim/keyed-0", Segment.fileName(0));

    private CrashRig rig;
    private CrashRig other;

    @BeforeEach
    void fill() throws IOException {
        rig = filled(0);
        other = filled(0);
    }

    /** G3.2, G3.4. */
    @Test
    void noFlippedByteIsServedAndEachIsRepaired() throws IOException {
        byte[] written = other.disk.read(FILE);
        for (int position = 0; position < written.length; position++) {
            rig = filled(0);
            rig.disk.flip(FILE, position);
            assertThatThrownBy(() -> keyed(rig).batches())
                    .as("position %d", position)
                    .isInstanceOf(DamagedLogException.class);
            repairFromOther(rig);
            assertThat(rig.disk.read(FILE)).as("position %d", position).isEqualTo(written);
            assertThat(keyed(rig).shape()).isEqualTo(keyed(other).shape());
        }
    }

    /** A start compares the history of leader epochs with the first batch, and once rebuilt it from a damaged one. */
    @Test
    void startTakesNoDamagedHeaderForTheTruth() throws IOException {
        for (int position = 0; position < BatchHeader.SIZE; position++) {
            rig = filled(0);
            rig.disk.flip(FILE, position);
            rig.crash(CrashRig.Crash.POWER);
            rig.start();
            assertThat(log(rig).epochs())
                    .as("position %d", position)
                    .isEqualTo(log(other).epochs());
        }
    }

    /** The history of leader epochs begins at the log start offset, which may lie inside a batch. */
    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void leaderEpochIsCheckedAtAndBelowTheLogStart(long logStart) throws IOException {
        rig.disk.flip(FILE, keyed(rig).batches().get(0).sizeInBytes() + 14);
        log(rig).raiseLogStart(logStart);
        search(rig);
        assertThat(log(rig).segments().first().gaps()).extracting(Gap::offsets).containsExactly(new OffsetRange(1, 3));
    }

    /** A wrong offset would be served, and a wrong timestamp would decide about retention. */
    @ParameterizedTest
    @ValueSource(ints = {7, 36})
    void indexIsNotRebuiltFromADamagedBatch(int position) throws IOException {
        rig.disk.flip(FILE, position);
        LogScan.summaryOf(ID, log(rig).segments().first(), new MemoryOffsetIndex(), 8, CrashRig.SETTINGS);
        assertThat(log(rig).damage().offsets()).containsExactly(new OffsetRange(0, 1));
    }

    /** G3.3. */
    @Test
    void badSectorIsDamageAndIsCountedOnce() throws IOException {
        rig.disk.failReads(FILE, 100, 101);
        assertThat(search(rig).deviceError()).isNotNull();
        assertThat(search(rig).deviceError()).isNull();
        repairFromOther(rig);
        assertThat(rig.disk.read(FILE)).isEqualTo(other.disk.read(FILE));
    }

    /** G3.3. */
    @Test
    void thirdErrorInAnHourIsAFailingDisk() {
        ReadErrors errors = new ReadErrors();
        assertThat(LongStream.of(0, 1, 3_600_000, 3_600_000).mapToObj(errors::tooMany))
                .containsExactly(false, false, false, true);
    }

    /** G3.3. */
    @Test
    void bytesThatWereWrongOnceComeFromTheOwnDisk() throws IOException {
        rig.disk.flip(FILE, 200);
        search(rig);
        assertThat(repair(rig, SegmentRepair::readAgain)).isFalse();
        rig.disk.flip(FILE, 200);
        assertThat(repair(rig, SegmentRepair::readAgain)).isTrue();
        assertThat(keyed(rig).shape()).isEqualTo(keyed(other).shape());
    }

    @Test
    void missingEndOfAFileIsRepaired() throws IOException {
        rig.disk.cut(FILE, 150);
        repairFromOther(rig);
        assertThat(rig.disk.read(FILE)).isEqualTo(other.disk.read(FILE));
    }

    /** G3.13. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostFileIsRepaired(boolean compacted) throws IOException {
        if (compacted) {
            keyed(rig).compact();
            keyed(other).compact();
        }
        loseFile();

        assertThat(repair(rig, SegmentRepair::readAgain)).isFalse();
        assertThat(repair(rig, repair -> repair.take(copy(repair.wanted())))).isTrue();

        rig.crash(CrashRig.Crash.POWER);
        rig.start();
        assertThat(log(rig).damage().offsets()).isEmpty();
        assertThat(keyed(rig).shape()).isEqualTo(keyed(other).shape());
    }

    /** G3.13. */
    @Test
    void restOfALostFileIsKnownAfterARestart() throws IOException {
        damage(other, "d=1");
        loseFile();
        repair(rig, repair -> repair.take(copy(repair.wanted())));

        rig.crash(CrashRig.Crash.PROCESS);
        rig.start();

        assertThat(log(rig).damage().offsets()).containsExactly(new OffsetRange(3, 8));
    }

    /** G3.15. The index knows the epoch of the last offset. */
    @ParameterizedTest
    @EnumSource(CrashRig.Crash.class)
    void repairFindsTheEpochsOfALostFileWhoseCheckpointIsLostToo(CrashRig.Crash kind) throws IOException {
        rig.disk.lose(FILE.resolveSibling(EpochCheckpoint.NAME));
        loseFile();
        log(rig).persistEpochs(log(rig).epochs().assign(4, 8));
        rig.crash(kind);
        rig.start();
        assertThat(log(rig).epochGuesses().at(3)).isPresent();
        EpochHistory beforeRepair = log(rig).epochs().assign(4, 8);
        log(rig).announceEpochs(beforeRepair);

        assertThat(repair(rig, repair -> repair.take(copy(repair.wanted())))).isTrue();

        log(rig).persistEpochs(beforeRepair);
        assertThat(log(rig).epochGuesses().open()).isEmpty();
        assertThat(log(rig).epochs()).isEqualTo(EpochHistory.of(0, 0, 1, 3, 4, 8));
        assertThat(keyed(rig).shape()).isEqualTo(keyed(other).shape());
        rig.crash(kind);
        rig.start();
        assertThat(log(rig).epochs()).isEqualTo(log(other).epochs());
    }

    /** G3.15: a flip in any header, also in its leader epoch. */
    @Test
    void damagedHeaderIsRepairedWithoutTheCheckpoint() throws IOException {
        int start = 0;
        for (var batch : keyed(other).batches().subList(0, 4)) {
            for (int field : new int[] {7, 12, 14, 16}) {
                rig = filled(0);
                rig.crash(CrashRig.Crash.PROCESS);
                rig.disk.flip(FILE, start + field);
                rig.disk.lose(FILE.resolveSibling(EpochCheckpoint.NAME));
                rig.start();
                repairFromOther(rig);
                assertThat(rig.disk.read(FILE)).as("%d + %d", start, field).isEqualTo(other.disk.read(FILE));
                assertThat(log(rig).epochs()).isEqualTo(log(other).epochs());
            }
            start += batch.sizeInBytes();
        }
    }

    /** G3.9, G3.15: a single replica has no source. */
    @Test
    void guessedOffsetsCanBeGivenUp() throws IOException {
        rig.disk.lose(FILE.resolveSibling(EpochCheckpoint.NAME));
        loseFile();
        repair(rig, repair -> repair.skip(new OffsetRange(0, 8)));
        assertThat(log(rig).damage().offsets()).isEmpty();
        assertThat(log(rig).epochGuesses().open()).isEmpty();
    }

    private void loseFile() throws IOException {
        rig.directory.checkpointHighWatermarks(Map.of(ID, 8L));
        rig.crash(CrashRig.Crash.PROCESS);
        rig.disk.lose(FILE);
        rig.start();
        assertThat(log(rig).damage().offsets()).containsExactly(new OffsetRange(0, 8));
    }

    @Test
    void damageOfBothReplicasStaysAndTheRestIsRepaired() throws IOException {
        damage(rig, "b=1", "d=1", "e=2");
        damage(other, "d=1");
        repairFromOther(rig);
        assertThat(rig.disk.read(FILE)).isEqualTo(other.disk.read(FILE));
        assertThat(log(rig).damage().offsets()).containsExactly(new OffsetRange(3, 5));
        assertThat(keyed(rig).read(5, true)).isInstanceOf(ReadResult.Slice.class);
        assertThat(Gap.words(log(other).damage().gaps()))
                .isEqualTo(
                        "offsets 3 to 4 (91 bytes, after a record of 1970-01-01T00:00:00.002Z, before a record of 1970-01-01T00:00:00.005Z)");
    }

    /** G3.4. */
    @Test
    void batchOfAnotherLeaderEpochIsRefused() throws IOException {
        damage(rig, "d=1");
        assertThat(repair(rig, repair -> {
                    Copy copy = copy(repair.wanted());
                    BatchHeader.assign(copy.batches(), 0, 3, 2);
                    repair.take(copy);
                }))
                .isFalse();
    }

    /** G3.5. */
    @Test
    void compactedSourceIsTrimmedAndMakesThisLogCompacted() throws IOException {
        keyed(other).compact();
        damage(rig, "d=1");
        repairFromOther(rig);
        assertThat(keyed(rig).shape())
                .containsExactly("0-0 0:a=1", "1-2 1:b=1 2:c=1", "3-4 3:d=1", "5-5 5:a=2", "6-7 6:e=2 7:b=2");
        assertThat(log(rig).cleaned().completeFrom()).isEqualTo(8);
    }

    /** G3.5. */
    @Test
    void compactedLogIsRepairedFromOneThatIsNot() throws IOException {
        keyed(rig).compact();
        List<String> compacted = keyed(rig).shape();
        damage(rig, "d=1");
        SealedLog ofRunningRound = log(rig).sealed(8);
        repairFromOther(rig);
        log(rig).cleaned().dirtyFrom(0);
        log(rig).cleaned().roundEnded(ofRunningRound, new RoundResult(8, false, null, -1));
        keyed(rig).compact();
        assertThat(keyed(rig).shape()).isEqualTo(compacted);
    }

    @Test
    void deletedOffsetsAreNotAskedFor() throws IOException {
        damage(rig, "b=1", "d=1");
        log(rig).raiseLogStart(4);
        log(other).raiseLogStart(4);
        repairFromOther(rig);
        search(rig);
        assertThat(log(rig).damage().offsets()).isEmpty();
    }

    /** G3.9, G1.15. */
    @Test
    void skipCoversOnlyDamageAndKeepsTheLeaderEpochs() throws IOException {
        damage(rig, "b=1", "d=1");
        assertThat(repair(rig, repair -> repair.skip(new OffsetRange(5, 8)))).isFalse();
        repair(rig, repair -> repair.skip(new OffsetRange(0, 4)));
        assertThat(log(rig).damage().offsets()).containsExactly(new OffsetRange(4, 5));
        repairFromOther(rig);
        assertThat(keyed(rig).shape())
                .containsExactly("0-0 0:a=1", "1-2", "3-3", "4-4 4:e=1", "5-5 5:a=2", "6-7 6:e=2 7:b=2");
    }

    /** G6.1. */
    @ParameterizedTest
    @EnumSource(CrashRig.Crash.class)
    void crashLeavesTheDamageAsBeforeOrNone(CrashRig.Crash kind) throws IOException {
        damage(rig, "d=1");
        byte[] damaged = rig.disk.read(FILE);
        int operations = rig.operationsOf(this::repairFromOther);
        for (int operation = 0; operation <= operations; operation++) {
            for (int seed = 0; seed < 20; seed++) {
                rig = filled(seed);
                damage(rig, "d=1");
                rig.cutShort(this::repairFromOther, operation, kind);
                rig.cutShort(CrashRig::start, seed / 2, CrashRig.Crash.values()[seed % 2]);
                rig.start();
                assertThat(rig.disk.read(FILE))
                        .as("operation %d, seed %d", operation, seed)
                        .isIn(damaged, other.disk.read(FILE));
                repairFromOther(rig);
                rig.crash(CrashRig.Crash.POWER);
                rig.start();
                assertThat(keyed(rig).shape()).isEqualTo(keyed(other).shape());
            }
        }
    }

    private static CrashRig filled(long seed) throws IOException {
        CrashRig rig = new CrashRig(seed);
        rig.create(NAME, ID);
        keyed(rig)
                .write(0, "a=1", "b=1 c=1")
                .write(1, "d=1 e=1", "a=2", "e=2 b=2")
                .seal();
        rig.directory.checkpointRecoveryPoints();
        log(rig).sealed(Long.MAX_VALUE).segments().forEach(SealedSegment::cool);
        return rig;
    }

    private static void damage(CrashRig rig, String... records) throws IOException {
        String text = new String(rig.disk.read(FILE), StandardCharsets.ISO_8859_1);
        for (String record : records) {
            rig.disk.flip(FILE, text.indexOf(record));
        }
        search(rig);
    }

    private static BatchCheck search(CrashRig rig) throws IOException {
        BatchCheck check = log(rig).damage().check(0).ofWholeSegment();
        check.run();
        log(rig).damage().completed(check);
        return check;
    }

    private interface Source {
        void offer(SegmentRepair repair) throws IOException;
    }

    private void repairFromOther(CrashRig damaged) throws IOException {
        search(damaged);
        repair(damaged, repair -> repair.take(copy(repair.wanted())));
    }

    private Copy copy(long offset) throws IOException {
        return keyed(other).read(offset, false) instanceof ReadResult.Slice slice
                ? new Copy(
                        LogRig.bytes(slice),
                        slice.nextOffset(),
                        log(other).cleaned().completeFrom(),
                        log(other).cleaned().settlement())
                : Copy.NONE;
    }

    /** Returns false if the file was left untouched. */
    private static boolean repair(CrashRig rig, Source source) throws IOException {
        SegmentLog log = log(rig);
        SealedLog sealed = log.sealed(Long.MAX_VALUE);
        SegmentRepair repair = new SegmentRepair(
                sealed,
                sealed.segments().get(0),
                log.logStartOffset(),
                log.cleaned().completeFrom() > 0);
        while (repair.wanted() >= 0) {
            source.offer(repair);
        }
        NewSegment finished = repair.finish();
        if (finished != null) {
            SegmentSwap swap = log.cleaned().swap(finished, repair.cleanedTo()).orElseThrow();
            swap.run();
            log.cleaned().completed(swap, Runnable::run);
        }
        repair.close();
        return finished != null;
    }

    private static SegmentLog log(CrashRig rig) {
        return rig.logs.get(NAME).log;
    }

    private static KeyedLog keyed(CrashRig rig) {
        return new KeyedLog(log(rig));
    }
}
