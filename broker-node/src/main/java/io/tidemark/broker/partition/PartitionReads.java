package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.EpochQuery;
import io.tidemark.broker.core.replica.Fetch;
import io.tidemark.broker.core.replica.OffsetQuery;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.TimestampLookup;
import io.tidemark.model.metadata.ErrorCode;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Answers fetches of consumers and followers from one partition, and queries about its offsets. Called on the partition
 * loop only.
 */
public final class PartitionReads {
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

    /** ListOffsets. */
    public void offset(OffsetQuery query, Consumer<OffsetQuery.Answer> sink) {
        partition
                .work()
                .run(
                        () -> sink.accept(
                                partition.replica().offset(partition.loop().now(), query)),
                        () -> sink.accept(OffsetQuery.Answer.refused(ErrorCode.KAFKA_STORAGE_ERROR)));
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
     */
    public void lookUp(long timestamp, long limit, BiConsumer<Optional<TimestampLookup.Found>, ErrorCode> sink) {
        partition.work().add(new LookUp(timestamp, limit, sink));
    }

    private final class LookUp extends Work {
        private final long timestamp;
        private final long limit;
        private final BiConsumer<Optional<TimestampLookup.Found>, ErrorCode> sink;
        /** Null until the log has been searched. */
        private Optional<TimestampLookup.Found> found;

        private LookUp(long timestamp, long limit, BiConsumer<Optional<TimestampLookup.Found>, ErrorCode> sink) {
            this.timestamp = timestamp;
            this.limit = limit;
            this.sink = sink;
        }

        @Override
        public boolean afterWrite() {
            return true;
        }

        @Override
        public ReplicaEvent run() {
            partition.work().pauseBesideFlush(this::search, () -> null);
            return null;
        }

        private void search() throws IOException {
            SegmentLog log = partition.log();
            found = timestamp == -3 ? log.offsetOfMaxTimestamp(limit) : log.offsetForTimestamp(timestamp, limit);
        }

        @Override
        public void end() {
            if (found == null) {
                refuse();
            } else {
                sink.accept(found, ErrorCode.NONE);
                damage.tell();
            }
        }

        @Override
        public void refuse() {
            sink.accept(Optional.empty(), ErrorCode.KAFKA_STORAGE_ERROR);
        }
    }
}
