package io.tidemark.broker.api.admin;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.api.OwnHandlers;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;

/**
 * Carries Tidemark's own commands, for which Kafka has no API, between the wire and their {@link OwnHandler}. They
 * arrive as DescribeConfigs or IncrementalAlterConfigs of a single {@link OwnResource}. This class wraps the handlers of
 * those two APIs, and passes all other requests on.
 */
record OwnRequests(OwnHandlers handlers, QuorumRequest quorum, Executor blocking) {
    private static final int TIMEOUT_MS = 30_000;
    /** A string of the protocol has at most 32,767 bytes. The JSON is ASCII. */
    private static final int VALUE_LENGTH = 30_000;

    /** The most characters in a refusal, which may quote the request. */
    private static final int LONGEST_REFUSAL = 1_000;

    /** Loads Jackson's classes at the first request. */
    private static final class Mapper {
        static final ObjectMapper JSON =
                JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();
    }

    ApiHandler describing(ApiHandler others) {
        return call -> {
            List<DescribeConfigsResource> asked =
                    ((DescribeConfigsRequest) call.body()).data().resources();
            OwnHandler handler = asked.size() == 1
                    ? handlers.find(asked.get(0).resourceType(), asked.get(0).resourceName())
                    : null;
            if (handler == null) {
                others.handle(call);
                return;
            }
            String name = asked.get(0).resourceName();
            CompletableFuture.completedFuture(call.rights())
                    .thenComposeAsync(
                            rights -> {
                                handler.authorize(rights, AclOperation.DESCRIBE);
                                return handler.describe(rights, OwnHandlers.parameters(name));
                            },
                            blocking)
                    .thenApplyAsync(value -> described(name, value), blocking)
                    .whenComplete((response, failure) ->
                            call.respond(failure == null ? response : refused(name, failure.getCause())));
        };
    }

    /** Kafka's own error response would replace the reason with the general text of the error code. */
    private static AbstractResponse refused(String name, Throwable reason) {
        ApiError error = ApiError.fromThrowable(reason);
        String message = Ascii.truncate(error.messageWithFallback(), LONGEST_REFUSAL, "...");
        return new DescribeConfigsResponse(new DescribeConfigsResponseData()
                .setResults(List.of(new DescribeConfigsResult()
                        .setResourceType(Type.TOPIC.id())
                        .setResourceName(name)
                        .setErrorCode(error.error().code())
                        .setErrorMessage(message))));
    }

    private static AbstractResponse described(String name, Object value) {
        DescribeConfigsResult result =
                new DescribeConfigsResult().setResourceType(Type.TOPIC.id()).setResourceName(name);
        try {
            for (String piece : Splitter.fixedLength(VALUE_LENGTH).split(Mapper.JSON.writeValueAsString(value))) {
                result.configs()
                        .add(new DescribeConfigsResourceResult()
                                .setName(String.format(
                                        Locale.ROOT, "%06d", result.configs().size()))
                                .setValue(piece)
                                .setReadOnly(true)
                                .setConfigSource(ConfigSource.TOPIC_CONFIG.id()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new DescribeConfigsResponse(new DescribeConfigsResponseData().setResults(List.of(result)));
    }

    ApiHandler altering(ApiHandler others) {
        return call -> {
            IncrementalAlterConfigsRequestData request = ((IncrementalAlterConfigsRequest) call.body()).data();
            AlterConfigsResource asked = request.resources().size() == 1
                    ? request.resources().iterator().next()
                    : null;
            OwnHandler handler = asked == null ? null : handlers.find(asked.resourceType(), asked.resourceName());
            if (handler == null) {
                others.handle(call);
                return;
            }
            List<AlterableConfig> pieces = List.copyOf(asked.configs());
            if (request.validateOnly() || !isOneOrder(pieces, handler.longestOrder())) {
                respond(
                        call,
                        asked,
                        Errors.INVALID_REQUEST,
                        asked.resourceName() + " takes one key with a short value, and no trial run");
                return;
            }
            Rights rights = call.rights();
            String client = QuorumRequest.requester(call);
            CompletableFuture.runAsync(
                            () -> {
                                handler.authorize(rights, AclOperation.ALTER);
                                String value = pieces.stream()
                                        .map(AlterableConfig::value)
                                        .collect(Collectors.joining());
                                QuorumCommand command = handler.order(
                                        rights, client, pieces.get(0).name(), value);
                                submit(call, asked, command, reason -> handler.refusal(rights, command, reason));
                            },
                            blocking)
                    .exceptionally(failure -> {
                        respond(
                                call,
                                asked,
                                Errors.forException(failure),
                                failure.getCause().getMessage());
                        return null;
                    });
        };
    }

    /** True if the edits are the pieces of one value, as {@link OwnResource#pieceKey} names them. */
    private static boolean isOneOrder(List<AlterableConfig> pieces, int longest) {
        long length = 0;
        for (int i = 0; i < pieces.size(); i++) {
            AlterableConfig piece = pieces.get(i);
            if (piece.value() == null
                    || piece.configOperation() != OpType.SET.id()
                    || !piece.name().equals(OwnResource.pieceKey(pieces.get(0).name(), i))) {
                return false;
            }
            length += piece.value().length();
        }
        return !pieces.isEmpty() && length <= longest;
    }

    private void submit(Call call, AlterConfigsResource asked, QuorumCommand command, UnaryOperator<String> visible) {
        quorum.submit(command, TIMEOUT_MS, (answer, failure) -> {
            if (answer == null) {
                respond(
                        call,
                        asked,
                        Errors.REQUEST_TIMED_OUT,
                        "the controllers did not answer in time: the change may or may not have been made");
            } else if (answer.error() == ErrorCode.UNFINISHED) {
                submit(call, asked, command, visible);
            } else if (command instanceof QuorumCommand.AdoptPointers
                    && answer.reply() instanceof QuorumReply.Rows rows) {
                Optional<String> refusal = rows.rows().stream()
                        .filter(row -> row.error() != ErrorCode.NONE)
                        .map(QuorumReply.Rows.Row::message)
                        .findFirst();
                respond(call, asked, refusal.isEmpty() ? Errors.NONE : Errors.INVALID_REQUEST, refusal.orElse(null));
            } else if (answer.error() == ErrorCode.INVALID_REQUEST
                    && answer.reply() instanceof QuorumReply.Refused refused) {
                respond(call, asked, Errors.INVALID_REQUEST, visible.apply(refused.message()));
            } else {
                respond(
                        call,
                        asked,
                        Errors.forCode(answer.error().clientCode()),
                        answer.reply() instanceof QuorumReply.Refused refused ? refused.message() : null);
            }
        });
    }

    private static void respond(Call call, AlterConfigsResource asked, Errors error, String message) {
        call.respond(new IncrementalAlterConfigsResponse(new IncrementalAlterConfigsResponseData()
                .setResponses(List.of(new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                        .setResourceType(asked.resourceType())
                        .setResourceName(asked.resourceName())
                        .setErrorCode(error.code())
                        .setErrorMessage(message == null ? null : Ascii.truncate(message, LONGEST_REFUSAL, "..."))))));
    }
}
