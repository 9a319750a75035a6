package io.tidemark.broker.partition;

import io.tidemark.broker.core.mirror.CopyLimits;
import io.tidemark.broker.core.mirror.SourceQuestion;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.metadata.ClusterImage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A source with one partition, which answers like Kafka. Tests change its log at will, and let it answer. */
final class ModelSource implements MirrorSources {
    static final long BEGIN_MS = 1_600_000_000_000L;
    static final long PRODUCER = 1L << 41;

    /** The batches by their last offset. */
    final NavigableMap<Long, ByteBuffer> batches = new TreeMap<>();

    EpochHistory epochs = EpochHistory.EMPTY;
    long start;
    long end;
    long nowMs;
    int batchesPerAnswer = 100;
    /** The responses whose records the partition has not released. */
    int held;

    CopyLimits limits = CopyLimits.USUAL;
    ClusterImage image;
    MirroredPartition partition;

    private boolean paused;
    private long contactMs = Long.MIN_VALUE;

    /** Appends a batch of an idempotent producer. */
    void append(int epoch, int count) {
        SimpleRecord[] records = new SimpleRecord[count];
        Arrays.fill(records, new SimpleRecord(BEGIN_MS, new byte[1], new byte[10]));
        append(MemoryRecords.withIdempotentRecords(
                end, Compression.NONE, PRODUCER, (short) 0, (int) end, epoch, records));
    }

    void append(MemoryRecords batch) {
        BatchHeader header = BatchHeader.read(batch.buffer(), 0);
        epochs = header.leaderEpoch() < 0 ? epochs : epochs.assign(header.leaderEpoch(), end);
        batches.put(header.lastOffset(), batch.buffer());
        end = header.nextOffset();
    }

    void truncate(long offset) {
        batches.tailMap(offset).clear();
        epochs = epochs.truncateFromEnd(offset);
        end = offset;
    }

    /** Answers one question. After a pause it waits for {@link #moved}, as the real fetcher does. */
    void answer() {
        SourceQuestion question = partition == null || paused ? null : partition.next();
        paused = question == null;
        if (question instanceof SourceQuestion.Records asked) {
            contactMs = nowMs;
            fetch(asked);
        } else if (question instanceof SourceQuestion.EpochEnd asked) {
            partition.epochEnded(asked, endOf(asked.epoch()));
        } else if (question != null) {
            partition.bounds(start, end);
        }
    }

    private EpochAndOffset endOf(int epoch) {
        return epochs.truncateFromStart(start).endOffsetFor(epoch, end);
    }

    private void fetch(SourceQuestion.Records asked) {
        EpochAndOffset found = endOf(asked.lastEpoch());
        boolean compares = asked.lastEpoch() >= 0;
        if (asked.offset() < start || (compares ? found.isUndefined() : asked.offset() > end)) {
            partition.outOfRange(asked);
        } else if (compares && (found.epoch() < asked.lastEpoch() || found.offset() < asked.offset())) {
            partition.diverged(asked, found, start);
        } else {
            ByteBuffer records = ByteBuffer.allocate(8_192);
            batches.tailMap(asked.offset()).values().stream()
                    .limit(batchesPerAnswer)
                    .forEach(batch -> records.put(batch.duplicate()));
            held++;
            partition.fetched(asked, end, start, records.flip(), () -> held--);
            if (!records.hasRemaining()) {
                partition.foundNothing(asked, epochs.latestEpoch());
            }
        }
    }

    @Override
    public void start(MirroredPartition started) {
        partition = started;
        paused = false;
    }

    @Override
    public void stop(MirroredPartition stopped) {
        partition = null;
    }

    @Override
    public void moved(MirroredPartition moved) {
        paused = false;
    }

    @Override
    public long contactMs(MirroredPartition of) {
        return contactMs;
    }

    @Override
    public ClusterImage image() {
        return image;
    }

    @Override
    public long wallClockMs() {
        return BEGIN_MS + nowMs;
    }

    @Override
    public CopyLimits limits() {
        return limits;
    }
}
