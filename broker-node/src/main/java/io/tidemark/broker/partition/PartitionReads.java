package io.tidemark.broker.partition;

import com.google.common.math.LongMath;
import io.tidemark.broker.core.replica.EpochQuery;
import io.tidemark.broker.core.replica.Fetch;
import io.tidemark.broker.core.replica.OffsetQuery;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.remote.RemoteCache;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.TimestampLookup;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Answers fetches of consumers and followers from one partition, and queries about its offsets. Called on the partition
 * loop only.
 */
public final class PartitionReads {
    /** A read from the store that has ended with an error. */
    public record StoreTrouble(long offset, ErrorCode error, String reason) {}

    private final OpenPartition partition;
    private final DamageWatch damage;

    PartitionReads(OpenPartition partition, DamageWatch damage) {
        this.partition = partition;
        this.damage = damage;
    }

    /** Answers a fetch with at most {@code maxBytes}, or with one larger batch if {@code atLeastOneBatch} is set. */
    public void read(Fetch fetch, int maxBytes, boolean atLeastOneBatch, ReadSink sink) {
        partition.work().add(new Read(partition, damage, fetch, maxBytes, atLeastOneBatch, sink));
    }

    /** Counts the bytes that a consumer gets from a read for which {@link ReadSink#sendsAll} was false. */
    public void sent(int bytes) {
        partition.countForTopic(Counted.BYTES_OUT, bytes);
    }

    /** ListOffsets. */
    public void offset(OffsetQuery query, Consumer<OffsetQuery.Answer> sink) {
        partition
                .work()
                .run(
                        () -> sink.accept(
                                partition.replica().offset(partition.loop().now(), query)),
                        () -> sink.accept(OffsetQuery.Answer.refused(ErrorCode.KAFKA_STORAGE_ERROR)));
    }

    /** Returns null unless a cold read has failed lately. */
    public StoreTrouble storeTrouble() {
        return partition.hasReadStore() ? partition.remote().trouble() : null;
    }

    /**
     * Returns the first local offset, the last uploaded one, or the first that waits for its upload, as the special timestamp
     * of ListOffsets demands; -1 if there is none. Called in the sink of {@link #offset}.
     */
    public EpochAndOffset borderOfTiers(long timestamp) {
        long start = partition.replica().logStart();
        TierPointer pointer = partition.pointer();
        if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
            return withEpoch(Math.max(start, partition.coldEnd()));
        } else if (!partition.settings().tier().enabled()) {
            return withEpoch(-1);
        } else if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP) {
            return withEpoch(pointer.isEmpty() ? -1 : pointer.remoteEnd() - 1);
        }
        return withEpoch(Math.max(start, pointer.remoteEnd()));
    }

    private EpochAndOffset withEpoch(long offset) {
        return new EpochAndOffset(partition.replica().epochs().epochAt(offset), offset);
    }

    /** OffsetsForLeaderEpoch. */
    public void epochEnd(EpochQuery query, Consumer<EpochQuery.Answer> sink) {
        partition
                .work()
                .run(
                        () -> sink.accept(partition.replica().epochEnd(query)),
                        () -> sink.accept(EpochQuery.Answer.refused(ErrorCode.KAFKA_STORAGE_ERROR)));
    }

    /**
     * Finds the first record below offset {@code limit} that has this or a later timestamp; {@code timestamp} -3 stands
     * for the record with the largest timestamp.
     *
     * @param timeoutMs the longest wait for the store; 0 for the broker's setting
     */
    public void lookUp(
            long timestamp, long limit, long timeoutMs, BiConsumer<Optional<TimestampLookup.Found>, ErrorCode> sink) {
        partition.work().add(new LookUp(timestamp, limit, timeoutMs, sink));
    }

    private final class LookUp extends Work {
        private final long timestamp;
        private final long limit;
        private final long timeoutMs;
        private final BiConsumer<Optional<TimestampLookup.Found>, ErrorCode> sink;
        /** Null until the log has been searched, and if a lost segment may have had the record. */
        private Optional<TimestampLookup.Found> found;

        /** The offset from which the local segments were searched. */
        private long from;

        private LookUp(
                long timestamp,
                long limit,
                long timeoutMs,
                BiConsumer<Optional<TimestampLookup.Found>, ErrorCode> sink) {
            this.timestamp = timestamp;
            this.limit = limit;
            this.timeoutMs = timeoutMs;
            this.sink = sink;
        }

        @Override
        public boolean afterWrite() {
            return true;
        }

        @Override
        public ReplicaEvent run() {
            from = partition.log().localStartOffset();
            partition.work().pauseBesideFlush(this::search, () -> null);
            return null;
        }

        private void search() throws IOException {
            SegmentLog log = partition.log();
            boolean largest = timestamp == ListOffsetsRequest.MAX_TIMESTAMP;
            Optional<TimestampLookup.Found> local = largest
                    ? log.times().offsetOfMaxTimestamp(Long.MAX_VALUE)
                    : log.times().offsetForTimestamp(timestamp, limit);
            // G3.13: a consumer that began at a later record would skip the lost ones.
            boolean unsure = largest
                    ? log.times()
                            .mayHaveLost(
                                    local.map(TimestampLookup.Found::timestamp).orElse(0L), limit)
                    : log.times()
                            .mayHaveLost(
                                    timestamp,
                                    local.map(TimestampLookup.Found::offset).orElse(limit));
            found = unsure ? null : local;
        }

        @Override
        public void end() {
            if (found == null) {
                refuse();
            } else {
                RemoteCache cache = partition.loop().cache();
                long waitMs = timeoutMs > 0 || cache == null ? timeoutMs : cache.searchMs();
                long deadlineMs = LongMath.saturatedAdd(partition.loop().now().ms(), waitMs);
                new RemoteSearch(partition, timestamp, from, found, deadlineMs, this::answer).proceed();
                damage.tell();
            }
        }

        private void answer(Optional<TimestampLookup.Found> best, ErrorCode error) {
            sink.accept(best.filter(record -> record.offset() < limit), error);
        }

        @Override
        public void refuse() {
            sink.accept(Optional.empty(), ErrorCode.KAFKA_STORAGE_ERROR);
        }
    }
}
