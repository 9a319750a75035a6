package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.controllers.InternalTopic;
import io.tidemark.broker.coordinator.group.ShareSettings;
import io.tidemark.broker.coordinator.state.HostedCoordinator;
import io.tidemark.model.metadata.PartitionState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DeleteShareGroupStateResponse;
import org.apache.kafka.common.requests.InitializeShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.apache.kafka.coordinator.share.ShareCoordinator;

/** Runs Kafka's share coordinator on this broker, over the partitions of {@code __share_group_state} that it leads. */
public final class KafkasCoordinator implements LocalCoordinator {
    private final HostedCoordinator<ShareCoordinator> hosted;

    public KafkasCoordinator(ShareContext context) {
        ShareSettings settings = context.settings();
        int id = context.brokerId();
        this.hosted = new HostedCoordinator<>(
                id,
                new ShareKind(id, settings.coordinator()),
                new InternalTopic(context.quorum(), id, settings::stateTopic, "share groups"),
                context.topicDefaults(),
                context.image(),
                context.partitions());
    }

    public HostedCoordinator<ShareCoordinator> hosted() {
        return hosted;
    }

    @Override
    public Optional<PartitionState> partitionOf(int keyHash) {
        return hosted.partitionOf(keyHash);
    }

    @Override
    public CompletableFuture<AbstractResponse> serve(AbstractRequest request) {
        return CompletableFuture.completedFuture(hosted.coordinator())
                .thenCompose(running -> pass(running.orElseThrow(Errors.NOT_COORDINATOR::exception), request.data()))
                .exceptionally(failure -> request.getErrorResponse(0, Errors.maybeUnwrapException(failure)));
    }

    /** The coordinator makes no use of a request's context. */
    private static CompletableFuture<AbstractResponse> pass(ShareCoordinator coordinator, ApiMessage request) {
        if (request instanceof WriteShareGroupStateRequestData write) {
            return coordinator.writeState(null, write).thenApply(WriteShareGroupStateResponse::new);
        } else if (request instanceof ReadShareGroupStateRequestData read) {
            return coordinator.readState(null, read).thenApply(ReadShareGroupStateResponse::new);
        } else if (request instanceof ReadShareGroupStateSummaryRequestData summary) {
            return coordinator.readStateSummary(null, summary).thenApply(ReadShareGroupStateSummaryResponse::new);
        } else if (request instanceof InitializeShareGroupStateRequestData initialize) {
            return coordinator.initializeState(null, initialize).thenApply(InitializeShareGroupStateResponse::new);
        }
        return coordinator
                .deleteState(null, (DeleteShareGroupStateRequestData) request)
                .thenApply(DeleteShareGroupStateResponse::new);
    }
}
