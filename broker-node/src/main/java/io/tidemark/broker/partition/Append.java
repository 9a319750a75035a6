package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.latency.Stamps;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * One batch of a client on its way into the log. It is validated first, then the replica decides whether it is
 * appended. The client gets exactly one answer. Subclasses have other rules for transactions and coordinators.
 */
class Append extends Work {
    static final int ANY_EPOCH = -1;
    static final String NO_ROOM = "the disk of this broker has less than its reserve free (log.dir.reserve.bytes)";
    /** Explains M21 to the producer. */
    private static final String FOREIGN_ID =
            " was copied from another cluster, which may have used this producer id too; restart the producer";

    private static final String MIRRORED =
            " is a copy of another cluster, and takes no records before tidemark mirror switch";
    private static final String SEALED = " is sealed for a switch to another cluster; write to that cluster";
    private static final String DAMAGED =
            " has damaged records, without which the leader cannot recognise a retry; send again after their repair";

    private final OpenPartition partition;
    private final ClientWrites writes;
    private final ClientBatch batch;
    private final Stamps stamps;
    private final short acks;
    private final long deadlineMs;
    private final int leaderEpoch;
    /** The validated batch as the log stores it; null before validation, and if the batch is not appended. */
    private ByteBuffer bytes;
    /** True once the log refers to the bytes. */
    private boolean staged;

    /** True after the first run. A transactional batch runs again when it has waited for its coordinator. */
    private boolean counted;
    /** The threads that validate this batch; null if the loop does. */
    private Executor validators;
    /** True while the partition is paused for the validation. */
    private boolean validating;

    private ClientBatch.RefusedException invalid;

    /** R5.3, R5.20-R5.32: a batch of a producer. */
    Append(OpenPartition partition, ClientWrites writes, ClientBatch batch, short acks, long deadlineMs) {
        this(partition, writes, batch, acks, deadlineMs, ANY_EPOCH);
    }

    /**
     * @param leaderEpoch the batch is appended only in this leader epoch, and only if the ISR has at least min ISR
     *     members
     */
    Append(
            OpenPartition partition,
            ClientWrites writes,
            ClientBatch batch,
            short acks,
            long deadlineMs,
            int leaderEpoch) {
        this.partition = partition;
        this.writes = writes;
        this.batch = batch;
        this.stamps = batch.stamps();
        this.acks = acks;
        this.deadlineMs = deadlineMs;
        this.leaderEpoch = leaderEpoch;
    }

    /** Earlier batches must not wait for a slow validation. Called before each {@link #run}. */
    @Override
    public final boolean afterWrite() {
        validators = batch.slowValidation(partition.settings());
        return validators != null;
    }

    @Override
    public final ReplicaEvent run() {
        partition.countForTopic(Counted.PRODUCE_REQUESTS, counted ? 0 : 1);
        boolean first = !counted;
        counted = true;
        partition.stamper.begins(stamps, partition.name(), partition.directory().path(), System.nanoTime());
        if (partition.replica().leadsMirror()) {
            answerInMirror();
            return null;
        }
        ErrorCode refusal = refusal();
        if (refusal != ErrorCode.NONE) {
            answer(refusal, -1, -1, null);
            return null;
        }
        BatchHeader header = batch.header();
        if (partition.replica().state().copy().sealed() && !header.isControl()) {
            answer(ErrorCode.NOT_ENOUGH_REPLICAS, -1, -1, partition.name() + SEALED);
            return null;
        }
        if (partition.replica().state().copy().refusesProducer(header.producerId()) && !header.isControl()) {
            answer(ErrorCode.POLICY_VIOLATION, -1, -1, partition.name() + FOREIGN_ID);
            return null;
        }
        if (first && lacksRoomForProducer(header)) {
            String reason = partition.loop().ports().producers().describe(replicas());
            answer(ErrorCode.POLICY_VIOLATION, -1, -1, partition.name() + " takes no further producer: " + reason);
            return null;
        }
        ProducerVerdict verdict = verdict(header);
        if (verdict == null) {
            return null;
        }
        if (verdict instanceof ProducerVerdict.Duplicate retry) {
            partition.log().producers().noteRetry(header.producerId(), retry);
        }
        if (header.hasProducerId()
                && !(verdict instanceof ProducerVerdict.Duplicate)
                && partition.replica().awaitsBatches(partition.log().skippedByProducers())) {
            // R5.38. Every client retries after this error, and keeps its sequence.
            answer(ErrorCode.NOT_ENOUGH_REPLICAS, -1, -1, partition.name() + DAMAGED);
            return new ReplicaEvent.ProduceRefused();
        }
        if (verdict instanceof ProducerVerdict.Accept || verdict instanceof ProducerVerdict.Midway) {
            if (leaderEpoch == ANY_EPOCH
                    && !header.isControl()
                    && partition.directory().room().low()) {
                // G2.7. Markers and the batches of coordinators are small, and consumers need them.
                answer(ErrorCode.KAFKA_STORAGE_ERROR, -1, -1, NO_ROOM);
                return new ReplicaEvent.ProduceRefused();
            }
            TopicSettings settings = partition.settings();
            long baseOffset = partition.replica().stagedEnd();
            int epoch = partition.replica().state().leaderEpoch();
            if (validators != null) {
                // The verdict and the offset stay valid, because no other work of the partition runs meanwhile.
                validating = true;
                partition.work().compute(validators, () -> validate(settings, baseOffset, epoch), () -> {
                    validating = false;
                    return request(verdict);
                });
                return null;
            }
            validate(settings, baseOffset, epoch);
        }
        return request(verdict);
    }

