package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.DataDirectory.FoundLog;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.disk.RocksDbIndex;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.PartitionMetadata;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.QuorumCommand.LogRef;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every operation of a data directory works on a real file system for the longest names of partitions. */
@Tag("cluster")
class LongNamesTest {
    private static final TopicId TOPIC_ID = new TopicId(1, 2);

    @TempDir
    Path root;

    private final Disk disk = new RealDisk();
    private DataDirectory directory;

    static Stream<LogName> names() {
        return Stream.of(
                new LogName("t".repeat(223), 0),
                new LogName("t".repeat(224), 0),
                new LogName("t.-".repeat(83), 99_999),
                new LogName("t".repeat(249), 999_999_999));
    }

    @AfterEach
    void stop() {
        if (directory != null) {
            directory.close();
        }
    }

    private void restart() throws IOException {
        stop();
        directory = DataDirectory.open(disk, root, RocksDbIndex.open(disk, root.resolve("index")), "boot", "run");
        directory.startLoading();
    }

    /** Creates a log of ten records, and restarts. */
    private FoundLog stored(LogName name) throws IOException {
        restart();
        PartitionId id = new PartitionId(TOPIC_ID, name.partition());
        SegmentLog log =
                new NewLog(directory, name, id, LogSettings.DEFAULTS).create().log();
        log.persistEpochs(log.epochs().assign(0, 0));
        log.stage(Batches.batch(0, 0, 10, 0), 0);
        log.write();
        log.close();
        directory.checkpointHighWatermarks(Map.of(id, 10L));
        restart();
        assertThat(directory.logs()).extracting(FoundLog::name).containsExactly(name);
        return directory.logs().get(0);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("names")
    void logIsDeleted(LogName name) throws IOException {
        FoundLog log = stored(name);
        SegmentLog opened = directory.openLog(log, LogSettings.DEFAULTS).log();
        assertThat(opened.logEndOffset()).isEqualTo(10);
        LogStore store = new LogStore(directory, root);
        store.remove(store.found(name, log.id()), opened, Removal.DELETE, Runnable::run, Assertions::assertNull);
        assertThat(disk.list(root))
                .noneMatch(file -> file.startsWith(name.topic().substring(0, 9)));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("names")
    void startFinishesARemovalAndMissesNoLog(LogName name) throws IOException {
        FoundLog log = stored(name);
        Path renamed = removeAndKeepTheCheckpoint(log);
        restart();
        assertThat(renamed).doesNotExist();
        assertThat(directory.state().doubted()).isEmpty();
    }

    private Path removeAndKeepTheCheckpoint(FoundLog log) throws IOException {
        Path checkpoint = root.resolve(DataDirectory.HIGH_WATERMARKS);
        byte[] before = Files.readAllBytes(checkpoint);
        Path renamed = directory.removeLog(log);
        Files.write(checkpoint, before);
        return renamed;
    }

    @Test
    void removalOfATopicThatBeginsAlikeHidesNoMissingLog() throws IOException {
        FoundLog lost = stored(new LogName("t".repeat(248) + "a", 0));
        LogName other = new LogName("t".repeat(248) + "b", 0);
        new NewLog(directory, other, lost.id(), LogSettings.DEFAULTS)
                .create()
                .log()
                .close();
        directory.removeLog(new FoundLog(other, lost.id(), root.resolve(other.toString())));
        disk.delete(lost.directory());
        restart();
        assertThat(directory.state().doubted())
                .containsExactly(new LogRef(lost.name().topic(), 0));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("names")
    void logIsSetAsideAgainAndAgain(LogName name) throws IOException {
        for (String end : new String[] {"-unknown", "-damaged", "-unknown2", "-damaged2"}) {
            FoundLog log = stored(name);
            Path aside = directory
                    .removeLogs(
                            Map.of(log, end.startsWith("-damaged") ? Removal.DAMAGED : Removal.SET_ASIDE), old -> {})
                    .get(log);
            assertThat(aside.toString()).endsWith("-" + name.partition() + "." + TOPIC_ID + end);
            restart();
            assertThat(aside.resolve(Segment.fileName(0))).isNotEmptyFile();
        }
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("names")
    void directoryWithoutATopicIdMakesRoomForANewLog(LogName name) throws IOException {
        Files.delete(stored(name).directory().resolve(PartitionMetadata.NAME));
        stored(name);
        assertThat(disk.list(root)).anyMatch(file -> file.endsWith("-" + name.partition() + ".unidentified"));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("names")
    void toolsFindTheHighWatermark(LogName name) throws IOException {
        Path folder = stored(name).directory();
        assertThat(new StoredOffsets(disk, folder.getParent()).highWatermark(folder))
                .hasValue(10);
    }
}
