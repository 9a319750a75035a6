package io.tidemark.broker.coordinator.state;

import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.partition.DeletionSink;
import io.tidemark.broker.partition.MarkListener;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.TransactionalWrite;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.EndMarker;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.config.Listener;
import io.tidemark.model.metadata.ErrorCode;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * Appends a coordinator's records to its partition, and notifies the coordinator of the high watermark, both only in
 * the leader epoch in which the coordinator was loaded. Called on the coordinator's threads, which wait for the
 * partition loop.
 */
final class StateWriter implements PartitionWriter {
    /** From this version of TxnOffsetCommit on, clients know TRANSACTION_ABORTABLE. */
    private static final int ABORTABLE_VERSION = 4;

    private final int brokerId;
    private final StatePartitions partitions;
    private final Elections elections;
    private final CoordinatorKind<?> kind;
    private final TopicSettings defaults;
    private final long patienceMs;
    private final BooleanSupplier closed;
    private final Map<Listener, Marks> listeners = new ConcurrentHashMap<>();
    /** By max.message.bytes, the only setting that the coordinator reads. */
    private final Map<Integer, LogConfig> configs = new ConcurrentHashMap<>();

    /**
     * @param patienceMs how long an append waits for the partition to accept it
     * @param closed returns true once the broker shuts down
     */
    StateWriter(
            int brokerId,
            StatePartitions partitions,
            Elections elections,
            CoordinatorKind<?> kind,
            TopicSettings defaults,
            long patienceMs,
            BooleanSupplier closed) {
        this.closed = closed;
        this.brokerId = brokerId;
        this.partitions = partitions;
        this.elections = elections;
        this.kind = kind;
        this.defaults = defaults;
        this.patienceMs = patienceMs;
    }

    @Override
    public void registerListener(TopicPartition tp, Listener listener) {
        Marks marks = new Marks(tp, listener);
        listeners.put(listener, marks);
        int epoch = partitions.loadedEpoch(tp.partition());
        partitions.onLoop(tp.partition(), host -> host.coordinator().addMarkListener(epoch, marks), marks::retired);
    }

    @Override
    public void deregisterListener(TopicPartition tp, Listener listener) {
        elections.unloaded(tp.partition());
        Marks marks = listeners.remove(listener);
        if (marks != null) {
            marks.silent = true;
            partitions.onLoop(tp.partition(), host -> host.coordinator().removeMarkListener(marks), () -> {});
        }
    }

    private final class Marks implements MarkListener {
        private final TopicPartition tp;
        private final Listener listener;
        private volatile boolean silent;

        private Marks(TopicPartition tp, Listener listener) {
            this.tp = tp;
            this.listener = listener;
        }

        @Override
        public void reached(long highWatermark) {
            try {
                if (!silent) {
                    listener.onHighWatermarkUpdated(tp, highWatermark);
                }
            } catch (NotCoordinatorException e) {
                // The coordinator is shutting down. Its exception would fail the partition, and make the stop unclean.
                silent = true;
            }
        }

        @Override
        public void retired() {
            silent = true;
            listeners.remove(listener, this);
        }
    }

