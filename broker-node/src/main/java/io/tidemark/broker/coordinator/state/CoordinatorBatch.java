package io.tidemark.broker.coordinator.state;

import io.tidemark.broker.partition.ClientBatch;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.Check;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * One batch that a coordinator appends. It has its own copy of the bytes, because the coordinator builds its next
 * batch in the same buffer. It can be withdrawn until the partition accepts it.
 */
final class CoordinatorBatch implements ClientBatch {
    private enum Stage {
        WAITING,
        TAKEN,
        WITHDRAWN
    }

    private final ByteBuffer bytes;
    private final BatchHeader header;
    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.WAITING);
    private final CompletableFuture<Long> end = new CompletableFuture<>();

    private CoordinatorBatch(ByteBuffer bytes, BatchHeader header) {
        this.bytes = bytes;
        this.header = header;
    }

    static CoordinatorBatch copyOf(MemoryRecords records) {
        ByteBuffer source = records.buffer();
        ByteBuffer copy = ByteBuffer.allocate(source.remaining()).put(source).flip();
        BatchHeader header = BatchHeader.read(copy, 0);
        Check.that(header.sizeInBytes() == copy.remaining(), "a coordinator writes one batch at a time");
        return new CoordinatorBatch(copy, header);
    }

    /** The log end offset right after this batch, once it is written. Fails with the protocol's error. */
    CompletableFuture<Long> end() {
        return end;
    }

    /** Returns false if the partition has accepted the batch already: it may still be written. */
    boolean withdraw() {
        return stage.compareAndSet(Stage.WAITING, Stage.WITHDRAWN);
    }

    @Override
    public BatchHeader header() {
        return header;
    }

    @Override
    public ByteBuffer validated(TopicSettings settings, long baseOffset, int leaderEpoch) {
        if (header.sizeInBytes() > settings.log().maxMessageBytes()) {
            throw new RefusedException(new RecordTooLargeException("a batch of " + header.sizeInBytes()
                    + " bytes is larger than the topic's max.message.bytes, "
                    + settings.log().maxMessageBytes()));
        }
        if (!stage.compareAndSet(Stage.WAITING, Stage.TAKEN)) {
            throw new RefusedException(new TimeoutException("the coordinator timed out while waiting for the write"));
        }
        BatchHeader.assign(bytes, 0, baseOffset, leaderEpoch);
        return bytes;
    }

    @Override
    public void release() {
        // Nothing to release: the copy is garbage collected.
    }

    @Override
    public void answered(ErrorCode error, long baseOffset, long logStart, String message, RefusedException cause) {
        if (cause != null) {
            end.completeExceptionally(cause.getCause());
        } else if (error != ErrorCode.NONE) {
            end.completeExceptionally(exception(error, message));
        } else {
            end.complete(baseOffset + header.lastOffsetDelta() + 1);
        }
    }

    static ApiException exception(ErrorCode error, String message) {
        return Errors.forCode(error.clientCode()).exception(message);
    }
}
