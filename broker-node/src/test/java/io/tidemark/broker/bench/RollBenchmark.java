package io.tidemark.broker.bench;

import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.NewLog;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.disk.RocksDbIndex;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Measures a roll, during which the partition is paused, in a log that has many segments already (G2.8). */
@State(Scope.Thread)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 500)
@Measurement(iterations = 500)
@Fork(1)
public class RollBenchmark {
    private static final int EPOCH = 1;

    @Param({"10", "1000", "10000"})
    private int segments;

    private Path root;
    private DataDirectory data;
    private SegmentLog log;

    @Setup
    public void open() throws IOException {
        root = Files.createTempDirectory("roll-benchmark");
        Files.createDirectories(root.resolve("data"));
        RealDisk disk = new RealDisk();
        data = DataDirectory.open(
                disk, root.resolve("data"), RocksDbIndex.open(disk, root.resolve("index")), "boot", "run");
        data.startLoading();
        data.allLogsOpened();
        log = new NewLog(data, new LogName("bench", 0), new PartitionId(new TopicId(1, 2), 0), LogSettings.DEFAULTS)
                .create()
                .log();
        log.persistEpochs(log.epochs().assign(EPOCH, 0));
        for (int i = 0; i < segments; i++) {
            append();
            log.roll();
        }
    }

    /** A segment without records would not be rolled. */
    @Setup(Level.Invocation)
    public void append() throws IOException {
        ByteBuffer batch = MemoryRecords.withRecords(
                        log.stagedEndOffset(), Compression.NONE, EPOCH, new SimpleRecord(1, new byte[10_000]))
                .buffer();
        log.stage(batch, EPOCH);
        log.write();
    }

    @TearDown
    public void close() throws IOException {
        log.close();
        data.close();
        new RealDisk().delete(root);
    }

    @Benchmark
    public void roll() throws IOException {
        log.roll();
    }
}
