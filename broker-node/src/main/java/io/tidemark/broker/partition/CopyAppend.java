package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.Errors;

/**
 * Takes the batches of a tool into the log of a copied partition: validates them, lets the replica decide, and sets the
 * log start offset once they are committed (M9). The tool gets exactly one answer.
 */
final class CopyAppend extends Work {
    private final OpenPartition partition;
    private final ClientWrites writes;
    private final LogWriter writer;
    private final CopiedBatches batches;
    private final long deadlineMs;

    /** Null before the validation, and if that has failed. */
    private List<CopiedBatches.Run> runs;

    private ClientBatch.RefusedException invalid;
    /** True once the tool has its answer, or {@link ClientWrites} keeps this request until it has. */
    private boolean decided;

    CopyAppend(OpenPartition partition, ClientWrites writes, LogWriter writer, CopiedBatches batches, long deadlineMs) {
        this.partition = partition;
        this.writes = writes;
        this.writer = writer;
        this.batches = batches;
        this.deadlineMs = deadlineMs;
    }

    /** Followers fetch the last request while this one is validated. */
    @Override
    public boolean afterWrite() {
        return true;
    }

    @Override
    public ReplicaEvent run() {
        TopicSettings settings = partition.settings();
        Executor validators = batches.slowValidation();
        if (validators != null) {
            partition.work().compute(validators, () -> validate(settings), this::request);
            return null;
        }
        validate(settings);
        return request();
    }

    private void validate(TopicSettings settings) {
        try {
            runs = batches.validated(settings);
        } catch (ClientBatch.RefusedException e) {
            invalid = e;
        }
    }

    /** Returns the event for the replica; null if the tool has been answered. */
    private ReplicaEvent request() {
        decided = true;
        if (invalid != null) {
            batches.answered(Errors.forException(invalid.getCause()), -1, invalid.getMessage());
            return null;
        } else if (!runs.isEmpty() && partition.directory().room().low()) {
            answer(ErrorCode.KAFKA_STORAGE_ERROR, -1, Append.NO_ROOM);
            return null;
        }
        return new ReplicaEvent.CopyRequested(
                writes.waits(this),
                batches.span().from(),
                batches.span().to(),
                runs.stream().map(CopiedBatches.Run::offsets).toList(),
                deadlineMs);
    }

    ByteBuffer bytes(int run) {
        return runs.get(run).bytes();
    }

    @Override
    public void end() {
        if (!decided) {
            fail();
        }
        writer.releaseOnceUnused(batches::release);
    }

    @Override
    public void refuse() {
        end();
    }

    /** Answers the tool after the partition has stopped. */
    void fail() {
        answer(ErrorCode.KAFKA_STORAGE_ERROR, -1, null);
    }

    /** Passes on the replica's answer. The log start offset rises as by DeleteRecords, so all replicas store it. */
    void answer(Effect.ProduceAnswered answer) {
        long logStart = batches.span().logStart();
        if (answer.error() == ErrorCode.NONE && logStart > 0) {
            int leftMs = (int) Math.max(0, deadlineMs - partition.loop().now().ms());
            writes.deleteRecords(logStart, leftMs, (error, reached) -> answer(error, answer.baseOffset(), null));
        } else {
            answer(answer.error(), answer.baseOffset(), answer.message());
        }
    }

    private void answer(ErrorCode error, long logEnd, String message) {
        batches.answered(Errors.forCode(error.clientCode()), logEnd, message);
    }
}
