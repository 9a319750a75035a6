package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.core.transaction.Coordinator;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.core.transaction.Transaction;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.broker.core.transaction.TransactionState;
import io.tidemark.model.MonoTime;
import io.tidemark.model.WallTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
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
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.organicdesign.fp.collections.PersistentHashSet;

/**
 * Measures the work of {@link CoordinatorLoad} for one partition (T2.23): reading from the page cache, replaying, and
 * building the coordinator. A broker loads rarely, so each fork loads once, without a warm-up, and with the memory
 * options of a broker in the benchmarks.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 0)
@Measurement(iterations = 1)
@Fork(
        value = 3,
        jvmArgs = {"-XX:+UseSerialGC", "-Xmn32m", "-Xmx1g"})
public class StateLoadBenchmark {
    /** The default of {@code transaction.state.log.load.buffer.size}. */
    private static final int READ_BYTES = 5 << 20;

    private static final int RECORDS_PER_BATCH = 10;
    private static final long WALL_MS = 1_800_000_000_000L;

    @Param("1000000")
    private int ids;

    /** 1 is a log that is compacted completely. */
    @Param({"1", "4"})
    private int recordsPerId;

    private final List<Integer> readSizes = new ArrayList<>();
    private FileChannel file;

    @Setup
    public void write() throws IOException {
        Path path = Files.createTempFile("state-load-benchmark", ".log");
        file = FileChannel.open(
                path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        long end = (long) ids * recordsPerId;
        int readSize = 0;
        for (long offset = 0; offset < end; offset += RECORDS_PER_BATCH) {
            ByteBuffer batch = batch(offset, Math.min(end, offset + RECORDS_PER_BATCH));
            readSize += file.write(batch);
            if (readSize >= READ_BYTES) {
                readSizes.add(readSize);
                readSize = 0;
            }
        }
        readSizes.add(readSize);
    }

    private ByteBuffer batch(long from, long to) {
        List<StateRecord> records = new ArrayList<>();
        for (long offset = from; offset < to; offset++) {
            long id = offset % ids;
            short epoch = (short) (offset / ids);
            Transaction committed = new Transaction(
                    new Producer(id, (short) (epoch + 1)),
                    new Producer(id, epoch),
                    Transaction.NO_ID,
                    60_000,
                    TransactionState.COMPLETE_COMMIT,
                    PersistentHashSet.empty(),
                    WALL_MS,
                    WALL_MS,
                    true);
            records.add(new StateRecord(offset, "application-" + id, committed));
        }
        ByteBuffer bytes = StateCodec.batches(records, WALL_MS).get(0);
        for (MutableRecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
            batch.setLastOffset(to - 1);
            batch.setPartitionLeaderEpoch(0);
        }
        return bytes;
    }

    @TearDown
    public void delete() throws IOException {
        file.close();
    }

    @Benchmark
    public Coordinator load() throws IOException {
        StateReplay replay = new StateReplay();
        file.position(0);
        for (int size : readSizes) {
            ByteBuffer batches = ByteBuffer.allocate(size);
            file.read(batches);
            replay.replay(batches.flip(), 0);
        }
        if (replay.next() != (long) ids * recordsPerId || replay.ids().size() != ids) {
            throw new IllegalStateException("the replay stopped at offset " + replay.next());
        }
        return new Coordinator(
                TransactionSettings.DEFAULTS,
                new Coordinator.Loaded(
                        1, 0, replay.ids().takeActive(), replay.ids(), replay.next(), StateRecord.NO_LOSS),
                new MonoTime(0),
                new WallTime(WALL_MS));
    }
}
