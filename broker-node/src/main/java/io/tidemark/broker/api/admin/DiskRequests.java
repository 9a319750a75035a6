package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.RowLimit;
import io.tidemark.broker.disks.DiskOrders;
import io.tidemark.broker.disks.DiskRefusal;
import io.tidemark.broker.net.Call;
import io.tidemark.config.DiskConfig;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterReplicaLogDirsRequest;
import org.apache.kafka.common.requests.AlterReplicaLogDirsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;

/**
 * Handles AlterReplicaLogDirs, and an operator's disk commands (orders): online, format, forget, drain and empty. These
 * arrive as IncrementalAlterConfigs with a key of {@link OwnResource}. {@link DiskOrders} carries them out.
 */
public record DiskRequests(int brokerId, DiskConfig config, Supplier<ClusterImage> image, DiskOrders orders) {
    /** Shorter than the clients' usual timeout of a request. The order goes on. */
    private static final long PATIENCE_MS = 20_000;

    private static final int LONGEST_PATH = 4_096;
    private static final Set<String> VERBS = Set.of(
            OwnResource.DISK_ONLINE,
            OwnResource.DISK_FORMAT,
            OwnResource.DISK_FORGET,
            OwnResource.DISK_DRAIN,
            OwnResource.DISK_EMPTY);

    void moveReplicas(Call call) {
        AlterReplicaLogDirsRequest request = (AlterReplicaLogDirsRequest) call.body();
        long named = request.data().dirs().stream()
                .flatMap(directory -> directory.topics().stream())
                .mapToLong(topic -> topic.partitions().size())
                .sum();
        if (RowLimit.tooMany(named, image.get())
                || request.data().dirs().stream()
                        .anyMatch(directory -> directory.path().length() > LONGEST_PATH)) {
            call.respond(request.getErrorResponse(0, Errors.INVALID_REQUEST.exception()));
            return;
        }
        Map<String, AlterReplicaLogDirTopicResult> topics = new LinkedHashMap<>();
        List<CompletableFuture<?>> rows = new ArrayList<>();
        request.partitionDirs().forEach((partition, path) -> {
            AlterReplicaLogDirPartitionResult row =
                    new AlterReplicaLogDirPartitionResult().setPartitionIndex(partition.partition());
            topics.computeIfAbsent(partition.topic(), name -> new AlterReplicaLogDirTopicResult().setTopicName(name))
                    .partitions()
                    .add(row);
            TopicState topic = image.get().topic(partition.topic());
            boolean known = topic != null && partition.partition() >= 0;
            rows.add(outcome(orders.move(
                            known
                                    ? new PartitionId(topic.id(), partition.partition())
                                    : new PartitionId(TopicId.ZERO, 0),
                            path))
                    .thenAccept(error -> row.setErrorCode(error.error().code())));
        });
        CompletableFuture.allOf(rows.toArray(CompletableFuture[]::new))
                .thenRun(() -> call.respond(new AlterReplicaLogDirsResponse(
                        new AlterReplicaLogDirsResponseData().setResults(List.copyOf(topics.values())))));
    }

    /** Answers a request that has nothing but one order, and passes all others on. */
    public ApiHandler altering(ApiHandler others) {
        return call -> {
            IncrementalAlterConfigsRequestData request = ((IncrementalAlterConfigsRequest) call.body()).data();
            for (AlterConfigsResource asked : request.resources()) {
                for (AlterableConfig edit : asked.configs()) {
                    if (asked.resourceType() != Type.BROKER.id()) {
                        break;
                    } else if (VERBS.contains(edit.name())) {
                        order(call, request, asked, edit).thenAccept(error -> answerAll(call, request, error));
                        return;
                    }
                }
            }
            others.handle(call);
        };
    }

    private boolean isMe(AlterConfigsResource asked) {
        return asked.resourceName().equals(Integer.toString(brokerId));
    }

    private CompletableFuture<ApiError> order(
            Call call, IncrementalAlterConfigsRequestData request, AlterConfigsResource asked, AlterableConfig edit) {
        if (!call.rights().mayOnCluster(AclOperation.ALTER)) {
            return CompletableFuture.completedFuture(
                    new ApiError(Errors.CLUSTER_AUTHORIZATION_FAILED, "this needs ALTER on the cluster"));
        } else if (request.resources().size() > 1
                || asked.configs().size() > 1
                || request.validateOnly()
                || !isMe(asked)
                || edit.value() == null
                || edit.value().length() > LONGEST_PATH
                || edit.configOperation() != OpType.SET.id()) {
            return CompletableFuture.completedFuture(new ApiError(
                    Errors.INVALID_REQUEST, edit.name() + " goes alone to its broker, with a path and no trial run"));
        }
        return outcome(
                switch (edit.name()) {
                    case OwnResource.DISK_FORGET -> orders.forget(edit.value());
                    case OwnResource.DISK_EMPTY -> orders.requireEmpty(edit.value());
                    case OwnResource.DISK_DRAIN -> orders.drain(edit.value());
                    default -> orders.online(edit.value(), edit.name().equals(OwnResource.DISK_FORMAT));
                });
    }

    private static void answerAll(Call call, IncrementalAlterConfigsRequestData request, ApiError error) {
        call.respond(new IncrementalAlterConfigsResponse(new IncrementalAlterConfigsResponseData()
                .setResponses(request.resources().stream()
                        .map(asked -> new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                                .setResourceType(asked.resourceType())
                                .setResourceName(asked.resourceName())
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message()))
                        .toList())));
    }

    private static CompletableFuture<ApiError> outcome(CompletableFuture<Void> order) {
        return order.handle((nothing, failure) -> failure == null
                        ? ApiError.NONE
                        : failure.getCause() instanceof DiskRefusal refusal
                                ? new ApiError(refusal.error(), refusal.getMessage())
                                : ApiError.fromThrowable(failure))
                .completeOnTimeout(
                        new ApiError(Errors.REQUEST_TIMED_OUT, "the broker is still at it"),
                        PATIENCE_MS,
                        TimeUnit.MILLISECONDS);
    }
}
