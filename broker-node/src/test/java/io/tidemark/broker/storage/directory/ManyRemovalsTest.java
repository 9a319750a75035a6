package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.io.ForwardingDisk;
import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The logs of a deleted topic share one thread, one sync, and the writes of the files that list all logs. */
@Tag("cluster")
class ManyRemovalsTest {
    private static final Path ROOT = Path.of("/data");
    private static final TopicId TOPIC = new TopicId(7, 7);

    private SimDisk disk = new SimDisk(new Random(1));
    private final List<SegmentLog> logs = new ArrayList<>();
    private final List<Claim> claims = new ArrayList<>();
    private DataDirectory directory;
    private LogStore store;
    private int replaced;
    private int syncs;
    private int syncsUnderLock;
    private final List<Runnable> tasks = new ArrayList<>();
    private final List<Throwable> outcomes = new ArrayList<>();

    private List<OpenedLog> start() throws IOException {
        ForwardingDisk counting = new ForwardingDisk(disk) {
            @Override
            public void replace(Path path, byte[] content) throws IOException {
                replaced++;
                super.replace(path, content);
            }

            @Override
            public void rename(Path from, Path to) throws IOException {
                synced();
                super.rename(from, to);
            }

            @Override
            public void syncDirectory(Path path) throws IOException {
                synced();
                super.syncDirectory(path);
            }
        };
        directory = DataDirectory.open(counting, ROOT, new MemoryOffsetIndex(), "boot", "run");
        directory.startLoading();
        List<OpenedLog> opened = new ArrayList<>();
        for (DataDirectory.FoundLog found : directory.logs()) {
            opened.add(directory.openLog(found, LogSettings.DEFAULTS));
        }
        directory.allLogsOpened();
        store = new LogStore(directory, ROOT);
        return opened;
    }

    private void synced() {
        syncs++;
        syncsUnderLock += directory != null && Thread.holdsLock(directory) ? 1 : 0;
    }

    /** Gives each log an entry in three checkpoints and in the evidence, and announces its removal. */
    private void deleteTopicOf(int partitions) throws IOException {
        disk.createDirectory(ROOT);
        start();
        Map<PartitionId, Long> highWatermarks = new HashMap<>();
        for (int n = 0; n < partitions; n++) {
            Claim claim = new Claim(new LogName("t", n), new PartitionId(TOPIC, n));
            store.whenFree(claim, () -> {});
            SegmentLog log = store.create(claim, store.newLog(claim, LogSettings.DEFAULTS))
                    .log();
            log.persistEpochs(log.epochs().assign(0, 0));
            log.stage(Batches.batch(0, 0, 10, 0), 0);
            log.write();
            log.raiseLogStart(1);
            log.close();
            store.synced(claim, true);
            highWatermarks.put(log.id(), 10L);
            logs.add(log);
            claims.add(claim);
        }
        directory.checkpointHighWatermarks(highWatermarks);
        directory.checkpointRecoveryPoints();
        directory.checkpointLogStarts(() -> {});
        replaced = 0;
        syncs = 0;
        syncsUnderLock = 0;
        claims.forEach(store::leaves);
    }

    private void remove(int n) throws IOException {
        store.remove(claims.get(n), logs.get(n), Removal.DELETE, Runnable::run, Assertions::assertNull);
    }

    private void requestAll(Removal removal) {
        for (int n = 0; n < claims.size(); n++) {
            store.remove(claims.get(n), logs.get(n), removal, tasks::add, outcomes::add);
        }
    }

