package io.tidemark.broker.api.records;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the check of a client's batch, with checksum and records, that the leader makes before it appends the batch.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(1)
public class ValidationBenchmark {
    private static final TopicPartition NAME = new TopicPartition("bench", 0);

    /** JSON records of about 330 bytes: 50 fill a batch of the default producer, and 200 one of 64 KB. */
    @Param({"1", "10", "50", "200"})
    private int records;

    @Param({"none", "lz4", "zstd", "snappy", "gzip"})
    private String compression;

    private final TopicSettings settings = TopicSettings.defaults(LogSettings.DEFAULTS);
    private FakeCall call;
    private ByteBuffer batch;

    @Setup
    public void make() {
        batch = SentBatches.json(CompressionType.forName(compression), records);
        call = FakeCall.ofProduce();
    }

    @Benchmark
    public ByteBuffer validate() {
        // Restores the offset that a client sends: the one that the last call has written would cause compressed
        // batches to be rebuilt.
        batch.putLong(0, 0);
        ProducedBatch produced = ProducedBatch.of(
                Time.SYSTEM,
                NAME,
                MemoryRecords.readableRecords(batch.duplicate()),
                call,
                (error, base, start, time, text, cause) -> {});
        return produced.validated(settings, 0, 1);
    }
}
