package io.tidemark.broker.api.groups;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.coordinator.group.GroupDemand;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.coordinator.state.HostedCoordinator;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.net.Call;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Handles TxnOffsetCommit (T5.1). Passes only the offsets of existing partitions to the coordinator. From version 6 on
 * clients name topics by id.
 */
final class TxnOffsetCommitHandler implements ApiHandler {
    private static final short KNOWS_LOADING_VERSION = 2;

    private final Supplier<ClusterImage> image;
    private final Groups groups;
    private final GroupCalls calls;

    TxnOffsetCommitHandler(Supplier<ClusterImage> image, Groups groups, GroupCalls calls) {
        this.image = image;
        this.groups = groups;
        this.calls = calls;
    }

    @Override
    public void handle(Call call) {
        TxnOffsetCommitRequest request = (TxnOffsetCommitRequest) call.body();
        boolean byId = TxnOffsetCommitResponse.useTopicIds(request.version());
        TxnOffsetCommitResponse.Builder response = TxnOffsetCommitResponse.newBuilder(byId);
        ClusterImage current = image.get();
        List<TxnOffsetCommitRequestTopic> known = new ArrayList<>();
        for (TxnOffsetCommitRequestTopic asked : request.data().topics()) {
            TopicState topic = byId ? current.topic(KafkaIds.topicId(asked.topicId())) : current.topic(asked.name());
            Errors refusal = OffsetTopics.refusal(call.rights(), AclOperation.READ, byId, asked.name(), topic);
            List<TxnOffsetCommitRequestPartition> partitions = new ArrayList<>();
            for (TxnOffsetCommitRequestPartition partition : asked.partitions()) {
                Errors error = OffsetTopics.refusal(refusal, topic, partition.partitionIndex());
                if (error != Errors.NONE) {
                    response.addPartition(asked.topicId(), asked.name(), partition.partitionIndex(), error);
                } else {
                    partitions.add(partition);
                }
            }
            if (!partitions.isEmpty()) {
                known.add(new TxnOffsetCommitRequestTopic()
                        .setTopicId(KafkaIds.uuid(topic.id()))
                        .setName(topic.name())
                        .setPartitions(partitions));
            }
        }
        if (known.isEmpty()) {
            call.respond(response.build());
            return;
        }
        TxnOffsetCommitRequestData narrowed = request.data().duplicate().setTopics(known);
        calls.answer(
                call,
                (coordinator, context) -> refusal(call, narrowed)
                        .map(error -> CompletableFuture.completedFuture(
                                TxnOffsetCommitRequest.getErrorResponse(narrowed, error)))
                        .orElseGet(() ->
                                coordinator.commitTransactionalOffsets(context, narrowed, BufferSupplier.NO_CACHING)),
                committed ->
                        response.merge(forVersion(committed, request.version())).build());
    }

    private Optional<Errors> refusal(Call call, TxnOffsetCommitRequestData request) {
        return request.topics().stream().anyMatch(topic -> groups.isSettling(topic.name())) || isLate(call, request)
                ? Optional.of(Errors.COORDINATOR_LOAD_IN_PROGRESS)
                : groups.room().admit(GroupDemand.of(request)).map(Errors::forException);
    }

    /** T5.6. The epoch of a new client names its transaction. */
    private boolean isLate(Call call, TxnOffsetCommitRequestData request) {
        Producer producer = new Producer(request.producerId(), request.producerEpoch());
        return call.body().version() < HostedCoordinator.NEW_CLIENT_VERSION
                && groups.isLateOffsetCommit(request.groupId(), producer, call.connectionId());
    }

    /** T1.2. */
    private static TxnOffsetCommitResponseData forVersion(TxnOffsetCommitResponseData response, short version) {
        if (version < KNOWS_LOADING_VERSION) {
            response.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(row -> row.errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code())
                    .forEach(row -> row.setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code()));
        }
        return response;
    }
}
