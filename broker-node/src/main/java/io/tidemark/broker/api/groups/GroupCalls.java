package io.tidemark.broker.api.groups;

import com.google.common.base.Ascii;
import io.tidemark.broker.api.CallContext;
import io.tidemark.broker.coordinator.group.GroupDemand;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.net.Call;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes requests to this broker's group coordinator, and turns its results or failures into responses. */
final class GroupCalls {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCalls.class);

    private static final int LONGEST_MESSAGE = 2_000;

    private final Groups groups;

    GroupCalls(Groups groups) {
        this.groups = groups;
    }

    /** Passes one request to the coordinator. */
    interface Question<T> {
        CompletableFuture<T> ask(GroupCoordinator coordinator, AuthorizableRequestContext context);
    }

    Groups groups() {
        return groups;
    }

    /**
     * Makes the client retry until the coordinator has applied a deletion or a restore of these topics. Until then it
     * saves their offsets or gives them back, and takes the name for another topic or for none.
     */
    <T> Question<T> onceSettled(List<String> topics, Question<T> question) {
        return topics.stream().anyMatch(groups::isSettling)
                ? (coordinator, context) ->
                        CompletableFuture.failedFuture(Errors.COORDINATOR_LOAD_IN_PROGRESS.exception())
                : question;
    }

    /** Fails with the error for the client if the request would take the broker past a limit of groups (B42). */
    <T> Question<T> withinLimits(GroupDemand demand, Question<T> question) {
        return (coordinator, context) -> groups.room()
                .admit(demand)
                .map(CompletableFuture::<T>failedFuture)
                .orElseGet(() -> question.ask(coordinator, context));
    }

    /**
     * Returns the error for a member's heartbeat. A member that comes over from the source of a mirror finds a group that
     * has only offsets, or none yet. The coordinator's GROUP_ID_NOT_FOUND would end the client; after UNKNOWN_MEMBER_ID it
     * joins, and then learns if the id belongs to another type of group (M34).
     */
    short heartbeatError(int memberEpoch, short error) {
        return memberEpoch > 0 && error == Errors.GROUP_ID_NOT_FOUND.code() && groups.mayHaveMovedIn()
                ? Errors.UNKNOWN_MEMBER_ID.code()
                : error;
    }

    /** Responds with the result of {@code respond}, on a thread of the coordinator. */
    <T> void answer(Call call, Question<T> question, Function<T, AbstractResponse> respond) {
        respond(call, ask(call, question).thenApply(respond));
    }

    /** Sends the response when it is complete, or the error with which it fails. */
    static void respond(Call call, CompletableFuture<AbstractResponse> result) {
        result.whenComplete((response, failure) -> {
            if (failure == null) {
                call.respond(response);
            } else {
                call.respond(errorResponse(call, cause(failure)));
            }
        });
    }

    /** Kafka's requests leave out the message, which names the limit that has refused a member. */
    private static AbstractResponse errorResponse(Call call, Throwable cause) {
        AbstractResponse response = call.body().getErrorResponse(0, cause);
        if (cause instanceof GroupMaxSizeReachedException) {
            if (response.data() instanceof ConsumerGroupHeartbeatResponseData beat) {
                beat.setErrorMessage(cause.getMessage());
            } else if (response.data() instanceof ShareGroupHeartbeatResponseData beat) {
                beat.setErrorMessage(cause.getMessage());
            } else if (response.data() instanceof StreamsGroupHeartbeatResponseData beat) {
                beat.setErrorMessage(cause.getMessage());
            }
        }
        return response;
    }

    /**
     * Fails with NOT_COORDINATOR, like a request for a group of another broker, if no group was ever used in the
     * cluster.
     */
    <T> CompletableFuture<T> ask(Call call, Question<T> question) {
        GroupCoordinator coordinator = groups.coordinator().orElse(null);
        if (coordinator == null) {
            return CompletableFuture.failedFuture(Errors.NOT_COORDINATOR.exception());
        }
        try {
            return question.ask(coordinator, new CallContext(call));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The coordinator's messages contain the group id, which alone may fill a string of the protocol. Passes null. */
    static String shortened(String message) {
        return message == null ? null : Ascii.truncate(message, LONGEST_MESSAGE, "...");
    }

    /** Returns the failure to report to the client. Logs a failure that has no error code of its own. */
    static Throwable cause(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (Errors.forException(cause) == Errors.UNKNOWN_SERVER_ERROR) {
            LOG.error("a group request failed", cause);
        }
        return cause;
    }
}
