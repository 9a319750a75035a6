package io.tidemark.broker.partition;

import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.MarkerVerdict;
import io.tidemark.broker.core.transaction.Participant;
import io.tidemark.broker.core.transaction.ParticipantEvent;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Appends the transactional batches and the markers of one partition, as its {@link Participant} decides. Called on the
 * partition loop only; callbacks run there too, exactly once.
 */
public final class TransactionWrites {
    /** Stands for the leader epoch of an administrator's marker, which any leader writes. */
    public static final int CURRENT_EPOCH = Append.ANY_EPOCH;

    private static final short ACKS_ALL = -1;
    private static final short ACKS_WRITTEN = 1;

    /** Markers of other transactions wait behind the answer, and the coordinator retries. */
    private static final long MARKER_TIMEOUT_MS = 1_000;

    private final OpenPartition partition;
    private final ClientWrites writes;
    private final ParticipantHost host;

    TransactionWrites(OpenPartition partition, ClientWrites writes) {
        this.partition = partition;
        this.writes = writes;
        this.host = new ParticipantHost(partition, (marker, then) -> marker(marker, CURRENT_EPOCH, then));
    }

    /** T3.1 to T3.5: appends a transactional batch of a producer, once the coordinator has confirmed its partition. */
    public void produce(ClientBatch batch, short acks, TransactionalWrite write) {
        partition.work().add(new Produced(batch, acks, write));
    }

    /**
     * T3.6: writes a marker unless the log has it. {@code then} receives NONE once the marker is replicated.
     *
     * @param leaderEpoch the marker is refused in any other leader epoch (T0.6), unless this is {@link #CURRENT_EPOCH}
     */
    public void marker(Marker marker, int leaderEpoch, Consumer<ErrorCode> then) {
        partition.work().add(new Ending(marker, batchOf(marker, then), leaderEpoch));
    }

    /** T5.1: registers this partition for the offsets that the group coordinator is about to append. */
    public void register(Producer producer, TransactionalWrite write, Consumer<ErrorCode> then) {
        partition
                .work()
                .run(
                        () -> {
                            if (!partition.replica().leads()) {
                                then.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
                            } else if (host.participant().admits(producer)) {
                                then.accept(ErrorCode.NONE);
                            } else {
                                host.await(write, producer, -1, then);
                            }
                        },
                        () -> then.accept(ErrorCode.KAFKA_STORAGE_ERROR));
    }

    /**
     * T5.3: appends transactional offsets of the group coordinator, like {@link CoordinatorAccess#append}. They have no
     * sequence numbers, and need a {@link #register} before.
     */
    public void appendOffsets(ClientBatch batch, int leaderEpoch) {
        partition.work().add(new Append(partition, writes, batch, ACKS_WRITTEN, Long.MAX_VALUE, leaderEpoch) {
            @Override
            ProducerVerdict verdict(BatchHeader header) {
                if (host.participant().admits(producerOf(header))) {
                    return ProducerVerdict.FRESH;
                }
                // A marker has come since the registration. The client's retry learns the reason.
                return refused(ErrorCode.NOT_ENOUGH_REPLICAS);
            }
        });
    }

    /**
     * T5.2: appends a marker that has come back from the group coordinator, like {@link CoordinatorAccess#append}. The
     * coordinator has applied the marker already, and takes that back if the append fails.
     */
    public void appendOffsetsMarker(ClientBatch batch, Marker marker, int leaderEpoch) {
        partition.work().add(new Append(partition, writes, batch, ACKS_WRITTEN, Long.MAX_VALUE, leaderEpoch) {
            @Override
            ProducerVerdict verdict(BatchHeader header) {
                // The retry is judged before it reaches the group coordinator, and gets the right answer.
                return judge(marker) instanceof MarkerVerdict.Write
                        ? ProducerVerdict.FRESH
                        : refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            }

            @Override
            void appended() {
                host.tell(new ParticipantEvent.MarkerWritten(marker));
            }
        });
    }

    /** Called after the replica has received new metadata. */
    void review() {
        host.review();
    }

    /** Called when the partition fails or leaves this broker. */
    void refuseAll() {
        host.resign();
    }

    private MarkerVerdict judge(Marker marker) {
        return host.participant()
                .judge(marker, links().coordinatorEpoch(marker.producer().id()));
    }

    private TransactionLinks links() {
        return partition.loop().transactions();
    }

