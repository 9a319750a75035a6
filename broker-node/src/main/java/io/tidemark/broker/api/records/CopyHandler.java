package io.tidemark.broker.api.records;

import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.CopyRequest;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceRequest;

/**
 * Handles the rows of a {@link CopyRequest}, by which a restore sends unchanged batches (M9). It needs ALTER on the
 * cluster, and no right on topics.
 */
final class CopyHandler implements RowHandler {
    private final Partitions partitions;

    CopyHandler(Partitions partitions) {
        this.partitions = partitions;
    }

    @Override
    public Errors refusal(ProduceRequest request, Rights rights) {
        return rights.mayOnCluster(AclOperation.ALTER) ? Errors.NONE : Errors.CLUSTER_AUTHORIZATION_FAILED;
    }

    /** Also finds a topic that clients cannot see yet. */
    @Override
    public TopicState topic(ProduceRequestData.TopicProduceData asked, TopicLookup names) {
        return names.image().anyTopic(KafkaIds.topicId(asked.topicId()));
    }

    /** A copy names its topics by id. A request with names comes from a producer whose acks are invalid. */
    @Override
    public Errors refusal(
            ProduceRequestData.TopicProduceData asked, TopicState topic, Call call, ProduceRequest request) {
        if (!asked.name().isEmpty()) {
            return Errors.INVALID_REQUIRED_ACKS;
        }
        return topic == null ? TopicLookup.unknown(asked.topicId()) : Errors.NONE;
    }

    @Override
    public void pass(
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
}
