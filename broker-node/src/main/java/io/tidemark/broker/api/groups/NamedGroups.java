package io.tidemark.broker.api.groups;

import io.tidemark.broker.api.Permissions;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles the requests that name several groups: DescribeGroups, ConsumerGroupDescribe and DeleteGroups. The
 * coordinator receives only the groups for which the client has the right (U3.5).
 */
final class NamedGroups {
    static final String HIDDEN = "the client needs DESCRIBE on all topics that the members of the group have";

    private final GroupCalls calls;

    NamedGroups(GroupCalls calls) {
        this.calls = calls;
    }

    void describe(Call call) {
        DescribeGroupsRequest request = (DescribeGroupsRequest) call.body();
        answer(
                call,
                AclOperation.DESCRIBE,
                request.data().groups(),
                ids -> (coordinator, context) -> coordinator.describeGroups(context, ids),
                DescribeGroupsResponse::groupError,
                described -> {
                    for (DescribeGroupsResponseData.DescribedGroup group : described) {
                        group.setErrorMessage(GroupCalls.shortened(group.errorMessage()));
                        if (request.data().includeAuthorizedOperations() && group.errorCode() == Errors.NONE.code()) {
                            group.setAuthorizedOperations(Permissions.onGroup(call.rights(), group.groupId()));
                        }
                    }
                    return new DescribeGroupsResponse(new DescribeGroupsResponseData().setGroups(described));
                });
    }

    void consumerDescribe(Call call) {
        ConsumerGroupDescribeRequest request = (ConsumerGroupDescribeRequest) call.body();
        answer(
                call,
                AclOperation.DESCRIBE,
                request.data().groupIds(),
                ids -> (coordinator, context) -> coordinator.consumerGroupDescribe(context, ids),
                NamedGroups::consumerGroupError,
                described -> {
                    described.replaceAll(group -> visible(group, call.rights()));
                    for (ConsumerGroupDescribeResponseData.DescribedGroup group : described) {
                        group.setErrorMessage(GroupCalls.shortened(group.errorMessage()));
                        if (request.data().includeAuthorizedOperations() && group.errorCode() == Errors.NONE.code()) {
                            group.setAuthorizedOperations(Permissions.onGroup(call.rights(), group.groupId()));
                        }
                    }
                    return new ConsumerGroupDescribeResponse(
                            new ConsumerGroupDescribeResponseData().setGroups(described));
                });
    }

    /** Replaces a group with an error if a member has a topic that the client may not describe. */
    private static ConsumerGroupDescribeResponseData.DescribedGroup visible(
            ConsumerGroupDescribeResponseData.DescribedGroup group, Rights rights) {
        boolean visible = !rights.limited()
                || group.members().stream()
                        .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                        .flatMap(assignment -> assignment.topicPartitions().stream())
                        .map(ConsumerGroupDescribeResponseData.TopicPartitions::topicName)
                        .distinct()
                        .allMatch(topic -> rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
        return visible
                ? group
                : consumerGroupError(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED)
                        .setErrorMessage(HIDDEN);
    }

    private static ConsumerGroupDescribeResponseData.DescribedGroup consumerGroupError(String id, Errors error) {
        return new ConsumerGroupDescribeResponseData.DescribedGroup()
                .setGroupId(id)
                .setErrorCode(error.code());
    }

    void delete(Call call) {
        DeleteGroupsRequest request = (DeleteGroupsRequest) call.body();
        answer(
                call,
                AclOperation.DELETE,
                request.data().groupsNames(),
                ids -> new GroupDeletion(calls.groups(), ids),
                GroupDeletion::row,
                results -> new DeleteGroupsResponse(
                        new DeleteGroupsResponseData().setResults(new DeletableGroupResultCollection(results))));
    }

    /**
     * Responds with one row for each group, however often it is named.
     *
     * @param question returns the request to the coordinator about the allowed groups
     * @param error returns the row of a group that has an error
     */
    <R> void answer(
            Call call,
            AclOperation operation,
            List<String> ids,
            Function<List<String>, GroupCalls.Question<List<R>>> question,
            BiFunction<String, Errors, R> error,
            Function<List<R>, AbstractResponse> response) {
        List<String> allowed = new ArrayList<>();
        List<R> rows = new ArrayList<>();
        for (String id : new LinkedHashSet<>(ids)) {
            if (call.rights().may(operation, ResourceType.GROUP, id)) {
                allowed.add(id);
            } else {
                rows.add(error.apply(id, Errors.GROUP_AUTHORIZATION_FAILED));
            }
        }
        CompletableFuture<List<R>> results = allowed.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : calls.ask(call, question.apply(allowed)).exceptionally(failure -> {
                    Errors cause = Errors.forException(GroupCalls.cause(failure));
                    return allowed.stream().map(id -> error.apply(id, cause)).toList();
                });
        GroupCalls.respond(call, results.thenApply(found -> {
            rows.addAll(found);
            return response.apply(rows);
        }));
    }
}
