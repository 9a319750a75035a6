package io.tidemark.broker.api.groups;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.coordinator.group.GroupDemand;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.common.pattern.ClientPatterns;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.SyncGroupResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Registers the APIs of consumer groups. Most requests are passed to the group coordinator, whose response is returned
 * unchanged. Requests that name topics have handlers of their own.
 */
public final class GroupApis {
    private final GroupCalls calls;
    private final Groups groups;

    private GroupApis(Groups groups) {
        this.groups = groups;
        this.calls = new GroupCalls(groups);
    }

    /**
     * @param image returns the image that this broker has applied
     * @param transactions returns the partition whose leader coordinates a transactional id, once it exists
     * @param shares the same for the key of a share partition
     */
    public static ApiDispatcher.Builder register(
            ApiDispatcher.Builder apis,
            Supplier<ClusterImage> image,
            int brokerId,
            Groups groups,
            Function<String, Optional<PartitionState>> transactions,
            Function<String, Optional<PartitionState>> shares) {
        GroupApis handlers = new GroupApis(groups);
        NamedGroups named = new NamedGroups(handlers.calls);
        return apis.register(
                        ApiKeys.FIND_COORDINATOR,
                        new FindCoordinatorHandler(image, brokerId, groups, transactions, shares))
                .register(ApiKeys.JOIN_GROUP, handlers::join)
                .register(ApiKeys.SYNC_GROUP, handlers::sync)
                .register(ApiKeys.HEARTBEAT, handlers::heartbeat)
                .register(ApiKeys.LEAVE_GROUP, handlers::leave)
                .register(ApiKeys.CONSUMER_GROUP_HEARTBEAT, handlers.ofConsumerProtocol(handlers::consumerHeartbeat))
                .register(ApiKeys.CONSUMER_GROUP_DESCRIBE, handlers.ofConsumerProtocol(named::consumerDescribe))
                .register(ApiKeys.DESCRIBE_GROUPS, named::describe)
                .register(ApiKeys.LIST_GROUPS, handlers::list)
                .register(ApiKeys.DELETE_GROUPS, named::delete)
                .register(ApiKeys.OFFSET_COMMIT, new OffsetCommitHandler(image, handlers.calls))
                .register(ApiKeys.TXN_OFFSET_COMMIT, new TxnOffsetCommitHandler(image, groups, handlers.calls))
                .register(ApiKeys.OFFSET_FETCH, new OffsetFetchHandler(image, handlers.calls))
                .register(ApiKeys.OFFSET_DELETE, new OffsetDeleteHandler(image, handlers.calls));
    }

    /**
     * Refuses each request if the consumer group protocol is disabled. Its APIs are still listed in ApiVersions, as in
     * Kafka.
     */
    private ApiHandler ofConsumerProtocol(ApiHandler handler) {
        return groups.offersConsumerProtocol()
                ? handler
                : call -> call.respond(call.body().getErrorResponse(0, Errors.UNSUPPORTED_VERSION.exception()));
    }

    private void join(Call call) {
        JoinGroupRequest request = (JoinGroupRequest) call.body();
        GroupDemand demand = GroupDemand.of(request.data());
        int sessionMs = request.data().sessionTimeoutMs();
        calls.answer(
                call,
                calls.withinLimits(
                        demand,
                        (coordinator, context) -> coordinator
                                .joinGroup(context, request.data(), BufferSupplier.NO_CACHING)
                                .whenComplete((answer, failure) -> groups.room().joined(demand, answer, sessionMs))),
                data -> new JoinGroupResponse(data, request.version()));
    }

    private void sync(Call call) {
        SyncGroupRequest request = (SyncGroupRequest) call.body();
        if (!request.areMandatoryProtocolTypeAndNamePresent()) {
            call.respond(request.getErrorResponse(0, Errors.INCONSISTENT_GROUP_PROTOCOL.exception()));
            return;
        }
        calls.answer(
                call,
                (coordinator, context) -> coordinator.syncGroup(context, request.data(), BufferSupplier.NO_CACHING),
                data -> new SyncGroupResponse(data.setErrorCode(syncError(data.errorCode()))));
    }

    /** Java's consumer throws from poll if a coordinator that loads says so here. The rebalance is lost, so it joins again. */
    private static short syncError(short error) {
        return error == Errors.COORDINATOR_LOAD_IN_PROGRESS.code() ? Errors.REBALANCE_IN_PROGRESS.code() : error;
    }

    private void heartbeat(Call call) {
        HeartbeatRequest request = (HeartbeatRequest) call.body();
        calls.answer(
                call, (coordinator, context) -> coordinator.heartbeat(context, request.data()), HeartbeatResponse::new);
    }

    private void leave(Call call) {
        LeaveGroupRequest request = (LeaveGroupRequest) call.body();
        calls.answer(
                call,
                (coordinator, context) -> coordinator.leaveGroup(context, request.normalizedData()),
                data -> new LeaveGroupResponse(data, request.version()));
    }

    private void consumerHeartbeat(Call call) {
        ConsumerGroupHeartbeatRequest request = (ConsumerGroupHeartbeatRequest) call.body();
        String expression = request.data().subscribedTopicRegex();
        if (expression != null && !ClientPatterns.isSafe(expression)) {
            call.respond(new ConsumerGroupHeartbeatResponse(new ConsumerGroupHeartbeatResponseData()
                    .setErrorCode(Errors.INVALID_REGULAR_EXPRESSION.code())
                    .setErrorMessage("The regular expression is too costly: shorten it, use * or + instead of"
                            + " counted repetitions, and use (?i) only with ASCII.")));
            return;
        }
        calls.answer(
                call,
                calls.withinLimits(
                        GroupDemand.of(request.data()),
                        (coordinator, context) -> coordinator.consumerGroupHeartbeat(context, request.data())),
                data -> new ConsumerGroupHeartbeatResponse(
                        data.setErrorCode(calls.heartbeatError(request.data().memberEpoch(), data.errorCode()))));
    }

    /** Returns an empty list if no group was ever used in the cluster. An error would make clients retry. */
    private void list(Call call) {
        ListGroupsRequest request = (ListGroupsRequest) call.body();
        if (groups.neverUsed()) {
            call.respond(new ListGroupsResponse(new ListGroupsResponseData()));
            return;
        }
        calls.answer(
                call,
                (coordinator, context) -> coordinator.listGroups(context, request.data()),
                listed -> new ListGroupsResponse(visible(listed, call.rights())));
    }

    private static ListGroupsResponseData visible(ListGroupsResponseData listed, Rights rights) {
        if (rights.hasOnCluster(AclOperation.DESCRIBE)) {
            return listed;
        }
        return listed.setGroups(listed.groups().stream()
                .filter(group -> rights.has(AclOperation.DESCRIBE, ResourceType.GROUP, group.groupId()))
                .toList());
    }
}
