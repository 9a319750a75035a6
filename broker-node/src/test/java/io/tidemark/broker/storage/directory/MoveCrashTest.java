package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.io.Boot;
import io.tidemark.broker.storage.io.ForwardingDisk;
import io.tidemark.broker.storage.log.BatchCheck;
import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.log.CopySourceException;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.NewSegment;
import io.tidemark.broker.storage.log.PartitionFiles;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.QuorumCommand.LogRef;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A crash at any operation of a move between two disks leaves exactly one complete log, in whichever order the disks
 * come back (D9).
 */
@Tag("cluster")
class MoveCrashTest {
    /** With this partition, even the plain name of the folder is cut. */
    private static final LogName NAME = new LogName("a".repeat(249), 100_000);

    private static final PartitionId ID = new PartitionId(new TopicId(7, 7), NAME.partition());
    private static final List<Path> ROOTS = List.of(Path.of("/source"), Path.of("/target"));
    private static final LogSettings SYNCED = LogSettings.DEFAULTS.withSynced(true);
    private static final LogDirectory.Workers DIRECT =
            new LogDirectory.Workers(Runnable::run, Runnable::run, Runnable::run, Runnable::run);

    private final MemoryOffsetIndex[] indexes = new MemoryOffsetIndex[2];
    private final Map<Path, Integer> replacedBytes = new HashMap<>();
    private SimDisk disk;
    private LogDirectory source;
    private LogDirectory target;
    private SegmentLog log;
    private long acknowledged;
    private long deletedTo;
    private boolean hasLeft;

    private LogDirectory open(int n, String boot, BrokenMoves moves) throws IOException {
        indexes[n].crash();
        ForwardingDisk noting = new ForwardingDisk(disk) {
            @Override
            public void replace(Path path, byte[] content) throws IOException {
                replacedBytes.merge(path, content.length, Integer::sum);
                super.replace(path, content);
            }
        };
        DataDirectory files = DataDirectory.open(noting, ROOTS.get(n), indexes[n], new Boot(boot, ""), "run", moves);
        files.startLoading();
        List<LogDirectory.Recovered> logs = new ArrayList<>();
        for (DataDirectory.FoundLog found : files.logs()) {
            logs.add(new LogDirectory.Recovered(found, files.openLog(found, LogSettings.DEFAULTS), true));
        }
        LogDirectory directory = new LogDirectory("disk" + n, files, new DiskRoom(0), DIRECT, (name, problem) -> {});
        directory.recovered(1, logs, false);
        return directory;
    }

    /** Creates a log with records, which the checkpoints and the evidence of the source list. */
    private SegmentLog neighbour(Claim claim) throws IOException {
        source.logs().whenFree(claim, () -> {});
        SegmentLog other =
                source.logs().create(claim, source.logs().newLog(claim, SYNCED)).log();
        source.logs().synced(claim, true);
        other.persistEpochs(other.epochs().assign(0, 0));
        other.stage(Batches.batch(0, 0, 10, 0), 0);
        other.write();
        other.flushNow();
        source.files().checkpointHighWatermarks(Map.of(claim.id, 10L));
        return other;
    }

    /** With so many other logs, the source keeps the entries of one that has left until its next checkpoint. */
    private void fillSource() throws IOException {
        for (int n = 1; n <= 3; n++) {
            neighbour(claimOf(n));
        }
    }

    private static Claim claimOf(int neighbour) {
        return new Claim(new LogName("n", neighbour), new PartitionId(new TopicId(8, 8), neighbour));
    }

    private LogTransfer prepare(int seed) throws IOException {
        disk = new SimDisk(new Random(seed));
        ROOTS.forEach(disk::createDirectory);
        Arrays.setAll(indexes, n -> new MemoryOffsetIndex());
        source = open(0, "boot", BrokenMoves.NONE);
        target = open(1, "boot", BrokenMoves.NONE);
        Claim claim = new Claim(NAME, ID);
        source.logs().whenFree(claim, () -> {});
        log = source.logs().create(claim, source.logs().newLog(claim, SYNCED)).log();
        source.logs().synced(claim, true);
        deletedTo = 0;
        hasLeft = false;
        for (int epoch = 0; epoch < 3; epoch++) {
            log.roll();
            append();
        }
        LogTransfer transfer = new LogTransfer(source, claim, NAME, log, target, "1");
        target.logs().whenFree(transfer.claim(), () -> {});
        return transfer;
    }

