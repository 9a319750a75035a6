package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;

/** One log of a {@link CrashRig}, with everything that was ever written to it. */
final class LogCourse {
    /** Bounds of a log: everything below {@code synced} survives a power loss. */
    record Bounds(long start, long end, long synced) {}

    final PartitionId id;
    /** The newest batch that was written at each offset, also of deleted segments. */
    private final NavigableMap<Long, ByteBuffer> written = new TreeMap<>();

    SegmentLog log;
    private int epoch;

    LogCourse(PartitionId id) {
        this.id = id;
    }

    void opened(OpenedLog opened) {
        log = opened.log();
        assertThat(opened.highWatermark()).isBetween(log.logStartOffset(), log.logEndOffset());
    }

    /** Fills four segments with batches of three epochs, and syncs them. */
    void fill() throws IOException {
        append(0, 3);
        append(0, 1);
        append(0, 4);
        log.roll();
        append(0, 2);
        append(1, 5);
        log.roll();
        append(1, 1);
        append(1, 1);
        append(1, 3);
        log.roll();
        append(2, 4);
        append(2, 2);
        flush();
    }

    Bounds bounds() {
        return new Bounds(log.logStartOffset(), log.logEndOffset(), log.recoveryPoint());
    }

    /** Appends one batch of an idempotent producer. */
    void append(int leaderEpoch, int records) throws IOException {
        stage(leaderEpoch, records);
        log.write();
    }

    void stage(int leaderEpoch, int records) throws IOException {
        epoch = leaderEpoch;
        log.persistEpochs(log.epochs().assign(leaderEpoch, log.stagedEndOffset()));
        long base = log.stagedEndOffset();
        ByteBuffer batch = Batches.idempotent(base, leaderEpoch, records, base % 3, (short) 0, (int) base);
        written.put(base, batch);
        log.stage(batch, leaderEpoch);
    }

    /** The newest batch that was written at this offset. */
    ByteBuffer written(long base) {
        return written.get(base).duplicate();
    }

    void flush() throws IOException {
        FlushTask task = log.flushTask();
        task.run();
        log.completed(task);
    }

    /** Writes on in a new epoch, with everything that a log does in passing. */
    void goOn() throws IOException {
        append(Math.max(epoch, log.epochs().latestEpoch()) + 1, 2);
        log.roll();
        append(epoch, 3);
        flush();
        append(epoch, 1);
    }

    /**
     * Fails unless the log is one piece without a gap, and every batch is the newest that was written at its offset.
     * Then forgets what the log has lost.
     */
    void holds() throws IOException {
        long end = log.logEndOffset();
        long offset = log.logStartOffset();
        while (offset < end) {
            ReadResult.Slice slice = read(offset);
            ByteBuffer bytes = LogRig.bytes(slice);
            while (bytes.hasRemaining()) {
                BatchHeader header = BatchHeader.read(bytes, bytes.position());
                ByteBuffer batch = bytes.slice(bytes.position(), header.sizeInBytes());
                assertThat(batch).isEqualTo(written.get(header.baseOffset()));
                bytes.position(bytes.position() + header.sizeInBytes());
            }
            slice.slice().release();
            offset = slice.nextOffset();
        }
        assertThat(offset).isEqualTo(end);
        written.tailMap(end, true).clear();
        if (log.logStartOffset() < end) {
            historyHolds(end);
        }
    }

    private void historyHolds(long end) {
        EpochHistory epochs = EpochHistory.EMPTY;
        ProducerStates producers = new ProducerStates();
        for (ByteBuffer batch : written.values()) {
            BatchHeader header = BatchHeader.read(batch, 0);
            epochs = epochs.assign(header.leaderEpoch(), header.baseOffset());
            producers.append(header);
        }
        assertThat(log.epochs()).isEqualTo(epochs.truncateFromStart(log.logStartOffset()));
        if (log.logStartOffset() == 0) {
            // Otherwise the states depend on whether the index still has those of the deleted batches.
            assertThat(log.producers()).isEqualTo(producers);
        }
        assertThat(log.recoveryPoint()).isLessThanOrEqualTo(end);
    }

    private ReadResult.Slice read(long offset) throws IOException {
        ReadResult result = log.read(offset, Long.MAX_VALUE, 700, true);
        if (result instanceof ReadResult.Cold cold) {
            cold.warm().run();
            result = log.read(offset, Long.MAX_VALUE, 700, true);
        }
        return (ReadResult.Slice) result;
    }
}
