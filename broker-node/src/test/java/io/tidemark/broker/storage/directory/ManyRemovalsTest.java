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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The logs of a deleted topic share the writes of the files that list all logs. */
@Tag("core")
class ManyRemovalsTest {
    private static final Path ROOT = Path.of("/data");
    private static final TopicId TOPIC = new TopicId(7, 7);

    private final SimDisk disk = new SimDisk(new Random(1));
    private final List<SegmentLog> logs = new ArrayList<>();
    private final List<Claim> claims = new ArrayList<>();
    private DataDirectory directory;
    private LogStore store;
    private int replaced;

    private void start() throws IOException {
        ForwardingDisk counting = new ForwardingDisk(disk) {
            @Override
            public void replace(Path path, byte[] content) throws IOException {
                replaced++;
                super.replace(path, content);
            }
        };
        directory = DataDirectory.open(counting, ROOT, new MemoryOffsetIndex(), "boot", "run");
        directory.startLoading();
        for (DataDirectory.FoundLog found : directory.logs()) {
            directory.openLog(found, LogSettings.DEFAULTS);
        }
        directory.allLogsOpened();
        store = new LogStore(directory, ROOT);
    }

    /** Gives each log an entry in three checkpoints and in the evidence, and announces its removal. */
    private void deleteTopicOf(int partitions) throws IOException {
        disk.createDirectory(ROOT);
        start();
        Map<PartitionId, Long> highWatermarks = new HashMap<>();
        for (int n = 0; n < partitions; n++) {
            Claim claim = new Claim(new LogName("t", n), new PartitionId(TOPIC, n));
            store.whenFree(claim, () -> {});
            SegmentLog log = store.create(claim, LogSettings.DEFAULTS).log();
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
        claims.forEach(store::leaves);
    }

    private void remove(int n) throws IOException {
        store.remove(claims.get(n), logs.get(n), Removal.DELETE);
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
        OpenedLog created = store.create(next, LogSettings.DEFAULTS);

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
        store.create(other, LogSettings.DEFAULTS);

        store.rename(other, new LogName("t", 0), Runnable::run);

        assertThat(checkpoint()).isEqualTo("{t-1=10}");
        directory.checkpointHighWatermarks(Map.of(other.id, 3L));
        remove(1);
        assertThat(checkpoint()).isEqualTo("{t-0=3}");
    }
}