    /** Each batch has ten records and an epoch of its own. */
    private void append() throws IOException {
        long base = log.logEndOffset();
        log.persistEpochs(log.epochs().assign((int) base / 10, base));
        log.stage(Batches.batch(base, (int) base / 10, 10, 0), (int) base / 10);
        log.write();
        log.flushNow();
        acknowledged = log.logEndOffset();
    }

    private void move(LogTransfer transfer) throws IOException {
        transfer.begin();
        transfer.copy().next(1).run();
        append();
        transfer.complete(acknowledged).run();
        log.raiseLogStart(13);
        source.files().checkpointLogStarts(() -> deletedTo = 13);
        log.retention().round(SegmentLog.NO_CLOCK, 0);
        log.retention().deleteExpired(Runnable::run);
        log.roll();
        append();
        transfer.complete(acknowledged).run();
        transfer.commit();
        transfer.leave();
        transfer.arrive();
        append();
        transfer.arrived();
        hasLeft = !source.failed();
        log.roll();
        append();
        source.files().checkpointHighWatermarks(Map.of());
    }

    @Test
    void targetMissesALogThatGotItsFirstRecordsDuringTheMove() throws IOException {
        prepare(0);
        Claim claim = claimOf(1);
        source.logs().whenFree(claim, () -> {});
        log = source.logs()
                .create(claim, source.logs().newLog(claim, LogSettings.DEFAULTS))
                .log();
        LogTransfer transfer = new LogTransfer(source, claim, claim.held, log, target, "1");
        target.logs().whenFree(transfer.claim(), () -> {});
        transfer.begin();
        transfer.complete(0).run();
        append();
        transfer.complete(acknowledged).run();
        transfer.commit();
        transfer.leave();
        transfer.arrive();
        transfer.arrived();

        disk.lose(ROOTS.get(1).resolve("n-1"));

        assertThat(open(1, "boot", BrokenMoves.NONE).files().state().doubted()).hasToString("[n-1]");
    }

    private boolean crashes(LogTransfer transfer, int step) {
        disk.faults(SimDisk.Faults.after(new AtomicInteger(step)));
        try {
            move(transfer);
            return false;
        } catch (IOException e) {
            assertThat(e).hasStackTraceContaining("the process has ended");
            return true;
        } finally {
            disk.faults((operation, path, bytes) -> {});
        }
    }

    /** @param first the disk that starts alone; -1 if both start together */
    private List<LogDirectory> restart(String boot, int first) throws IOException {
        if (first >= 0) {
            LogDirectory alone = open(first, boot, BrokenMoves.NONE);
            return List.of(alone, open(1 - first, boot, new BrokenMoves(alone.spare(), true)));
        }
        List<SpareFolder> spare = new ArrayList<>(SpareFolder.list(disk, ROOTS.get(0)));
        spare.addAll(SpareFolder.list(disk, ROOTS.get(1)));
        return List.of(open(0, boot, new BrokenMoves(spare, false)), open(1, boot, new BrokenMoves(spare, false)));
    }

