package io.tidemark.broker.api.records;

import io.tidemark.broker.coordinator.share.DeadLetters;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.TransactionalWrite;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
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
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Time;

/** Handles the rows of a producer's request, each of which has one batch (R5.1-R5.11). */
final class BatchHandler implements RowHandler {
    /** From this version on clients leave it to the leader to add the partition to their transaction (T3.3). */
    private static final short NEW_CLIENT_VERSION = 12;

    private final Supplier<ClusterImage> image;
    private final Partitions partitions;
    private final Time time;

    BatchHandler(Supplier<ClusterImage> image, Partitions partitions, Time time) {
        this.image = image;
        this.partitions = partitions;
        this.time = time;
    }

    @Override
    public Errors refusal(ProduceRequest request, Rights rights) {
        String id = request.transactionalId();
        boolean allowed =
                id == null || id.isEmpty() || rights.may(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
        return allowed ? Errors.NONE : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }

    @Override
    public TopicState topic(ProduceRequestData.TopicProduceData asked, TopicLookup names) {
        return names.topic(asked.name(), asked.topicId());
    }

    @Override
    public Errors refusal(
            ProduceRequestData.TopicProduceData asked, TopicState topic, Call call, ProduceRequest request) {
        Rights rights = call.rights();
        Errors unknown = topic == null ? TopicLookup.unknown(asked.topicId()) : Errors.NONE;
        boolean allowed = topic != null
                ? isDeadLetter(call, topic) || rights.mayWrite(topic)
                : unknown == Errors.UNKNOWN_TOPIC_ID
                        || rights.may(AclOperation.WRITE, ResourceType.TOPIC, asked.name());
        if (!allowed) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        if (request.acks() < -1 || request.acks() > 1) {
            return Errors.INVALID_REQUIRED_ACKS;
        }
        // Only coordinators write to internal topics (R5.25).
        return topic != null && Topic.isInternal(topic.name()) ? Errors.INVALID_TOPIC_EXCEPTION : unknown;
    }

    /** A broker's certificate has no right on topics, except on those that take dead letters (Q6.6). */
    private boolean isDeadLetter(Call call, TopicState topic) {
        return call.peerBroker() >= 0 && DeadLetters.areTakenBy(topic.name(), image.get());
    }

    @Override
    public void pass(
            TopicState topic,
            ProduceRequestData.PartitionProduceData data,
            ProduceResponseData.PartitionProduceResponse row,
            ProduceAnswer answer,
            long deadlineMs) {
        short acks = answer.request().acks();
        PartitionId id = TopicLookup.partition(topic, data.index());
        TopicPartition name = new TopicPartition(topic.name(), data.index());
        ProducedBatch batch;
        try {
            batch = ProducedBatch.of(time, name, (MemoryRecords) data.records(), answer.call(), answer.outcomeOf(row));
        } catch (ApiException e) {
            answer.refuse(row, Errors.forException(e), e.getMessage());
            return;
        }
        BatchHeader header = batch.header();
        if (header.isTransactional() && header.hasProducerId() && !header.isControl()) {
            produceInTransaction(topic, id, batch, row, answer, deadlineMs);
            return;
        }
        answer.gather().oneMore();
        new PartitionRows.Visit(partitions.loopOf(id), id) {
            @Override
            void hosted(PartitionHost host) {
                long began = answer.call().allowance().workBegins();
                host.writes().produce(batch, acks, deadlineMs);
                answer.call().allowance().workEnds(began);
            }

            @Override
            void notHosted() {
                answer.gather().done(() -> answer.refuse(row, TopicLookup.notHosted(topic, data.index()), null));
                batch.release();
            }
        }.start();
    }

    private void produceInTransaction(
            TopicState topic,
            PartitionId id,
            ProducedBatch batch,
            ProduceResponseData.PartitionProduceResponse row,
            ProduceAnswer answer,
            long deadlineMs) {
        ProduceRequest request = answer.request();
        if (request.transactionalId() == null || request.transactionalId().isEmpty()) {
            answer.refuse(
                    row,
                    Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                    "a transactional batch needs a transactional id");
            batch.release();
            return;
        }
        TransactionalWrite write =
                new TransactionalWrite(request.transactionalId(), request.version() >= NEW_CLIENT_VERSION, deadlineMs);
        Consumer<Errors> refuse = error -> {
            answer.refuse(row, error, null);
            batch.release();
        };
        new PartitionRows(partitions, answer.gather()).ask(topic, id.partition(), refuse, host -> {
            long began = answer.call().allowance().workBegins();
            host.transactions().produce(batch, request.acks(), write);
            answer.call().allowance().workEnds(began);
        });
    }
}