    private OwnBatch batchOf(Marker marker, Consumer<ErrorCode> then) {
        return new OwnBatch(bytesOf(marker), OwnBatch.ANYWHERE, then);
    }

    private ByteBuffer bytesOf(Marker marker) {
        ControlRecordType type = marker.commit() ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        return MemoryRecords.withEndTransactionMarker(
                        links().wallClockMs(),
                        marker.producer().id(),
                        marker.producer().epoch(),
                        new EndTransactionMarker(type, marker.coordinatorEpoch()))
                .buffer();
    }

    private static Producer producerOf(BatchHeader header) {
        return new Producer(header.producerId(), header.producerEpoch());
    }

    /** A producer's batch. It runs again after it has waited for its registration. */
    private final class Produced extends Append {
        private final TransactionalWrite write;

        private Produced(ClientBatch batch, short acks, TransactionalWrite write) {
            super(partition, writes, batch, acks, write.deadlineMs());
            this.write = write;
        }

        @Override
        ProducerVerdict verdict(BatchHeader header) {
            ProducerVerdict verdict = super.verdict(header);
            if (verdict instanceof ProducerVerdict.Duplicate || verdict instanceof ProducerVerdict.InvalidEpoch) {
                return verdict;
            }
            Producer producer = producerOf(header);
            if (!host.participant().admits(producer)) {
                host.await(write, producer, header.baseSequence(), this::released);
                return null;
            }
            return verdict instanceof ProducerVerdict.Accept accept && !accept.producerKnown()
                    ? host.participant().checkFirst(producer, write.newClient(), header.baseSequence())
                    : verdict;
        }

        private void released(ErrorCode error) {
            if (error == ErrorCode.NONE) {
                partition.work().add(this);
            } else {
                answer(error, -1, -1, reason(error));
            }
        }

        private String reason(ErrorCode error) {
            String id = "transactional id " + write.transactionalId();
            return switch (error) {
                case TRANSACTION_ABORTABLE -> partition.name() + " is not in an open transaction of " + id;
                case NOT_ENOUGH_REPLICAS -> "the coordinator of " + id + " has not confirmed " + partition.name();
                default -> null;
            };
        }
    }

    /** A marker of a coordinator, of an administrator, or of this leader. */
    private final class Ending extends Append {
        private final OwnBatch batch;
        private final int leaderEpoch;
        private Marker marker;

        private Ending(Marker marker, OwnBatch batch, int leaderEpoch) {
            super(partition, writes, batch, ACKS_ALL, partition.loop().now().ms() + MARKER_TIMEOUT_MS, leaderEpoch);
            this.marker = marker;
            this.batch = batch;
            this.leaderEpoch = leaderEpoch;
        }

        /** Lets a local coordinator finish, although only the source ends the transactions of a copy (M22). */
        @Override
        void answerInMirror() {
            ErrorCode refusal =
                    leaderEpoch == CURRENT_EPOCH ? ErrorCode.POLICY_VIOLATION : ErrorCode.NOT_LEADER_OR_FOLLOWER;
            answer(leaderEpoch == partition.replica().state().leaderEpoch() ? ErrorCode.NONE : refusal, -1, -1, null);
        }

        @Override
        ProducerVerdict verdict(BatchHeader header) {
            MarkerVerdict verdict = judge(marker);
            if (verdict instanceof MarkerVerdict.Refused refusal) {
                return refused(refusal.error());
            }
            if (!(verdict instanceof MarkerVerdict.Write write)) {
                long last = partition.replica().stagedEnd() - 1;
                return new ProducerVerdict.Duplicate(last, last, -1);
            }
            if (!write.marker().equals(marker)) {
                marker = write.marker();
                batch.replace(bytesOf(marker));
            }
            if (links().holdsGroups(partition.name().topic())) {
                throughGroups();
                return null;
            }
            return ProducerVerdict.FRESH;
        }

        private void throughGroups() {
            Participant judge = host.participant();
            links().endOffsetCommits(partition.id().partition(), marker, error -> {
                if (error == ErrorCode.NONE) {
                    // The batch of the group coordinator lacks the decision offset, by which a repetition is known.
                    host.tellLater(judge, new ParticipantEvent.MarkerWritten(marker));
                }
                answer(error, -1, -1, null);
            });
        }

        @Override
        void appended() {
            host.tell(new ParticipantEvent.MarkerWritten(marker));
        }
    }
}