    @ParameterizedTest
    @CsvSource({
        "false, -1, true",
        "false, 0, true",
        "false, 1, true",
        "true, -1, true",
        "true, 0, true",
        "true, 1, true",
        "false, -1, false",
        "true, -1, false",
        "true, 0, false",
        "true, 1, false"
    })
    void exactlyOneLogIsLeftAndHasAllRecords(boolean power, int first, boolean lastOfSource) throws IOException {
        int step = 0;
        for (boolean crashed = true; crashed; step++) {
            for (int seed = 0; seed < (power ? 4 : 1); seed++) {
                LogTransfer transfer = prepare(1_000 * seed + 7_919 * step);
                if (!lastOfSource) {
                    fillSource();
                    source.files().checkpointHighWatermarks(Map.of(ID, acknowledged));
                }
                crashed = crashes(transfer, step);
                if (power) {
                    disk.losePower();
                }
                List<LogDirectory> both = restart(power ? "other" : "boot", first);
                List<LogDirectory> holders = both.stream()
                        .filter(one -> one.waiting().stream()
                                .anyMatch(found -> found.found().id().equals(ID)))
                        .toList();
                if (hasLeft && first < 0) {
                    assertThat(both.get(0).found().doubts().doubted())
                            .as("step %d", step)
                            .isEmpty();
                }
                assertThat(holders).as("step %d", step).hasSize(1);
                assertWhole(holders.get(0).take(ID));
                if (first < 0) {
                    assertThat(holders.get(0).found().nothingCut()).isTrue();
                    assertThat(holders.get(0).found().doubts().doubted())
                            .as("step %d", step)
                            .isEmpty();
                }
            }
        }
        assertThat(step).isGreaterThan(60);
    }

    /** The replica was rebuilt beside the stranded folder, and its new folder has lost the file with the topic id. */
    @ParameterizedTest
    @CsvSource({"0, -1", "0, 0", "0, 1", "1, -1", "1, 0", "1, 1"})
    void brokenMoveEndsAlthoughAnUnidentifiedFolderHasTheHiddenName(int side, int segmentBytes) throws IOException {
        LogTransfer transfer = prepare(1);
        transfer.begin();
        transfer.complete(acknowledged).run();
        transfer.commit();
        transfer.leave();
        LogName hidden = transfer.claim().hiddenName();
        Path rebuilt = LogFileNames.directory(ROOTS.get(side), hidden);
        disk.createDirectory(LogFileNames.directory(ROOTS.get(side), NAME));
        disk.createDirectory(rebuilt);
        if (segmentBytes >= 0) {
            disk.replace(rebuilt.resolve(Segment.fileName(0)), new byte[segmentBytes]);
        }

        LogDirectory last = restart("boot", 1 - side).get(1);

        assertThat(last.take(ID).opened().log().logEndOffset()).isEqualTo(acknowledged);
        assertThat(disk.exists(Path.of(rebuilt + ".unidentified"))).isEqualTo(segmentBytes > 0);
        assertThat(last.found().doubts().doubted().contains(new LogRef(hidden.topic(), hidden.partition())))
                .isEqualTo(segmentBytes > 0);
    }

    private void assertWhole(LogDirectory.Recovered found) throws IOException {
        SegmentLog left = found.opened().log();
        assertThat(found.found().name()).isEqualTo(NAME);
        assertThat(left.logStartOffset()).isIn(deletedTo, 13L);
        assertThat(left.logEndOffset()).isBetween(acknowledged, acknowledged + 10);
        for (long offset = left.logStartOffset(); offset < acknowledged; offset++) {
            assertThat(left.epochs().epochAt(offset)).isEqualTo(offset / 10);
        }
        try (PartitionFiles files = PartitionFiles.open(disk, found.found().directory())) {
            assertThat(files.damage()).isEmpty();
        }
    }

    @Test
    void movedLogLowersTheCheckpointsOfItsNewDirectory() throws IOException {
        move(prepare(1));

        acknowledged = log.truncation().to(20);

        LogDirectory again = restart("boot", -1).get(1);
        assertWhole(again.take(ID));
        assertThat(again.found().doubts().doubted()).isEmpty();
        assertThat(disk.list(source.path())).noneMatch(name -> name.startsWith("aaa"));
        assertThat(indexes[0].logs()).isEmpty();
    }

    private void moveAtOnce(Claim claim, SegmentLog moving, LogDirectory from, LogDirectory to) throws IOException {
        LogTransfer transfer = new LogTransfer(from, claim, claim.held, moving, to, "2");
        to.logs().whenFree(transfer.claim(), () -> {});
        transfer.begin();
        transfer.complete(moving.logEndOffset()).run();
        transfer.commit();
        transfer.leave();
        transfer.arrive();
        transfer.arrived();
    }

