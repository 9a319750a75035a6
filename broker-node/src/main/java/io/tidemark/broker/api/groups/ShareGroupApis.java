package io.tidemark.broker.api.groups;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.Permissions;
import io.tidemark.broker.api.ShareMembers;
import io.tidemark.broker.coordinator.group.GroupDemand;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.coordinator.share.ShareContext;
import io.tidemark.broker.coordinator.share.ShareStates;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers the APIs of share groups that a coordinator serves (Q2.1), and handles those about members. */
public final class ShareGroupApis {
    private static final Logger LOG = LoggerFactory.getLogger(ShareGroupApis.class);
    private static final List<ApiKeys> OF_BROKERS = List.of(
            ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
            ApiKeys.READ_SHARE_GROUP_STATE,
            ApiKeys.WRITE_SHARE_GROUP_STATE,
            ApiKeys.DELETE_SHARE_GROUP_STATE,
            ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY);

    private final GroupCalls calls;
    private final ShareContext shares;
    private final RateLimiter reminders = RateLimiter.create(1.0 / 60);

    private ShareGroupApis(Groups groups, ShareContext shares) {
        this.calls = new GroupCalls(groups);
        this.shares = shares;
    }

    /** @param listener the name of the inter-broker listener */
    public static void register(
            ApiDispatcher.Builder apis, Groups groups, ShareContext shares, ShareStates states, String listener) {
        ShareGroupApis handlers = new ShareGroupApis(groups, shares);
        ShareOffsets offsets = new ShareOffsets(handlers.calls, shares.image());
        apis.register(ApiKeys.SHARE_GROUP_HEARTBEAT, handlers.ifOffered(handlers::heartbeat))
                .register(ApiKeys.SHARE_GROUP_DESCRIBE, handlers.ifOffered(handlers::describe))
                .register(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, handlers.ifOffered(offsets::describe))
                .register(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, handlers.ifOffered(offsets::alter))
                .register(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, handlers.ifOffered(offsets::delete));
        OF_BROKERS.forEach(api -> apis.register(api, call -> handlers.state(call, states, listener)));
    }

    /**
     * Refuses requests with UNSUPPORTED_VERSION while this broker serves no share groups (Q2.8). Clients show a text of
     * their own for that error, so the reason goes to the log.
     */
    private ApiHandler ifOffered(ApiHandler handler) {
        return call -> {
            String reason = shares.settings().refusal();
            if (reason == null) {
                handler.handle(call);
                return;
            }
            if (call.body() instanceof ShareGroupHeartbeatRequest && reminders.tryAcquire()) {
                LOG.warn("refused a share consumer: {}", reason);
            }
            refuse(call, Errors.UNSUPPORTED_VERSION);
        };
    }

    private void state(Call call, ShareStates states, String listener) {
        if (!call.listenerName().equals(listener)) {
            refuse(call, Errors.CLUSTER_AUTHORIZATION_FAILED);
        } else if (shares.settings().refusal() != null) {
            refuse(call, Errors.COORDINATOR_NOT_AVAILABLE);
        } else {
            GroupCalls.respond(call, states.local().serve(call.body()));
        }
    }

    private static void refuse(Call call, Errors error) {
        call.respond(call.body().getErrorResponse(0, error.exception()));
    }

    private void heartbeat(Call call) {
        ShareGroupHeartbeatRequestData request = ((ShareGroupHeartbeatRequest) call.body()).data();
        ShareMembers.problem(request.memberId())
                .ifPresentOrElse(
                        problem -> call.respond(new ShareGroupHeartbeatResponse(new ShareGroupHeartbeatResponseData()
                                .setErrorCode(Errors.INVALID_REQUEST.code())
                                .setErrorMessage(problem))),
                        () -> calls.answer(
                                call,
                                calls.withinLimits(
                                        GroupDemand.of(request, shares.image().get()),
                                        (coordinator, context) -> coordinator.shareGroupHeartbeat(context, request)),
                                answer -> new ShareGroupHeartbeatResponse(
                                        answer.setErrorMessage(GroupCalls.shortened(answer.errorMessage())))));
    }

    private void describe(Call call) {
        ShareGroupDescribeRequestData request = ((ShareGroupDescribeRequest) call.body()).data();
        new NamedGroups(calls)
                .answer(
                        call,
                        AclOperation.DESCRIBE,
                        request.groupIds(),
                        ids -> (coordinator, context) -> coordinator.shareGroupDescribe(context, ids),
                        ShareGroupApis::failed,
                        described -> {
                            described.replaceAll(
                                    group -> shown(group, call.rights(), request.includeAuthorizedOperations()));
                            return new ShareGroupDescribeResponse(
                                    new ShareGroupDescribeResponseData().setGroups(described));
                        });
    }

    private static DescribedGroup shown(DescribedGroup group, Rights rights, boolean withOperations) {
        boolean visible = group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .map(ShareGroupDescribeResponseData.TopicPartitions::topicName)
                .distinct()
                .allMatch(topic -> rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
        if (!visible) {
            return failed(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED).setErrorMessage(NamedGroups.HIDDEN);
        }
        return withOperations && group.errorCode() == Errors.NONE.code()
                ? group.setAuthorizedOperations(Permissions.onGroup(rights, group.groupId()))
                : group.setErrorMessage(GroupCalls.shortened(group.errorMessage()));
    }

    private static DescribedGroup failed(String id, Errors error) {
        return new DescribedGroup().setGroupId(id).setErrorCode(error.code());
    }
}
