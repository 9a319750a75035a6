package io.tidemark.broker.api.records;

import io.tidemark.broker.api.Gather;
import io.tidemark.broker.latency.Stamps;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.storage.internals.log.RecordValidationException;

/**
 * Collects the response to one Produce request, and sends it when the outcome of all batches is known. Used on the
 * connection's loop only.
 */
final class ProduceAnswer {
    /** From this version on clients know TRANSACTION_ABORTABLE (T3.5). */
    private static final short ABORTABLE_VERSION = 11;

    /** A batch may have a million invalid records, and the response is encoded on the event loop. */
    static final int MOST_RECORD_ERRORS = 1_000;

    private final Call call;
    private final ProduceResponseData response = new ProduceResponseData();
    private final Gather gather;
    private final Supplier<ClusterImage> image;
    private final long beganNanos = System.nanoTime();
    /** True if a partition has answered NOT_LEADER_OR_FOLLOWER, so that the response names its leader. */
    private boolean misdirected;

    private int appended;
    private boolean refused;
    /** Other loops add to it too. It is an estimate, so a lost update does no harm. */
    private long validationNanos;

    ProduceAnswer(Call call, PartitionLoop home, Supplier<ClusterImage> image) {
        this.call = call;
        this.image = image;
        this.gather = new Gather(home, this::send);
    }

    Call call() {
        return call;
    }

    /** Counts the batches whose outcome is not known yet. */
    Gather gather() {
        return gather;
    }

    ProduceRequest request() {
        return (ProduceRequest) call.body();
    }

    ProduceResponseData.TopicProduceResponse topic(ProduceRequestData.TopicProduceData topicData) {
        ProduceResponseData.TopicProduceResponse topic = new TopicRow(
                        response.responses().size())
                .setName(topicData.name())
                .setTopicId(topicData.topicId());
        response.responses().add(topic);
        return topic;
    }

    static ProduceResponseData.PartitionProduceResponse row(
            ProduceResponseData.TopicProduceResponse topic, int partition) {
        ProduceResponseData.PartitionProduceResponse row = new ProduceResponseData.PartitionProduceResponse()
                .setIndex(partition)
                .setBaseOffset(-1)
                .setLogStartOffset(-1)
                .setLogAppendTimeMs(-1);
        topic.partitionResponses().add(row);
        return row;
    }

    void refuse(ProduceResponseData.PartitionProduceResponse row, Errors error, String message) {
        gather.home().tally().add(Counted.FAILED_PRODUCES, 1);
        boolean known = error != Errors.TRANSACTION_ABORTABLE || request().version() >= ABORTABLE_VERSION;
        row.setErrorCode((known ? error : Errors.INVALID_TXN_STATE).code()).setErrorMessage(message);
        refused = true;
        misdirected |= error == Errors.NOT_LEADER_OR_FOLLOWER;
    }

    ProducedBatch.Outcome outcomeOf(ProduceResponseData.PartitionProduceResponse row) {
        return new RowOutcome(row);
    }

    /** Enters the outcome of a batch in its row, and its stamps in the call. */
    private final class RowOutcome extends Stamps implements ProducedBatch.Outcome {
        private final ProduceResponseData.PartitionProduceResponse row;

        private RowOutcome(ProduceResponseData.PartitionProduceResponse row) {
            this.row = row;
        }

        @Override
        public Stamps stamps() {
            return this;
        }

        @Override
        public long validatedFor(long nanos) {
            validationNanos += nanos;
            return validationNanos;
        }

        @Override
        public void known(
                ErrorCode error,
                long base,
                long logStart,
                long logAppendTimeMs,
                String message,
                RuntimeException cause) {
            gather.home().execute(new Runnable() {
                @Override
                public void run() {
                    if (cause != null) {
                        explain(row, cause);
                    } else if (error != ErrorCode.NONE) {
                        refuse(row, Errors.forCode(error.clientCode()), message);
                    } else {
                        appended++;
                        row.setBaseOffset(base).setLogStartOffset(logStart).setLogAppendTimeMs(logAppendTimeMs);
                    }
                    call.stamps().decidedBy(RowOutcome.this);
                    gather.oneDone();
                }
            });
        }
    }

    private void explain(ProduceResponseData.PartitionProduceResponse row, RuntimeException cause) {
        if (cause instanceof RecordValidationException invalid) {
            List<ProduceResponseData.BatchIndexAndErrorMessage> errors = new ArrayList<>();
            invalid.recordErrors().stream()
                    .limit(MOST_RECORD_ERRORS)
                    .forEach(error -> errors.add(new ProduceResponseData.BatchIndexAndErrorMessage()
                            .setBatchIndex(error.batchIndex)
                            .setBatchIndexErrorMessage(error.message)));
            refuse(
                    row,
                    Errors.forException(invalid.invalidException()),
                    invalid.invalidException().getMessage());
            row.setRecordErrors(errors);
        } else {
            refuse(row, Errors.forException(cause), cause.getMessage());
        }
    }

    private void send() {
        call.stamps().succeeded(refused ? 0 : appended);
        if (request().acks() < 0) {
            gather.home().tally().add(Counted.ACKNOWLEDGED, 1);
            gather.home().tally().add(Counted.ACKNOWLEDGED_NANOS, System.nanoTime() - beganNanos);
        }
        if (request().acks() != 0) {
            if (misdirected) {
                LeaderHints.add(response, request().version(), image.get(), call.listenerName());
            }
            call.respond(new ProduceResponse(response));
            return;
        }
        for (ProduceResponseData.TopicProduceResponse topic : response.responses()) {
            for (ProduceResponseData.PartitionProduceResponse row : topic.partitionResponses()) {
                if (row.errorCode() != Errors.NONE.code()) {
                    // Only this reports an error to a producer that does not wait for responses (R5.2).
                    call.closeConnection("produce with acks=0 failed: " + Errors.forCode(row.errorCode()));
                    return;
                }
            }
        }
        call.respondEmpty();
    }

    /** Kafka keeps these rows in a hash table, which would need quadratic time for names that collide (X22). */
    private static final class TopicRow extends ProduceResponseData.TopicProduceResponse {
        private final int number;

        private TopicRow(int number) {
            this.number = number;
        }

        @Override
        public int hashCode() {
            return number * 0x9E3779B1; // neighbours in the table would be slow too
        }

        @Override
        public boolean equals(Object other) {
            return this == other;
        }
    }
}
