package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.disk.RocksDbIndex;
import io.tidemark.broker.storage.io.OpenFiles;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** One log on a real disk with a real index, and the ways in which its process can end. */
public final class LogRig implements AutoCloseable {
    /** What a data directory knows about an empty folder. */
    public static final LogRecovery.Known NEW = new LogRecovery.Known(true, true, 0, 0, 0);

    public static final PartitionId ID = new PartitionId(new TopicId(7, 9), 3);

    /** Has no threads, so files are closed only when another one is opened, or by the test. */
    final OpenFiles openFiles = new OpenFiles(closer -> {});

    final CountingDisk disk = new CountingDisk(new RealDisk(openFiles));
    final Path root;
    final Path directory;
    final Path indexDirectory;
    final List<Long> lowered = new ArrayList<>();
    LogSettings settings = LogSettings.DEFAULTS.withIndexSpacing(0, 0);
    RocksDbIndex index;
    SegmentLog log;
    OpenedLog opened;

    LogRig(Path root) throws IOException {
        this.root = root;
        this.directory = root.resolve("topic-3");
        this.indexDirectory = root.resolve("index");
        Files.createDirectories(directory);
        this.index = RocksDbIndex.open(disk, indexDirectory);
    }

    static LogRig created(Path root, LogSettings settings) throws IOException {
        LogRig rig = new LogRig(root);
        rig.settings = settings;
        rig.open(NEW);
        return rig;
    }

    OpenedLog open(LogRecovery.Known known) throws IOException {
        opened = LogRecovery.open(
                disk, index, ID, directory, settings, known, (recoveryPoint, end) -> lowered.add(recoveryPoint));
        log = opened.log();
        return opened;
    }

    /** The process dies: its writes survive, but the index loses what was not flushed. */
    void kill() throws IOException {
        log.abandon();
        index.close();
        index = RocksDbIndex.open(disk, indexDirectory);
    }

    /** The process dies right after the index was flushed. */
    void killAfterIndexFlush() throws IOException {
        index.flush();
        log.abandon();
    }

    void loseIndex() throws IOException {
        index.close();
        disk.delete(indexDirectory);
        index = RocksDbIndex.open(disk, indexDirectory);
    }

    /** Runs both steps of a round of retention. */
    static DeletedSegments deleteOldSegments(SegmentLog log, long nowMs, long limit, Executor beside)
            throws IOException {
        DeletedSegments expired = log.retention().round(nowMs, limit);
        log.retention().deleteExpired(beside);
        return expired;
    }

    /** Lets all producers without an open transaction expire. */
    static void forgetProducers(SegmentLog log) {
        log.forgetSilentProducers(ProducerStates.Search.at(0));
        log.forgetSilentProducers(ProducerStates.Search.at(Long.MAX_VALUE));
    }

    static LogRecovery.Known clean() {
        return new LogRecovery.Known(true, true, 0, 0, 0);
    }

    static LogRecovery.Known sameBoot() {
        return new LogRecovery.Known(false, true, 0, 0, 0);
    }

    static LogRecovery.Known otherBoot(long recoveryPoint) {
        return new LogRecovery.Known(false, false, 0, 0, recoveryPoint);
    }

    /** Appends one batch of {@code count} records at the end, with timestamps equal to offsets. */
    void append(int epoch, int count) throws IOException {
        append(epoch, Batches.batch(log.stagedEndOffset(), epoch, count, log.stagedEndOffset()));
    }

    void append(int epoch, ByteBuffer batches) throws IOException {
        log.persistEpochs(log.epochs().assign(epoch, log.stagedEndOffset()));
        log.stage(batches, epoch);
        log.write();
    }

    void flush() throws IOException {
        FlushTask task = log.flushTask();
        task.run();
        log.completed(task);
    }

    /** Reads all batches of the log, including cold ones. */
    List<String> contents() throws IOException {
        List<String> batches = new ArrayList<>();
        long offset = log.logStartOffset();
        while (offset < log.logEndOffset()) {
            ReadResult.Slice slice = readSlice(offset, Long.MAX_VALUE, 1 << 20, true);
            batches.addAll(Batches.describe(bytes(slice)));
            assertThat(slice.nextOffset()).isGreaterThan(offset);
            offset = slice.nextOffset();
            slice.slice().release();
        }
        return batches;
    }

    ReadResult.Slice readSlice(long offset, long max, int maxBytes, boolean atLeastOne) throws IOException {
        ReadResult result = read(offset, max, maxBytes, atLeastOne);
        assertThat(result).isInstanceOf(ReadResult.Slice.class);
        return (ReadResult.Slice) result;
    }

    /** Reads, and repeats a cold read after its look-up. */
    ReadResult read(long offset, long max, int maxBytes, boolean atLeastOne) throws IOException {
        ReadResult result = log.read(offset, max, maxBytes, atLeastOne);
        if (result instanceof ReadResult.Cold cold) {
            cold.warm().run();
            result = log.read(offset, max, maxBytes, atLeastOne);
            assertThat(result).isNotInstanceOf(ReadResult.Cold.class);
        }
        return result;
    }

    static ByteBuffer bytes(ReadResult.Slice slice) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(slice.slice().length());
        slice.slice().copyTo(bytes);
        return bytes.flip();
    }

    List<String> segmentFiles() throws IOException {
        return disk.list(directory).stream()
                .filter(name -> name.endsWith(".log"))
                .sorted()
                .toList();
    }

    Path segment(long base) {
        return directory.resolve(Segment.fileName(base));
    }

    /** Flips one bit of a file. */
    static void damage(Path path, long position) throws IOException {
        byte[] bytes = Files.readAllBytes(path);
        bytes[Math.toIntExact(position)] ^= 1;
        Files.write(path, bytes);
    }

    @Override
    public void close() throws IOException {
        log.abandon();
        index.close();
    }
}
