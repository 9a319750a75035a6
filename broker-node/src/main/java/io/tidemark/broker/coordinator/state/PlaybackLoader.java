package io.tidemark.broker.coordinator.state;

import io.tidemark.broker.partition.MarkListener;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.node.Threads;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads one of Kafka's coordinators from its partition: all records from the log start offset to the log end offset
 * that the log had when this broker became the leader. It first waits until all of them are committed, and until no
 * longer log can take over (B26). Before that an answer could contain an older state than the former leader has
 * acknowledged; clients receive COORDINATOR_LOAD_IN_PROGRESS.
 */
final class PlaybackLoader implements CoordinatorLoader<CoordinatorRecord> {
    private static final Logger LOG = LoggerFactory.getLogger(PlaybackLoader.class);
    private static final int THREADS = 2;
    private static final long COMPARISON_WAIT_MS = 100;
    /** The loader reports progress after this many offsets, so that the coordinator can drop older snapshots. */
    private static final long FINISH_EVERY = 16_384;

    private final StatePartitions partitions;
    private final Elections elections;
    private final CoordinatorKind<?> kind;
    private final ExecutorService threads;

    PlaybackLoader(StatePartitions partitions, Elections elections, CoordinatorKind<?> kind) {
        this.elections = elections;
        this.partitions = partitions;
        this.kind = kind;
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

    /** Lets the current reads end: an interrupt would close the segment's file, and so fail the partition. */
    @Override
    public void close() {
        threads.shutdown();
    }

    private final class Load extends BatchReplay implements StateReader.Load {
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

        private final CoordinatorKind.Replay replay;
        private final long requestedMs = System.currentTimeMillis();
        private long startedMs;
        /** The last offset that was reported to the coordinator as committed. */
        private long finished;

        private long records;
        private long bytes;

        private Load(TopicPartition tp, CoordinatorPlayback<CoordinatorRecord> coordinator, Elections.Attempt attempt) {
            this.tp = tp;
            this.coordinator = coordinator;
            this.attempt = attempt;
            this.epoch = attempt.epoch;
            this.replay = kind.replay(tp, coordinator);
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
                                if (host.replica().role().mayGiveWay()) {
                                    awaitComparison();
                                } else {
                                    read(host);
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

        /** The log may be an old copy (B26). Time alone can end that doubt, so no event announces its end. */
        private void awaitComparison() {
            CompletableFuture.delayedExecutor(COMPARISON_WAIT_MS, TimeUnit.MILLISECONDS)
                    .execute(() -> {
                        if (elections.counts(attempt)) {
                            awaitCommitted();
                        }
                    });
        }

        private void read(PartitionHost host) {
            startedMs = System.currentTimeMillis();
            new StateReader(partitions.loopOf(host), host, epoch, kind.loadBytes(), threads, this, this).readNext();
        }

        @Override
        public void stalled(String problem) {
            if (problem != null) {
                elections.stalled(attempt, problem);
            }
        }

        @Override
        public void failed(Throwable cause) {
            elections.failed(attempt, cause);
        }

        @Override
        public void refused(ErrorCode error) {
            failed(CoordinatorBatch.exception(error, null));
        }

        @Override
        public void reachedEnd(long endOffset) {
            submit(this, () -> {
                finish(endOffset);
                long nowMs = System.currentTimeMillis();
                LOG.info(
                        "{}: loaded the groups in leader epoch {}: {} records in {} ms",
                        tp,
                        epoch,
                        records,
                        nowMs - startedMs);
                replay.ended();
                LoadSummary summary = new LoadSummary(startedMs, nowMs, startedMs - requestedMs, records, bytes);
                elections.succeeded(attempt, () -> done.complete(summary));
            });
        }

        /** Tells the coordinator that the replayed records are committed, so that it drops its older snapshots. */
        private void finish(long offset) {
            if (offset > finished) {
                finished = offset;
                coordinator.updateLastWrittenOffset(offset);
                coordinator.updateLastCommittedOffset(offset);
            }
        }

        private NotLeaderOrFollowerException lost() {
            return new NotLeaderOrFollowerException(tp + " is not led by this broker in leader epoch " + epoch);
        }

        @Override
        protected void apply(BatchHeader batch, ByteBuffer batches, int at) {
            bytes += batch.sizeInBytes();
            for (Record record : MemoryRecords.readableRecords(batches.slice(at, batch.sizeInBytes()))
                    .records()) {
                if (batch.isControl()) {
                    applyMarker(batch, record);
                } else if (advanceTo(record.offset())) {
                    applyRecord(batch, record);
                }
            }
            if (batch.nextOffset() - finished >= FINISH_EVERY) {
                finish(batch.nextOffset());
            }
        }

        /** Replays a transaction marker, which commits or discards the pending offsets of its producer (T5.4). */
        private void applyMarker(BatchHeader batch, Record marker) {
            boolean commit = ControlRecordType.parse(marker.key()) == ControlRecordType.COMMIT;
            replay.marker(batch.producerId(), commit);
            coordinator.replayEndTransactionMarker(
                    batch.producerId(), batch.producerEpoch(), TransactionResult.forId(commit));
        }

        private void applyRecord(BatchHeader batch, Record record) {
            records++;
            try {
                replay.apply(
                        record,
                        batch.isTransactional() ? batch.producerId() : RecordBatch.NO_PRODUCER_ID,
                        batch.producerEpoch());
            } catch (Deserializer.UnknownRecordTypeException e) {
                LOG.warn("{}: skipping a record of the unknown type {}", tp, e.unknownType());
            }
        }
    }
}
