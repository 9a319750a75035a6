package io.tidemark.broker.api.records;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.coordinator.share.DeadLetters;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.TransactionalWrite;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.loop.Slices;
import io.tidemark.broker.partition.traffic.CopyRequest;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.Collections;
import java.util.Iterator;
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

/**
 * Handles Produce: passes the batch of each partition to the loop of that partition, and responds when the outcome of
 * all batches is known (R5.1-R5.11). A request with many or large batches is passed on in slices (X22). A {@link
 * CopyRequest} takes the same way.
 */
public final class ProduceHandler implements ApiHandler {
    /** From this version on clients leave it to the leader to add the partition to their transaction (T3.3). */
    private static final short NEW_CLIENT_VERSION = 12;

    /** A slice ends with the batch that takes it to this size. Twice the largest request of Kafka's default producer. */
    private static final int SLICE_BYTES = 2 << 20;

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
        Rows rows = new Rows(new ProduceAnswer(call, home, image), deadlineMs);
        if (rows.passSlice()) {
            rows.goOnLater(call.continueLater());
        }
    }

    /** The rows of one request that have not been passed to their partitions yet. */
    private final class Rows {
        private final ProduceAnswer answer;
        private final long deadlineMs;
        private final TopicLookup names = new TopicLookup(image.get());
        private final Errors requestRefusal;
        /** True for a {@link CopyRequest}. */
        private final boolean copies;

        private final Iterator<ProduceRequestData.TopicProduceData> topics;

        // The topic that is being passed on.
        private Iterator<ProduceRequestData.PartitionProduceData> left = Collections.emptyIterator();
        private TopicState topic;
        private Errors topicRefusal;
        private ProduceResponseData.TopicProduceResponse topicRows;

        private Rows(ProduceAnswer answer, long deadlineMs) {
            this.answer = answer;
            this.deadlineMs = deadlineMs;
            this.copies = answer.request().acks() == CopyRequest.ACKS;
            this.requestRefusal = refusal(answer.request(), answer.call().rights());
            this.topics = answer.request().data().topicData().iterator();
        }

        /** Returns true if rows are left. */
        private boolean passSlice() {
            long bytes = 0;
            for (int rows = 0; hasRow(); rows++) {
                if (rows == Slices.ROWS || bytes >= SLICE_BYTES) {
                    return true;
                }
                ProduceRequestData.PartitionProduceData data = left.next();
                bytes += data.records() == null ? 0 : data.records().sizeInBytes();
                ProduceResponseData.PartitionProduceResponse row = ProduceAnswer.row(topicRows, data.index());
                if (topicRefusal != Errors.NONE) {
                    answer.refuse(row, topicRefusal, null);
                } else if (copies) {
                    copy(topic, data, row, answer, deadlineMs);
                } else {
                    produce(topic, data, row, answer, answer.request().acks(), deadlineMs);
                }
            }
            answer.gather().oneDone();
            return false;
        }

        private boolean hasRow() {
            while (!left.hasNext() && topics.hasNext()) {
                ProduceRequestData.TopicProduceData asked = topics.next();
                topic = copies
                        ? names.image().anyTopic(KafkaIds.topicId(asked.topicId()))
                        : names.topic(asked.name(), asked.topicId());
                topicRefusal = requestRefusal != Errors.NONE
                        ? requestRefusal
                        : refusal(asked, topic, answer.call(), answer.request());
                topicRows = answer.topic(asked);
                left = asked.partitionData().iterator();
            }
            return left.hasNext();
        }

        /** Goes on although the client may have disconnected: a producer with acks=0 does not wait. */
        private void goOnLater(Runnable whenPassedOn) {
            answer.gather().home().slices().nextOfAll(partitions.loops(), () -> {
                boolean more = false;
                try {
                    more = passSlice();
                } catch (RuntimeException e) {
                    answer.call().closeConnection("a Produce request could not be handled: " + e);
                    throw e;
                } finally {
                    if (more) {
                        goOnLater(whenPassedOn);
                    } else {
                        whenPassedOn.run();
                    }
                }
            });
        }
    }

    /** Returns the error for all partitions of the request, or NONE (X12). */
    private static Errors refusal(ProduceRequest request, Rights rights) {
        if (request.acks() == CopyRequest.ACKS) {
            return rights.mayOnCluster(AclOperation.ALTER) ? Errors.NONE : Errors.CLUSTER_AUTHORIZATION_FAILED;
        }
        String id = request.transactionalId();
        boolean allowed =
                id == null || id.isEmpty() || rights.may(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
        return allowed ? Errors.NONE : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }

    /** Returns the error for all partitions of one topic, or NONE. {@code topic} is null if it does not exist. */
    private Errors refusal(
            ProduceRequestData.TopicProduceData asked, TopicState topic, Call call, ProduceRequest request) {
        Rights rights = call.rights();
        Errors unknown = topic == null ? TopicLookup.unknown(asked.topicId()) : Errors.NONE;
        if (request.acks() == CopyRequest.ACKS) {
            return asked.name().isEmpty() ? unknown : Errors.INVALID_REQUIRED_ACKS;
        }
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
        // R5.25: only coordinators write to internal topics
        return topic != null && Topic.isInternal(topic.name()) ? Errors.INVALID_TOPIC_EXCEPTION : unknown;
    }

    /** Q6.6: a broker's certificate has no right on topics, except on those that take dead letters. */
    private boolean isDeadLetter(Call call, TopicState topic) {
        return call.peerBroker() >= 0 && DeadLetters.areTakenBy(topic.name(), image.get());
    }

    private void produce(
            TopicState topic,
            ProduceRequestData.PartitionProduceData data,
            ProduceResponseData.PartitionProduceResponse row,
            ProduceAnswer answer,
            short acks,
            long deadlineMs) {
        PartitionId id = TopicLookup.partition(topic, data.index());
        TopicPartition name = new TopicPartition(topic.name(), data.index());
        ProducedBatch batch;
        try {
            batch = ProducedBatch.of(name, (MemoryRecords) data.records(), answer.call(), answer.outcomeOf(row));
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

    private void copy(
            TopicState topic,
            ProduceRequestData.PartitionProduceData data,
            ProduceResponseData.PartitionProduceResponse row,
            ProduceAnswer answer,
            long deadlineMs) {
        CopiedRow batches = new CopiedRow(data, answer, row);
        Consumer<Errors> refuse = error -> {
            answer.refuse(row, error, null);
            batches.release();
        };
        new PartitionRows(partitions, answer.gather())
                .ask(topic, data.index(), refuse, host -> host.writes().copy(batches, deadlineMs));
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
