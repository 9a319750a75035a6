package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.server.share.SharePartitionKey;

/**
 * Routes each request about the stored state of a share partition to the coordinator that has it: directly to the local
 * one, and to the others over the network (Q3.4).
 */
public final class ShareStates {
    private final ShareContext context;
    private final LocalCoordinator local;

    public ShareStates(ShareContext context, LocalCoordinator local) {
        this.context = context;
        this.local = local;
    }

    /**
     * The partition that stores a key of FindCoordinator (Q2.6). Throws IllegalArgumentException for a malformed key.
     */
    public Optional<PartitionState> partitionOf(String key) {
        int hash = SharePartitionKey.getInstance(key).asCoordinatorKey().hashCode();
        return context.settings().refusal() == null ? local.partitionOf(hash) : Optional.empty();
    }

    /** False if no share group was ever used in the cluster. */
    static boolean existIn(ClusterImage image) {
        return image.topic(Topic.SHARE_GROUP_STATE_TOPIC_NAME) != null;
    }

    /** Returns the broker that has the state, or {@link PartitionState#NO_LEADER}. */
    int coordinatorOf(StateKey key) {
        return local.partitionOf(key.hash()).map(PartitionState::leader).orElse(PartitionState.NO_LEADER);
    }

    /** Names the partition that stores the state, for a message. */
    String placeOf(StateKey key) {
        return Topic.SHARE_GROUP_STATE_TOPIC_NAME
                + local.partitionOf(key.hash())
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
        PartitionState partition = local.partitionOf(key.hash()).orElse(null);
        if (partition == null || !partition.hasLeader()) {
            loop.post(() -> then.accept(new PeerOutcome(Errors.COORDINATOR_NOT_AVAILABLE, null)));
        } else if (partition.leader() == context.brokerId()) {
            local.serve(request).thenAccept(response -> loop.post(() -> then.accept(PeerOutcome.of(response))));
        } else {
            context.peers().send(loop, lane, partition.leader(), request, then);
        }
    }

    public LocalCoordinator local() {
        return local;
    }
}
