package io.tidemark.broker.api.records;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.Gather;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.TransactionalWrite;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.storage.internals.log.RecordValidationException;

/**
 * Handles Produce: passes the batch of each partition to the loop of that partition, and responds when the outcome of
 * all batches is known (R5.1-R5.11).
 */
public final class ProduceHandler implements ApiHandler {
    /** From this version on clients know TRANSACTION_ABORTABLE (T3.5). */
    private static final short ABORTABLE_VERSION = 11;

    /** From this version on clients leave it to the leader to add the partition to their transaction (T3.3). */
    private static final short NEW_CLIENT_VERSION = 12;

    /** A batch may have a million invalid records, and the response is encoded on the event loop. */
    private static final int MOST_RECORD_ERRORS = 1_000;

    private final Supplier<ClusterImage> image;
    private final Partitions partitions;

    public ProduceHandler(Supplier<ClusterImage> image, Partitions partitions) {
        this.image = image;
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call) {
        ProduceRequest request = (ProduceRequest) call.body();
        PartitionLoop home = partitions.loop(call.loopIndex());
        long deadlineMs =
                home.refreshTime().plus(Math.max(0, request.timeout())).ms();
        home.tally().add(Counted.PRODUCE_REQUESTS, 1);
        Pending pending = new Pending(call, home, image);
        TopicLookup names = new TopicLookup(image.get());
        Errors refusal = refusal(request, call.rights());
        for (ProduceRequestData.TopicProduceData topicData : request.data().topicData()) {
            TopicState topic = names.topic(topicData.name(), topicData.topicId());
            Errors topicRefusal = refusal != Errors.NONE ? refusal : refusal(topicData, topic, call.rights(), request);
            ProduceResponseData.TopicProduceResponse rows = pending.topic(topicData);
            for (ProduceRequestData.PartitionProduceData data : topicData.partitionData()) {
                ProduceResponseData.PartitionProduceResponse row = Pending.row(rows, data.index());
                if (topicRefusal != Errors.NONE) {
                    pending.refuse(row, topicRefusal, null);
                } else {
                    produce(topic, data, row, pending, request.acks(), deadlineMs);
                }
            }
        }
        pending.gather.oneDone();
    }