    private String checkpoint() throws IOException {
        return new OffsetCheckpoint(disk, ROOT.resolve(DataDirectory.HIGH_WATERMARKS))
                .read()
                .toString();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void eachFileIsWrittenOnceHoweverManyLogsGo(int partitions) throws IOException {
        deleteTopicOf(partitions);

        for (int n = 0; n < partitions; n++) {
            remove(n);
        }

        assertThat(replaced).isEqualTo(4);
        assertThat(checkpoint()).isEqualTo("{}");
        assertThat(disk.list(ROOT)).noneMatch(name -> name.startsWith("t-"));
    }

    @ParameterizedTest
    @EnumSource(Removal.class)
    void thousandLogsShareOneThreadAndOneSync(Removal removal) throws IOException {
        deleteTopicOf(1_000);

        requestAll(removal);
        assertThat(tasks).hasSize(1);
        tasks.remove(0).run();

        assertThat(outcomes).hasSize(1_000).containsOnlyNulls();
        assertThat(List.of(syncs, syncsUnderLock, replaced)).containsExactly(1, 0, 4);
        assertThat(checkpoint()).isEqualTo("{}");
        assertThat(disk.list(ROOT).stream().filter(name -> name.startsWith("t-")))
                .hasSize(removal == Removal.DELETE ? 0 : 1_000);
    }

    @ParameterizedTest
    @EnumSource(Removal.class)
    void lossOfPowerAtAnyStepLeavesEachLogWholeOrGone(Removal removal) throws IOException {
        int step = 0;
        for (boolean crashed = true; crashed; step++) {
            disk = new SimDisk(new Random(7_919L * step));
            logs.clear();
            claims.clear();
            deleteTopicOf(3);
            disk.syncDirectory(ROOT);
            AtomicInteger left = new AtomicInteger(step);
            disk.faults(SimDisk.Faults.after(left));
            requestAll(removal);
            tasks.remove(0).run();
            crashed = left.get() < 0;
            disk.faults((operation, path, bytes) -> {});
            disk.losePower();

            assertThat(start())
                    .as("after step %d", step)
                    .hasSizeLessThanOrEqualTo(crashed ? 3 : 0)
                    .allMatch(opened -> opened.log().logStartOffset() == 1
                            && opened.highWatermark() == 10
                            && opened.log().logEndOffset() == 10);
        }
        assertThat(step).isGreaterThan(10);
    }

    @Test
    void logThatIsSlowToGoKeepsNoRecordsOfTheOthersAndTheirFoldersOnlyUntilTheNextCheckpoint() throws IOException {
        deleteTopicOf(2);

        remove(0);

        Path folder = ROOT.resolve("t-0." + TOPIC + "-delete");
        assertThat(disk.list(folder)).isEmpty();
        directory.checkpointHighWatermarks(Map.of());
        assertThat(disk.exists(folder)).isFalse();
        assertThat(checkpoint()).isEqualTo("{t-1=10}");
    }

    @Test
    void startBetweenTwoRemovalsMissesNoLog() throws IOException {
        deleteTopicOf(2);
        remove(0);

        start();

        assertThat(directory.state().doubted()).isEmpty();
        assertThat(checkpoint()).isEqualTo("{t-1=10}");
    }

    @Test
    void logThatTakesTheNameMeanwhileInheritsNothingAndLosesNothing() throws IOException {
        deleteTopicOf(2);
        remove(0);

        Claim next = new Claim(new LogName("t", 0), new PartitionId(new TopicId(8, 8), 0));
        store.whenFree(next, () -> {});
        OpenedLog created = store.create(next, store.newLog(next, LogSettings.DEFAULTS));

        assertThat(checkpoint()).isEqualTo("{t-1=10}");
        assertThat(store.synced(next)).isFalse();
        directory.checkpointHighWatermarks(Map.of(created.log().id(), 3L));
        remove(1);
        assertThat(checkpoint()).isEqualTo("{t-0=3}");
    }

    @Test
    void logThatIsRenamedMeanwhileKeepsItsOwnOffsets() throws IOException {
        deleteTopicOf(2);
        remove(0);
        Claim other = new Claim(new LogName("u", 0), new PartitionId(new TopicId(8, 8), 0));
        store.whenFree(other, () -> {});
        store.create(other, store.newLog(other, LogSettings.DEFAULTS));

        store.rename(other, new LogName("t", 0), Runnable::run);

        assertThat(checkpoint()).isEqualTo("{t-1=10}");
        directory.checkpointHighWatermarks(Map.of(other.id, 3L));
        remove(1);
        assertThat(checkpoint()).isEqualTo("{t-0=3}");
    }
}
