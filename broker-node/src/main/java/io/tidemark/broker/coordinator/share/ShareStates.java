package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.controllers.InternalTopic;
import io.tidemark.broker.coordinator.group.ShareSettings;
import io.tidemark.broker.coordinator.state.HostedCoordinator;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.internals.Topic;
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
import org.apache.kafka.server.share.SharePartitionKey;

/**
 * Runs this broker's share coordinator, and routes each request about the stored state of a share partition to the
 * coordinator that has it: directly to the local one, and to the others over the network (Q3.4).
 */
public final class ShareStates {
    private final ShareContext context;
    private final HostedCoordinator<ShareCoordinator> hosted;

    public ShareStates(ShareContext context) {
        ShareSettings settings = context.settings();
        int id = context.brokerId();
        this.context = context;
        this.hosted = new HostedCoordinator<>(
                id,
                new ShareKind(id, settings.coordinator()),
                new InternalTopic(context.quorum(), id, settings.stateTopic(), ShareSettings.REPLICAS, "share groups"),
                context.topicDefaults(),
                context.image(),
                context.partitions());
    }

    public HostedCoordinator<ShareCoordinator> hosted() {
        return hosted;
    }

    /**
     * The partition that stores a key of FindCoordinator (Q2.6). Throws IllegalArgumentException for a malformed key.
     */
    public Optional<PartitionState> partitionOf(String key) {
        int hash = SharePartitionKey.getInstance(key).asCoordinatorKey().hashCode();
        return context.refusal() == null ? hosted.partitionOf(hash) : Optional.empty();
    }

    /** False if no share group was ever used in the cluster. */
    static boolean existIn(ClusterImage image) {
        return image.topic(Topic.SHARE_GROUP_STATE_TOPIC_NAME) != null;
    }

    /** Returns the broker that has the state, or {@link PartitionState#NO_LEADER}. */
    int coordinatorOf(StateKey key) {
        return hosted.partitionOf(key.hash()).map(PartitionState::leader).orElse(PartitionState.NO_LEADER);
    }

    /** Names the partition that stores the state, for a message. */
    String placeOf(StateKey key) {
        return Topic.SHARE_GROUP_STATE_TOPIC_NAME
                + hosted.partitionOf(key.hash())
                        .map(found -> "-" + found.id().partition())
                        .orElse("");
    }

    /** Sends the request once. Called on the loop only; {@code then} runs there later. */
    void ask(
            PartitionLoop loop,
            SharePeers.Lane lane,
            StateKey key,
            AbstractRequest request,
            Consumer<PeerOutcome> then) {
        PartitionState partition = hosted.partitionOf(key.hash()).orElse(null);
        if (partition == null || !partition.hasLeader()) {
            loop.post(() -> then.accept(new PeerOutcome(Errors.COORDINATOR_NOT_AVAILABLE, null)));
        } else if (partition.leader() == context.brokerId()) {
            serve(request).thenAccept(response -> loop.post(() -> then.accept(PeerOutcome.of(response))));
        } else {
            context.peers().send(loop, lane, partition.leader(), request, then);
        }
    }

    /** Passes one of the five requests about states to this broker's coordinator. The result never fails. */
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