    @Override
    public LogConfig config(TopicPartition tp) {
        int maxBytes = TopicSettings.of(partitions.image(), tp.topic(), brokerId, defaults, (key, value) -> {})
                .log()
                .maxMessageBytes();
        return configs.computeIfAbsent(
                maxBytes, bytes -> new LogConfig(Map.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, bytes)));
    }

    @Override
    public long append(TopicPartition tp, VerificationGuard guard, MemoryRecords records, short transactionVersion) {
        long end = write(tp, records, transactionVersion);
        kind.appended(tp.partition(), records);
        return end;
    }

    private long write(TopicPartition tp, MemoryRecords records, short transactionVersion) {
        CoordinatorBatch batch = CoordinatorBatch.copyOf(records);
        int epoch = partitions.appendEpoch(tp.partition());
        partitions.onLoop(
                tp.partition(),
                appender(batch, records, transactionVersion, epoch),
                () -> batch.end()
                        .completeExceptionally(new NotLeaderOrFollowerException(tp + " is not on this broker")));
        try {
            try {
                return batch.end().get(patienceMs, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (batch.withdraw()) {
                    throw new org.apache.kafka.common.errors.TimeoutException(
                            tp + " did not accept a batch within " + patienceMs + " ms");
                }
                return awaitWrite(batch);
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ApiException known ? known : new KafkaException(e.getCause());
        } catch (TimeoutException e) {
            throw new KafkaStorageException("a write to " + tp + " did not finish in time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            batch.withdraw();
            throw new org.apache.kafka.common.errors.InterruptException(e);
        }
    }

    /**
     * Waits for a batch that the partition has accepted, however slow the disk is. The coordinator takes a failed append
     * back, so its state would lack a marker that the log has. Only a shutdown ends the wait.
     */
    private long awaitWrite(CoordinatorBatch batch) throws InterruptedException, ExecutionException, TimeoutException {
        while (true) {
            try {
                return batch.end().get(patienceMs, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (closed.getAsBoolean()) {
                    throw e;
                }
            }
        }
    }

    private static Consumer<PartitionHost> appender(
            CoordinatorBatch batch, MemoryRecords records, short transactionVersion, int epoch) {
        BatchHeader header = batch.header();
        if (header.isControl()) {
            EndMarker content =
                    EndMarker.of(header, records.buffer(), records.buffer().position());
            Marker marker = new Marker(
                    new Producer(header.producerId(), header.producerEpoch()),
                    content.commit(),
                    content.coordinatorEpoch(),
                    transactionVersion >= Marker.NEW_CLIENT_VERSION,
                    Marker.NO_DECISION);
            return host -> host.transactions().appendOffsetsMarker(batch, marker, epoch);
        }
        return header.isTransactional()
                ? host -> host.transactions().appendOffsets(batch, epoch)
                : host -> host.coordinator().append(batch, epoch);
    }

    /** T5.1. The guard means nothing here: the partition itself notices a marker between this and the append. */
    @Override
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
            TopicPartition tp, String transactionalId, long producerId, short producerEpoch, int apiVersion) {
        CompletableFuture<VerificationGuard> registered = new CompletableFuture<>();
        Consumer<ErrorCode> then = error -> {
            if (error == ErrorCode.NONE) {
                registered.complete(VerificationGuard.SENTINEL);
            } else {
                boolean known = error != ErrorCode.TRANSACTION_ABORTABLE || apiVersion >= ABORTABLE_VERSION;
                registered.completeExceptionally(
                        CoordinatorBatch.exception(known ? error : ErrorCode.INVALID_TXN_STATE, null));
            }
        };
        TransactionalWrite write = new TransactionalWrite(
                transactionalId, apiVersion >= HostedCoordinator.NEW_CLIENT_VERSION, Long.MAX_VALUE);
        partitions.onLoop(
                tp.partition(),
                host -> host.transactions().register(new Producer(producerId, producerEpoch), write, then),
                () -> then.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER));
        return registered;
    }

    /** Q3.2: does what DeleteRecords does. */
    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition tp, long deleteBeforeOffset) {
        CompletableFuture<Void> deleted = new CompletableFuture<>();
        DeletionSink sink = (error, lowWatermark) -> {
            if (error == ErrorCode.NONE) {
                deleted.complete(null);
            } else {
                deleted.completeExceptionally(CoordinatorBatch.exception(error, null));
            }
        };
        partitions.onLoop(
                tp.partition(),
                host -> host.writes().deleteRecords(deleteBeforeOffset, (int) patienceMs, sink),
                () -> sink.answered(ErrorCode.NOT_LEADER_OR_FOLLOWER, -1));
        return deleted;
    }
}
