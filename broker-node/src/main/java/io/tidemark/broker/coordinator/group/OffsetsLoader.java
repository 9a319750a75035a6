package io.tidemark.broker.coordinator.group;

import io.tidemark.broker.partition.MarkListener;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.ReadSink;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a group coordinator from its partition: all records from the log start offset to the log end offset that the
 * log had when this broker became the leader. It first waits until all of them are committed, and until no
 * longer log can take over (B26). Before that an answer could contain an older offset than the former leader has
 * acknowledged; clients receive COORDINATOR_LOAD_IN_PROGRESS. Offsets of topics that were deleted meanwhile are left
 * out (B23).
 */
final class OffsetsLoader implements CoordinatorLoader<CoordinatorRecord> {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetsLoader.class);
    private static final int THREADS = 2;
    private static final long REPAIR_WAIT_MS = 200;
    private static final long COMPARISON_WAIT_MS = 100;
    /** The loader reports progress after this many offsets, so that the coordinator can drop older snapshots. */
    private static final long FINISH_EVERY = 16_384;

    /** Q1.9: Kafka's coordinator has no exception of its own for a record of another kind of group. */
    private static final Pattern OTHER_KIND = Pattern.compile("is not a (consumer|streams) group\\.?$");

    private final OffsetsPartitions partitions;
    private final Elections elections;
    private final int readBytes;
    private final ExecutorService threads;
    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();

    /** @param readBytes bytes to read at a time; a larger batch is read, too */
    OffsetsLoader(OffsetsPartitions partitions, Elections elections, int readBytes) {
        this.elections = elections;
        this.partitions = partitions;
        this.readBytes = readBytes;
        this.threads = Executors.newFixedThreadPool(THREADS, Threads.daemon("group-loader"));
    }

    @Override
    public CompletableFuture<LoadSummary> load(TopicPartition tp, CoordinatorPlayback<CoordinatorRecord> coordinator) {
        Elections.Attempt attempt = elections.started(tp.partition());
        partitions.startLoading(tp.partition(), attempt.epoch);
        return new Load(tp, coordinator, attempt).done;
    }

    private void submit(Load load, Runnable work) {
        try {
            threads.execute(() -> {
                try {
                    work.run();
                } catch (RuntimeException | Error e) {
                    elections.failed(load.attempt, e);
                }
            });
        } catch (RejectedExecutionException e) {
            elections.failed(load.attempt, e);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    /** The result of one read; {@code slice} is null at the end of the log and at damaged records. */
    private record Chunk(FileSlice slice, long logStart, boolean damaged) {}

    private final class Load {
        private final TopicPartition tp;
        private final CoordinatorPlayback<CoordinatorRecord> coordinator;
        private final int epoch;
        private final Elections.Attempt attempt;
        /**
         * The load begins when the coordinator has subscribed to its result. An earlier result would reach the
         * coordinator outside the lock of the {@link Elections}, and so possibly after the next election.
         */
        private final CompletableFuture<LoadSummary> done = new CompletableFuture<>() {
            @Override
            public CompletableFuture<LoadSummary> whenComplete(
                    BiConsumer<? super LoadSummary, ? super Throwable> action) {
                CompletableFuture<LoadSummary> subscribed = super.whenComplete(action);
                awaitCommitted();
                return subscribed;
            }
        };

        private final OffsetsOfTopics offsets = new OffsetsOfTopics(partitions::image);
        private final long requestedMs = System.currentTimeMillis();
        private long startedMs;
        private long next;
        private long finished;
        private long records;
        private long bytes;

        private Load(TopicPartition tp, CoordinatorPlayback<CoordinatorRecord> coordinator, Elections.Attempt attempt) {
            this.tp = tp;
            this.coordinator = coordinator;
            this.attempt = attempt;
            this.epoch = attempt.epoch;
        }

        /**
         * Waits for the log end offset to be committed. It does not change meanwhile, because nothing is appended
         * before the coordinator is loaded.
         */
        private void awaitCommitted() {
            partitions.onLoop(
                    tp.partition(),
                    host -> host.coordinator().addMarkListener(epoch, new MarkListener() {
                        private boolean over;

                        @Override
                        public void reached(long highWatermark) {
                            if (!over && highWatermark >= host.replica().logEnd()) {
                                over = true;
                                host.coordinator().removeMarkListener(this);
                                if (host.replica().mayGiveWay()) {
                                    awaitComparison();
                                } else {
                                    submit(Load.this, Load.this::replayAll);
                                }
                            }
                        }

                        @Override
                        public void retired() {
                            if (!over) {
                                elections.failed(attempt, lost());
                            }
                        }
                    }),
                    () -> elections.failed(attempt, lost()));
        }

        /** B26: the log may be an old copy. Time alone can end that doubt, so no event announces its end. */
        private void awaitComparison() {
            CompletableFuture.delayedExecutor(COMPARISON_WAIT_MS, TimeUnit.MILLISECONDS)
                    .execute(() -> {
                        if (elections.counts(attempt)) {
                            awaitCommitted();
                        }
                    });
        }

        private void replayAll() {
            startedMs = startedMs == 0 ? System.currentTimeMillis() : startedMs;
            Chunk chunk = read();
            while (chunk.slice != null && replay(chunk.slice, chunk.logStart)) {
                chunk = read();
            }
            if (chunk.damaged || chunk.slice != null) {
                elections.stalled(attempt, "the record at offset " + next + " is damaged and waits for its repair");
                // G3.7: this broker stays the leader during the repair, so no election would start another load.
                CompletableFuture.delayedExecutor(REPAIR_WAIT_MS, TimeUnit.MILLISECONDS)
                        .execute(() -> submit(this, this::replayAll));
                return;
            }
            next = Math.max(next, chunk.logStart);
            finish();
            long nowMs = System.currentTimeMillis();
            LOG.info(
                    "{}: loaded the groups in leader epoch {}: {} records in {} ms",
                    tp,
                    epoch,
                    records,
                    nowMs - startedMs);
            if (!offsets.dropped().isEmpty()) {
                LOG.info("{}: ignoring the committed offsets of deleted topics: {}", tp, offsets.dropped());
            }
            LoadSummary summary = new LoadSummary(startedMs, nowMs, startedMs - requestedMs, records, bytes);
            elections.succeeded(attempt, () -> done.complete(summary));
        }

        /** Tells the coordinator that the replayed records are committed, so that it drops its older snapshots. */
        private void finish() {
            if (next > finished) {
                finished = next;
                coordinator.updateLastWrittenOffset(next);
                coordinator.updateLastCommittedOffset(next);
            }
        }

        private Chunk read() {
            if (!elections.counts(attempt)) {
                throw lost();
            }
            CompletableFuture<Chunk> chunk = new CompletableFuture<>();
            partitions.onLoop(
                    tp.partition(),
                    host -> host.coordinator().read(epoch, next, readBytes, new ChunkSink(host, chunk)),
                    () -> chunk.completeExceptionally(lost()));
            try {
                return chunk.get();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("the loader is closed", e);
            }
        }

        private NotLeaderOrFollowerException lost() {
            return new NotLeaderOrFollowerException(tp + " is not led by this broker in leader epoch " + epoch);
        }

        /** Returns false at a damaged batch. Reads near the end of a log are not verified. */
        private boolean replay(FileSlice slice, long logStart) {
            next = Math.max(next, logStart);
            ByteBuffer buffer = ByteBuffer.allocate(slice.length());
            try {
                slice.copyTo(buffer);
            } catch (IOException e) {
                throw new IllegalStateException(tp + " cannot be read", e);
            } finally {
                slice.release();
            }
            bytes += buffer.flip().remaining();
            int at = 0;
            while (at < buffer.limit()) {
                int size = BatchHeader.sizeIfWhole(buffer, at, next);
                if (size < 0) {
                    long offset = next;
                    partitions.onLoop(tp.partition(), host -> host.damage().met(offset), () -> {});
                    return false;
                }
                MutableRecordBatch batch = MemoryRecords.readableRecords(buffer.slice(at, size))
                        .batches()
                        .iterator()
                        .next();
                at += size;
                replay(batch);
                next = batch.nextOffset();
                if (next - finished >= FINISH_EVERY) {
                    finish();
                }
            }
            return true;
        }

        /** T5.4. */
        private void replayMarker(MutableRecordBatch batch, Record marker) {
            boolean commit = ControlRecordType.parse(marker.key()) == ControlRecordType.COMMIT;
            coordinator.replayEndTransactionMarker(
                    batch.producerId(), batch.producerEpoch(), TransactionResult.forId(commit));
        }

        private void replay(MutableRecordBatch batch) {
            if (batch.isControlBatch()) {
                batch.forEach(record -> replayMarker(batch, record));
                return;
            }
            long producerId = batch.isTransactional() ? batch.producerId() : RecordBatch.NO_PRODUCER_ID;
            for (Record record : batch) {
                if (record.offset() < next) {
                    // Compaction has gathered it, since the last read, with records that are still to be replayed.
                    continue;
                }
                records++;
                try {
                    CoordinatorRecord replayed = offsets.asOfNow(serde.deserialize(record.key(), record.value()));
                    coordinator.replay(record.offset(), producerId, batch.producerEpoch(), replayed);
                } catch (Deserializer.UnknownRecordTypeException e) {
                    LOG.warn("{}: skipping a record of the unknown type {}", tp, e.unknownType());
                } catch (IllegalStateException e) {
                    if (record.hasValue()
                            || !OTHER_KIND
                                    .matcher(String.valueOf(e.getMessage()))
                                    .find()) {
                        throw e;
                    }
                    LOG.debug("{}: the tombstone at offset {} has nothing to delete", tp, record.offset(), e);
                }
            }
        }
    }

    private record ChunkSink(PartitionHost host, CompletableFuture<Chunk> chunk) implements ReadSink {
        @Override
        public void read(FileSlice slice, boolean more, long highWatermark, long stableOffset, long logStart) {
            if (!chunk.complete(new Chunk(slice, logStart, false)) && slice != null) {
                slice.release();
            }
        }

        @Override
        public void diverges(int epoch, long endOffset, long highWatermark, long logStart) {
            throw new IllegalStateException("a read of the leader's own log does not diverge");
        }

        @Override
        public void refused(ErrorCode error, long highWatermark, long logStart) {
            if (!host.failed() && (error == ErrorCode.KAFKA_STORAGE_ERROR || error == ErrorCode.CORRUPT_MESSAGE)) {
                chunk.complete(new Chunk(null, logStart, true));
            } else {
                chunk.completeExceptionally(CoordinatorBatch.exception(error, null));
            }
        }
    }
}
