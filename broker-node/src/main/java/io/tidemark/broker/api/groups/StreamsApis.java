package io.tidemark.broker.api.groups;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.api.Permissions;
import io.tidemark.broker.coordinator.group.GroupDemand;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Status;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.coordinator.group.streams.StreamsGroupHeartbeatResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the two APIs of streams groups (Q1.1). Kafka's coordinator keeps the topologies and assigns the tasks. */
public final class StreamsApis {
    private static final Logger LOG = LoggerFactory.getLogger(StreamsApis.class);
    private static final byte MISSING_TOPICS = StreamsGroupHeartbeatResponse.Status.MISSING_INTERNAL_TOPICS.code();

    /** Creates repartition topics and changelogs for the client of a request. */
    public interface InternalTopics {
        /** Does not block. Returns the reasons why topics were not created, by name; each stays for {@code retryMs}. */
        Map<String, String> create(Call call, Collection<CreatableTopic> topics, long retryMs);
    }

    private final Groups groups;
    private final GroupCalls calls;
    private final InternalTopics topics;
    private final RateLimiter reminders = RateLimiter.create(1.0 / 60);

    private StreamsApis(Groups groups, InternalTopics topics) {
        this.groups = groups;
        this.calls = new GroupCalls(groups);
        this.topics = topics;
    }

    public static ApiDispatcher.Builder register(ApiDispatcher.Builder apis, Groups groups, InternalTopics topics) {
        StreamsApis handlers = new StreamsApis(groups, topics);
        return apis.register(ApiKeys.STREAMS_GROUP_HEARTBEAT, handlers::heartbeat)
                .register(ApiKeys.STREAMS_GROUP_DESCRIBE, handlers::describe);
    }

    private void heartbeat(Call call) {
        StreamsGroupHeartbeatRequestData request = ((StreamsGroupHeartbeatRequest) call.body()).data();
        if (isRefused(call)) {
            return;
        }
        ApiError refusal = Topologies.refusal(request.topology(), call.rights());
        if (refusal.isFailure()) {
            call.respond(new StreamsGroupHeartbeatResponse(new StreamsGroupHeartbeatResponseData()
                    .setErrorCode(refusal.error().code())
                    .setErrorMessage(refusal.message())));
            return;
        }
        calls.answer(
                call,
                calls.withinLimits(
                        GroupDemand.of(request),
                        (coordinator, context) -> coordinator.streamsGroupHeartbeat(context, request)),
                result -> new StreamsGroupHeartbeatResponse(withTopics(call, result)
                        .setErrorCode(calls.heartbeatError(
                                request.memberEpoch(), result.data().errorCode()))));
    }

    /** Responds if this broker serves no streams groups (Q1.5). Clients show a text of their own for that error. */
    private boolean isRefused(Call call) {
        Optional<String> reason = groups.streamsRefusal();
        if (reason.isEmpty()) {
            return false;
        }
        if (call.body() instanceof StreamsGroupHeartbeatRequest && reminders.tryAcquire()) {
            LOG.warn("refused an application with group.protocol=streams: {}", reason.get());
        }
        call.respond(call.body().getErrorResponse(0, Errors.UNSUPPORTED_VERSION.exception()));
        return true;
    }

    /** Starts to create the missing topics, and tells the client what has kept them from being created (Q1.3, Q1.4). */
    private StreamsGroupHeartbeatResponseData withTopics(Call call, StreamsGroupHeartbeatResult result) {
        StreamsGroupHeartbeatResponseData response = result.data();
        if (result.creatableTopics().isEmpty()) {
            return response;
        }
        List<String> reasons = new ArrayList<>();
        topics.create(call, result.creatableTopics().values(), 2L * response.heartbeatIntervalMs())
                .forEach((name, reason) -> reasons.add(name + " (" + reason + ")"));
        for (Status status : Objects.requireNonNullElse(response.status(), List.<Status>of())) {
            if (status.statusCode() == MISSING_TOPICS && !reasons.isEmpty()) {
                status.setStatusDetail(status.statusDetail() + "; not created: " + Topologies.some(reasons));
            }
        }
        return response;
    }

    private void describe(Call call) {
        StreamsGroupDescribeRequestData request = ((StreamsGroupDescribeRequest) call.body()).data();
        if (isRefused(call)) {
            return;
        }
        new NamedGroups(calls)
                .answer(
                        call,
                        AclOperation.DESCRIBE,
                        request.groupIds(),
                        ids -> (coordinator, context) ->
                                coordinator.streamsGroupDescribe(context, ids, request.includeTopologyDescription()),
                        StreamsApis::failed,
                        described -> {
                            described.replaceAll(
                                    group -> shown(group, call.rights(), request.includeAuthorizedOperations()));
                            return new StreamsGroupDescribeResponse(
                                    new StreamsGroupDescribeResponseData().setGroups(described));
                        });
    }

    private static DescribedGroup shown(DescribedGroup group, Rights rights, boolean withOperations) {
        if (!Topologies.isVisible(group.topology(), rights)) {
            return failed(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED).setErrorMessage(Topologies.HIDDEN);
        }
        return withOperations && group.errorCode() == Errors.NONE.code()
                ? group.setAuthorizedOperations(Permissions.onGroup(rights, group.groupId()))
                : group.setErrorMessage(GroupCalls.shortened(group.errorMessage()));
    }

    private static DescribedGroup failed(String id, Errors error) {
        return new DescribedGroup().setGroupId(id).setErrorCode(error.code());
    }
}