    @Test
    void drainRewritesTheCheckpointOfTheSourceInProportionToItsSize() throws IOException {
        move(prepare(1));
        Map<Claim, SegmentLog> all = new LinkedHashMap<>();
        for (int n = 0; n < 40; n++) {
            Claim claim = claimOf(n);
            all.put(claim, neighbour(claim));
        }
        source.files().checkpointRecoveryPoints();
        Path checkpoint = source.path().resolve(DataDirectory.RECOVERY_POINTS);
        int size = disk.read(checkpoint).length;
        replacedBytes.clear();

        for (Map.Entry<Claim, SegmentLog> one : all.entrySet()) {
            moveAtOnce(one.getKey(), one.getValue(), source, target);
        }

        assertThat(replacedBytes.get(checkpoint)).isLessThan(3 * size);
        assertThat(new OffsetCheckpoint(disk, checkpoint).read()).isEmpty();
        assertThat(disk.list(source.path())).noneMatch(name -> name.startsWith("n-"));
        assertThat(indexes[0].logs()).isEmpty();
    }

    /** The folder that says "not lost" must be gone, and the entries of the returned log must stay. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lossOfALogThatHasLeftAndReturnedIsNoticed(boolean checkpoint) throws IOException {
        prepare(1);
        fillSource();
        Claim claim = claimOf(0);
        SegmentLog moving = neighbour(claim);
        moveAtOnce(claim, moving, source, target);
        assertThat(disk.list(source.path().resolve("n-0." + claim.id.topicId() + "-delete")))
                .isEmpty();
        moveAtOnce(target.logs().found(claim.held, claim.id), moving, target, source);
        if (checkpoint) {
            source.files().checkpointHighWatermarks(Map.of());
        }
        disk.losePower();

        disk.delete(source.path().resolve("n-0"));

        assertThat(restart("other", -1).get(0).found().doubts().doubted()).containsExactly(new LogRef("n", 0));
    }

    @Test
    void truncationOutdatesTheCopy() throws IOException {
        LogTransfer transfer = prepare(1);
        append();
        assertThat(transfer.copy().outdated()).isFalse();

        log.truncation().to(20);

        assertThat(transfer.copy().outdated()).isTrue();
    }

    @Test
    void damagedBatchIsNotCopiedAndNotBlamedOnTheTarget() throws IOException {
        LogTransfer transfer = prepare(1);
        disk.flip(LogFileNames.directory(source.path(), NAME).resolve(Segment.fileName(10)), 70);

        assertThatThrownBy(() -> move(transfer))
                .isInstanceOf(CopySourceException.class)
                .hasMessageContaining("offset 10");

        transfer.discard();
        assertThat(target.isFreeFor(ID)).isTrue();
        assertThat(SpareFolder.list(disk, target.path())).isEmpty();
    }

    /** Each directory has its own cleaner, and that of the source may still be at work. */
    @Test
    void roundFromBeforeAMoveNeitherSwapsNorTouchesTheFileOfALaterOne() throws IOException {
        LogTransfer transfer = prepare(1);
        SealedLog before = log.sealed(acknowledged);
        move(transfer);
        SealedLog after = log.sealed(acknowledged);
        assertThat(after.segments().get(0).base())
                .isEqualTo(before.segments().get(1).base());
        after.rewrite(after.segments().get(0));

        NewSegment late = before.rewrite(before.segments().get(1));
        late.discard();

        assertThat(disk.list(LogFileNames.directory(target.path(), NAME)))
                .anyMatch(name -> name.matches(".*\\.log.*\\.cleaned"));
        assertThat(log.cleaned().swap(late, 0)).isEmpty();
        assertWhole(restart("boot", -1).get(1).take(ID));
        assertThat(disk.list(LogFileNames.directory(target.path(), NAME)))
                .noneMatch(name -> name.matches(".*\\.log.*\\.cleaned"));
    }

    @Test
    void checkFromBeforeAMoveSaysNothingAboutTheTarget() throws IOException {
        LogTransfer transfer = prepare(1);
        BatchCheck check = log.damage().check(20);

        move(transfer);

        assertThat(log.damage().outdated(check)).isTrue();
    }
}