    /** Returns the error for all partitions of the request, or NONE (X12). */
    private static Errors refusal(ProduceRequest request, Rights rights) {
        String id = request.transactionalId();
        boolean allowed =
                id == null || id.isEmpty() || rights.may(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
        return allowed ? Errors.NONE : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }

    /** Returns the error for all partitions of one topic, or NONE. {@code topic} is null if it does not exist. */
    private static Errors refusal(
            ProduceRequestData.TopicProduceData asked, TopicState topic, Rights rights, ProduceRequest request) {
        Errors unknown = topic == null ? TopicLookup.unknown(asked.topicId()) : Errors.NONE;
        boolean allowed = topic != null
                ? rights.mayWrite(topic)
                : unknown == Errors.UNKNOWN_TOPIC_ID
                        || rights.may(AclOperation.WRITE, ResourceType.TOPIC, asked.name());
        if (!allowed) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        if (request.acks() < -1 || request.acks() > 1) {
            return Errors.INVALID_REQUIRED_ACKS;
        }
        // R5.25: only coordinators write to internal topics
        return topic != null && Topic.isInternal(topic.name()) ? Errors.INVALID_TOPIC_EXCEPTION : unknown;
    }

    private void produce(
            TopicState topic,
            ProduceRequestData.PartitionProduceData data,
            ProduceResponseData.PartitionProduceResponse row,
            Pending pending,
            short acks,
            long deadlineMs) {
        PartitionId id = TopicLookup.partition(topic, data.index());
        TopicPartition name = new TopicPartition(topic.name(), data.index());
        ProducedBatch batch;
        try {
            batch = ProducedBatch.of(name, (MemoryRecords) data.records(), pending.call, pending.new RowOutcome(row));
        } catch (ApiException e) {
            pending.refuse(row, Errors.forException(e), e.getMessage());
            return;
        }
        BatchHeader header = batch.header();
        if (header.isTransactional() && header.hasProducerId() && !header.isControl()) {
            produceInTransaction(topic, id, batch, row, pending, deadlineMs);
            return;
        }
        pending.gather.oneMore();
        new PartitionRows.Visit(partitions.loopOf(id), id) {
            @Override
            void hosted(PartitionHost host) {
                long began = pending.call.allowance().workBegins();
                host.writes().produce(batch, acks, deadlineMs);
                pending.call.allowance().workEnds(began);
            }

            @Override
            void notHosted() {
                pending.gather.done(() -> pending.refuse(row, TopicLookup.notHosted(topic, data.index()), null));
                batch.release();
            }
        }.start();
    }

    private void produceInTransaction(
            TopicState topic,
            PartitionId id,
            ProducedBatch batch,
            ProduceResponseData.PartitionProduceResponse row,
            Pending pending,
            long deadlineMs) {
        ProduceRequest request = pending.request();
        if (request.transactionalId() == null || request.transactionalId().isEmpty()) {
            pending.refuse(
                    row,
                    Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                    "a transactional batch needs a transactional id");
            batch.release();
            return;
        }
        TransactionalWrite write =
                new TransactionalWrite(request.transactionalId(), request.version() >= NEW_CLIENT_VERSION, deadlineMs);
        Consumer<Errors> refuse = error -> {
            pending.refuse(row, error, null);
            batch.release();
        };
        new PartitionRows(partitions, pending.gather).ask(topic, id.partition(), refuse, host -> {
            long began = pending.call.allowance().workBegins();
            host.transactions().produce(batch, request.acks(), write);
            pending.call.allowance().workEnds(began);
        });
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

    /** One request, until the outcome of all its batches is known. Used on the connection's loop only. */
    private static final class Pending {
        private final Call call;
        private final ProduceResponseData response = new ProduceResponseData();
        private final Gather gather;
        private final Supplier<ClusterImage> image;
        private boolean misdirected;
        /** Other loops add to it too. It is an estimate, so a lost update does no harm. */
        private long validationNanos;

        private Pending(Call call, PartitionLoop home, Supplier<ClusterImage> image) {
            this.call = call;
            this.image = image;
            this.gather = new Gather(home, this::answer);
        }

        private ProduceRequest request() {
            return (ProduceRequest) call.body();
        }

        private ProduceResponseData.TopicProduceResponse topic(ProduceRequestData.TopicProduceData topicData) {
            ProduceResponseData.TopicProduceResponse topic = new TopicRow(
                            response.responses().size())
                    .setName(topicData.name())
                    .setTopicId(topicData.topicId());
            response.responses().add(topic);
            return topic;
        }

        private static ProduceResponseData.PartitionProduceResponse row(
                ProduceResponseData.TopicProduceResponse topic, int partition) {
            ProduceResponseData.PartitionProduceResponse row = new ProduceResponseData.PartitionProduceResponse()
                    .setIndex(partition)
                    .setBaseOffset(-1)
                    .setLogStartOffset(-1)
                    .setLogAppendTimeMs(-1);
            topic.partitionResponses().add(row);
            return row;
        }

        private void refuse(ProduceResponseData.PartitionProduceResponse row, Errors error, String message) {
            gather.home().tally().add(Counted.FAILED_PRODUCES, 1);
            boolean known = error != Errors.TRANSACTION_ABORTABLE || request().version() >= ABORTABLE_VERSION;
            row.setErrorCode((known ? error : Errors.INVALID_TXN_STATE).code()).setErrorMessage(message);
            misdirected |= error == Errors.NOT_LEADER_OR_FOLLOWER;
        }

        /** Enters the outcome of a batch in its row. */
        private final class RowOutcome implements ProducedBatch.Outcome {
            private final ProduceResponseData.PartitionProduceResponse row;

            private RowOutcome(ProduceResponseData.PartitionProduceResponse row) {
                this.row = row;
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
                            row.setBaseOffset(base).setLogStartOffset(logStart).setLogAppendTimeMs(logAppendTimeMs);
                        }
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

        private void answer() {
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
                        // R5.2: the only way to report an error to a producer that does not wait for responses.
                        call.closeConnection("produce with acks=0 failed: " + Errors.forCode(row.errorCode()));
                        return;
                    }
                }
            }
            call.respondEmpty();
        }
    }
}