    /** B44. Markers and the batches of coordinators end what has begun, and are never refused. */
    private boolean lacksRoomForProducer(BatchHeader header) {
        return header.hasProducerId()
                && leaderEpoch == ANY_EPOCH
                && !header.isControl()
                && !partition.loop().ports().producers().admitsNewPartition(replicas())
                && !partition.log().producers().knows(header.producerId());
    }

    private List<Integer> replicas() {
        return partition.replica().state().replicas();
    }

    private void validate(TopicSettings settings, long baseOffset, int epoch) {
        try {
            bytes = batch.validated(settings, baseOffset, epoch);
        } catch (ClientBatch.RefusedException e) {
            invalid = e;
        }
    }

    /** Answers a batch whose partition has stopped during its validation. */
    @Override
    public final void end() {
        if (validating) {
            refuse();
        }
    }

    /** Returns the event for the replica; null if the batch is invalid, and has been answered. */
    private ReplicaEvent request(ProducerVerdict verdict) {
        if (invalid != null) {
            partition.stamper.invalid(stamps);
            batch.answered(ErrorCode.UNKNOWN_SERVER_ERROR, -1, -1, invalid.getMessage(), invalid);
            batch.release();
            return null;
        }
        if (verdict instanceof ProducerVerdict.Duplicate stored
                && partition.settings().logAppendTime()) {
            batch.stampedBefore(stored.timestampMs());
        }
        return new ReplicaEvent.ProduceRequested(
                writes.waits(this), acks, deadlineMs, batch.header().lastOffsetDelta() + 1, verdict);
    }

    /** Answers for a mirrored partition, with an error that producers retry until the switch (M15). */
    void answerInMirror() {
        answer(ErrorCode.NOT_ENOUGH_REPLICAS, -1, -1, partition.name() + MIRRORED);
    }

    /** Returns the reason why this broker takes no such batch now, or NONE. */
    ErrorCode refusal() {
        if (leaderEpoch == ANY_EPOCH) {
            return partition.replica().takesWrites() ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
        } else if (!partition.leadsIn(leaderEpoch)) {
            return ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        return partition.replica().state().underMinIsr() ? ErrorCode.NOT_ENOUGH_REPLICAS : ErrorCode.NONE;
    }

    /** Called at the leader. Returns null if the batch has been answered, or waits and runs again later. */
    ProducerVerdict verdict(BatchHeader header) {
        return header.hasProducerId()
                ? partition
                        .log()
                        .producers()
                        .check(header, partition.log().origin().sequencesFrom())
                : ProducerVerdict.FRESH;
    }

    /** Answers with an error. Returns null, for {@link #verdict}. */
    final ProducerVerdict refused(ErrorCode error) {
        answer(error, -1, -1, null);
        return null;
    }

    /** Called when the log has staged the batch. */
    void appended() {}

    @Override
    public void refuse() {
        answer(ErrorCode.KAFKA_STORAGE_ERROR, -1, -1, null);
    }

    int records() {
        return batch.header().count();
    }

    ByteBuffer bytes() {
        return bytes;
    }

    /**
     * Called when the log refers to the bytes. Returns the task that releases them, which must run when the log no
     * longer needs them.
     */
    Runnable staged() {
        staged = true;
        appended();
        partition.stamper.staged(stamps, partition.log().stagedEndOffset());
        return this::written;
    }

    private void written() {
        partition.stamper.written(stamps);
        batch.release();
    }

    /** Passes on the replica's answer. */
    void answer(Effect.ProduceAnswered answer) {
        partition.stamper.released(stamps);
        answer(answer.error(), answer.baseOffset(), answer.logStart(), answer.message());
    }

    /** Answers the client. Releases the bytes if the log never referred to them. */
    void answer(ErrorCode error, long baseOffset, long logStart, String message) {
        if (error != ErrorCode.NONE) {
            partition.countForTopic(Counted.FAILED_PRODUCES, 1);
        }
        partition.stamper.answered(stamps);
        batch.answered(error, baseOffset, logStart, message, null);
        if (!staged) {
            batch.release();
        }
    }
}
