package io.tidemark.broker.api.groups;

import io.tidemark.broker.coordinator.group.Groups;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Deletes some groups, together with the progress that is kept for them in deleted and restored topics: the states of
 * share groups (Q2.9), and the saved offsets of other groups (R7.86).
 */
record GroupDeletion(Groups groups, List<String> ids) implements GroupCalls.Question<List<DeletableGroupResult>> {
    static DeletableGroupResult row(String id, Errors error) {
        return new DeletableGroupResult().setGroupId(id).setErrorCode(error.code());
    }

    /** The states go first, so that a client finds the group again if it has to retry. */
    @Override
    public CompletableFuture<List<DeletableGroupResult>> ask(
            GroupCoordinator coordinator, AuthorizableRequestContext context) {
        CompletableFuture<Map<String, Errors>> failures =
                groups.keptShareStates().mayExist()
                        ? coordinator.shareGroupDescribe(context, ids).thenCompose(this::deleteShareStates)
                        : CompletableFuture.completedFuture(Map.of());
        return failures.thenCompose(failed -> coordinator
                        .deleteGroups(
                                context,
                                ids.stream()
                                        .filter(id -> !failed.containsKey(id))
                                        .toList(),
                                BufferSupplier.NO_CACHING)
                        .thenApply(results -> {
                            List<DeletableGroupResult> rows = new ArrayList<>();
                            // An element can be in one of Kafka's collections only.
                            results.forEach(result -> rows.add(result.duplicate()));
                            failed.forEach((id, error) -> rows.add(row(id, error)));
                            return rows;
                        }))
                .thenCompose(this::forgetSaved);
    }

    /** Takes one group at a time. Returns the errors of the groups that must stay for now. */
    private CompletableFuture<Map<String, Errors>> deleteShareStates(List<DescribedGroup> described) {
        Map<String, Errors> failed = new LinkedHashMap<>();
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (DescribedGroup group : described) {
            done = done.thenCompose(before -> deleteShareStates(group)).exceptionally(failure -> {
                failed.put(group.groupId(), Errors.forException(GroupCalls.cause(failure)));
                return null;
            });
        }
        return done.thenApply(all -> failed);
    }

    private CompletableFuture<Boolean> deleteShareStates(DescribedGroup group) {
        Errors error = Errors.forCode(group.errorCode());
        if (error.exception() instanceof RetriableException unknownKind) {
            return CompletableFuture.failedFuture(unknownKind);
        }
        return error == Errors.NONE && group.members().isEmpty()
                ? groups.keptShareStates().delete(group.groupId(), all -> true)
                : CompletableFuture.completedFuture(false);
    }

    /** A group of which only saved offsets are left counts as deleted too. */
    private CompletableFuture<List<DeletableGroupResult>> forgetSaved(List<DeletableGroupResult> results) {
        return CompletableFuture.allOf(results.stream()
                        .filter(row -> row.errorCode() == Errors.NONE.code()
                                || row.errorCode() == Errors.GROUP_ID_NOT_FOUND.code())
                        .map(row -> groups.savedOffsets()
                                .forget(row.groupId(), all -> true)
                                .thenAccept(any -> row.setErrorCode(any ? Errors.NONE.code() : row.errorCode())))
                        .toArray(CompletableFuture[]::new))
                .thenApply(done -> results);
    }
}
