package io.tidemark.broker.api.groups;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.ClusterView;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.PartitionState;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles FindCoordinator. The coordinator of a group is the leader of the group's partition of
 * {@code __consumer_offsets}, and that of a transactional id the leader of its partition of {@code __transaction_state}.
 * That of a share partition leads a partition of {@code __share_group_state} (Q2.6). Each topic is created at the first
 * request that needs it.
 */
final class FindCoordinatorHandler implements ApiHandler {
    private static final short FIRST_WITH_MANY_KEYS = 4;
    private static final short FIRST_WITH_SHARES = 6;

    private final Supplier<ClusterImage> image;
    private final int brokerId;
    private final Groups groups;
    private final Function<String, Optional<PartitionState>> transactions;
    private final Function<String, Optional<PartitionState>> shares;

    FindCoordinatorHandler(
            Supplier<ClusterImage> image,
            int brokerId,
            Groups groups,
            Function<String, Optional<PartitionState>> transactions,
            Function<String, Optional<PartitionState>> shares) {
        this.shares = shares;
        this.image = image;
        this.brokerId = brokerId;
        this.groups = groups;
        this.transactions = transactions;
    }

    @Override
    public void handle(Call call) {
        FindCoordinatorRequestData request = ((FindCoordinatorRequest) call.body()).data();
        ClusterView view = new ClusterView(image.get(), call.listenerName(), brokerId);
        FindCoordinatorResponseData response = new FindCoordinatorResponseData();
        if (call.body().version() < FIRST_WITH_MANY_KEYS) {
            Coordinator found = find(request.keyType(), request.key(), view, call);
            response.setErrorCode(found.errorCode())
                    .setErrorMessage(found.errorMessage())
                    .setNodeId(found.nodeId())
                    .setHost(found.host())
                    .setPort(found.port());
        } else {
            for (String key : request.coordinatorKeys()) {
                response.coordinators().add(find(request.keyType(), key, view, call));
            }
        }
        call.respond(new FindCoordinatorResponse(response));
    }

    private Coordinator find(byte type, String key, ClusterView view, Call call) {
        Errors refusal = refusal(type, key, call.rights());
        if (refusal != Errors.NONE) {
            return none(key, refusal);
        }
        Optional<PartitionState> partition;
        try {
            partition = partitionOf(type, key, call.body().version());
        } catch (IllegalArgumentException e) {
            return none(key, Errors.INVALID_REQUEST);
        }
        int leader = partition.map(view::leader).orElse(ClusterView.NO_BROKER);
        if (leader == ClusterView.NO_BROKER) {
            return none(key, Errors.COORDINATOR_NOT_AVAILABLE);
        }
        Endpoint endpoint = view.endpoint(view.image().broker(leader));
        return new Coordinator()
                .setKey(key)
                .setErrorCode(Errors.NONE.code())
                .setErrorMessage(Errors.NONE.message())
                .setNodeId(leader)
                .setHost(endpoint.host())
                .setPort(endpoint.port());
    }

    /** Throws IllegalArgumentException for an unknown type or a malformed key. */
    private Optional<PartitionState> partitionOf(byte type, String key, short version) {
        if (type == CoordinatorType.GROUP.id()) {
            return groups.partitionOf(key);
        } else if (type == CoordinatorType.TRANSACTION.id()) {
            return transactions.apply(key);
        } else if (type == CoordinatorType.SHARE.id() && version >= FIRST_WITH_SHARES) {
            return shares.apply(key);
        }
        throw new IllegalArgumentException("unknown type of key: " + type);
    }

    private static Errors refusal(byte type, String key, Rights rights) {
        if (type == CoordinatorType.GROUP.id() && !rights.may(AclOperation.DESCRIBE, ResourceType.GROUP, key)) {
            return Errors.GROUP_AUTHORIZATION_FAILED;
        }
        if (type == CoordinatorType.TRANSACTION.id()
                && !rights.may(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, key)) {
            return Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        }
        return type == CoordinatorType.SHARE.id() && !rights.mayOnCluster(AclOperation.CLUSTER_ACTION)
                ? Errors.CLUSTER_AUTHORIZATION_FAILED
                : Errors.NONE;
    }

    private static Coordinator none(String key, Errors error) {
        return new Coordinator()
                .setKey(key)
                .setErrorCode(error.code())
                .setErrorMessage(error.message())
                .setNodeId(Node.noNode().id())
                .setHost(Node.noNode().host())
                .setPort(Node.noNode().port());
    }
}
