package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.PartitionMetadata;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.QuorumCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Renamed logs keep their records and offsets through a crash at any step (R7.88). Two logs exchange their names, and a
 * third takes the hidden name of a deleted topic.
 */
@Tag("cluster")
class RenameCrashTest {
    private static final Path ROOT = Path.of("/data");
    /** With this partition, the folders of the longest names are cut. */
    private static final int PARTITION = 100_000;

    private static final List<PartitionId> IDS = IntStream.range(0, 3)
            .mapToObj(n -> new PartitionId(new TopicId(7, n), PARTITION))
            .toList();
    private static final List<LogName> FIRST = Stream.of("a".repeat(249), "a".repeat(248) + "b", "c")
            .map(topic -> new LogName(topic, PARTITION))
            .toList();
    private static final List<LogName> LAST = List.of(
            FIRST.get(1), FIRST.get(0), new LogName(HiddenName.of(IDS.get(2).topicId()), PARTITION));

    private SimDisk disk;
    private DataDirectory directory;
    private LogStore store;
    private final Map<PartitionId, OpenedLog> logs = new HashMap<>();

    private void start(String boot) throws IOException {
        directory = DataDirectory.open(disk, ROOT, new MemoryOffsetIndex(), boot, "run");
        directory.startLoading();
        logs.clear();
        for (DataDirectory.FoundLog found : directory.logs()) {
            logs.put(found.id(), directory.openLog(found, LogSettings.DEFAULTS));
        }
        directory.allLogsOpened();
        store = new LogStore(directory, ROOT);
    }

    /** Log n starts at n, and has its high watermark at 10 + n. Only log 0 may acknowledge unsynced records. */
    private void prepare(int seed) throws IOException {
        disk = new SimDisk(new Random(seed));
        disk.createDirectory(ROOT);
        start("boot");
        for (int n = 0; n < 3; n++) {
            SegmentLog log = new NewLog(directory, FIRST.get(n), IDS.get(n), LogSettings.DEFAULTS)
                    .create()
                    .log();
            log.persistEpochs(log.epochs().assign(0, 0));
            log.stage(Batches.batch(0, 0, 10 + n, 0), 0);
            log.write();
            log.raiseLogStart(n);
            log.close();
            directory.synced(FIRST.get(n), n > 0);
            directory.checkpointHighWatermarks(Map.of(IDS.get(n), 10L + n));
        }
        directory.closeCleanly(1);
        start("boot");
    }

    private void rename() {
        List<Runnable> work = new ArrayList<>();
        directory
                .logs()
                .forEach(log ->
                        store.rename(store.found(log.name(), log.id()), LAST.get(IDS.indexOf(log.id())), work::add));
        work.forEach(Runnable::run);
    }

    private void assertWhole(boolean power) {
        for (int n = 0; n < 3; n++) {
            OpenedLog opened = logs.get(IDS.get(n));
            assertThat(List.of(
                            opened.log().logStartOffset(),
                            opened.highWatermark(),
                            opened.log().logEndOffset()))
                    .containsExactly((long) n, 10L + n, 10L + n);
        }
        assertThat(directory.state().doubted())
                .extracting(QuorumCommand.LogRef::topic)
                .isEqualTo(directory.logs().stream()
                        .filter(log -> power && log.id().equals(IDS.get(0)))
                        .map(log -> log.name().topic())
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 1", "true, 2", "true, 3", "true, 4"})
    void eachLogKeepsItsRecordsOffsetsAndTrust(boolean power, int seed) throws IOException {
        int step = 0;
        for (boolean crashed = true; crashed; step++) {
            prepare(1_000 * seed + 7_919 * step);
            crashed = renameUntil(step);
            if (power) {
                disk.losePower();
            }
            start(power ? "other" : "boot");
            assertWhole(power);
            directory.judged(2, false);
            rename();
            start(power ? "other" : "boot");
            assertWhole(false);
            assertThat(directory.logs()).allMatch(log -> log.name().equals(LAST.get(IDS.indexOf(log.id()))));
        }
        assertThat(step).isGreaterThan(40);
    }

    /** The folder of a new log is not synced before its first record, so a loss of power can take all of its files (J2, J11). */
    @Test
    void newLogIsNotMissedUnderEitherName() throws IOException {
        int gone = 0;
        for (int seed = 0; seed < 200; seed++) {
            disk = new SimDisk(new Random(7_919L * seed));
            disk.createDirectory(ROOT);
            start("boot");
            Claim claim = new Claim(FIRST.get(2), IDS.get(2));
            store.whenFree(claim, () -> {});
            store.create(claim, store.newLog(claim, LogSettings.DEFAULTS.withSynced(true)));
            directory.checkpointHighWatermarks(Map.of(claim.id, 0L));
            disk.faults(SimDisk.Faults.after(new AtomicInteger(seed % 10)));
            store.rename(claim, LAST.get(2), Runnable::run);
            disk.faults((operation, path, bytes) -> {});
            disk.losePower();
            start("other");
            assertThat(directory.state().doubted()).as("seed %d", seed).isEmpty();
            gone += logs.isEmpty() ? 1 : 0;
        }
        assertThat(gone).isPositive();
    }

    private boolean renameUntil(int step) {
        AtomicInteger left = new AtomicInteger(step);
        disk.faults(SimDisk.Faults.after(left));
        rename();
        disk.faults((operation, path, bytes) -> {});
        return left.get() < 0;
    }

    @Test
    void openLogRollsAndTruncatesInItsNewFolder() throws IOException {
        prepare(1);
        rename();
        SegmentLog log = logs.get(IDS.get(0)).log();
        log.truncation().to(0);
        log.persistEpochs(log.epochs().assign(1, 0));
        for (int base : List.of(0, 3)) {
            log.stage(Batches.batch(base, 1, 3, 0), 1);
            log.write();
            log.roll();
        }
        start("boot");
        assertThat(IDS).map(id -> logs.get(id).log().logEndOffset()).containsExactly(6L, 11L, 12L);
        assertThat(IDS).map(id -> logs.get(id).highWatermark()).containsExactly(0L, 11L, 12L);
        assertThat(directory.state().doubted()).isEmpty();
    }

    @Test
    void newLogWaitsForTheRenameAndInheritsNothing() throws IOException {
        prepare(1);
        Claim newcomer = new Claim(FIRST.get(2), new PartitionId(new TopicId(8, 8), PARTITION));
        AtomicInteger granted = new AtomicInteger();
        store.whenFree(newcomer, granted::incrementAndGet);
        assertThat(granted).hasValue(0);
        rename();
        assertThat(granted).hasValue(1);
        store.create(newcomer, store.newLog(newcomer, LogSettings.DEFAULTS));
        assertThat(store.synced(newcomer)).isFalse();
        start("boot");
        assertThat(logs.get(newcomer.id).log().logStartOffset()).isZero();
        assertWhole(false);
    }

    @Test
    void copyOfARenamedFolderIsSetAside() throws IOException {
        prepare(1);
        rename();
        Path copy = ROOT.resolve(FIRST.get(2).toString());
        disk.createDirectory(copy);
        PartitionMetadata.write(disk, copy, IDS.get(2).topicId());
        start("boot");
        assertWhole(false);
        assertThat(disk.list(ROOT)).contains(FIRST.get(2) + "." + IDS.get(2).topicId() + "-unknown");
    }
}
