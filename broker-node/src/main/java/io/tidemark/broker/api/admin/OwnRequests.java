package io.tidemark.broker.api.admin;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.controllers.QuorumMembership;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.errors.ApiException;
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
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves Tidemark's own commands for deleted topics and the balancer, for which Kafka has no API. They arrive as
 * DescribeConfigs or IncrementalAlterConfigs of a single {@link OwnResource}. This class wraps the handlers of those
 * two APIs, and passes all other requests on.
 */
record OwnRequests(
        Supplier<ClusterImage> image,
        QuorumRequest quorum,
        QuorumMembership controllers,
        UndoAccess undo,
        Executor blocking) {
    private static final int TIMEOUT_MS = 30_000;
    /** A string of the protocol has at most 32,767 bytes. The JSON is ASCII. */
    private static final int VALUE_LENGTH = 30_000;

    /** The most characters in the value of a command. */
    private static final int LONGEST_ORDER = 1_000;
    /** An obstacle that names a partition begins with it. */
    private static final Pattern PARTITION = Pattern.compile("^(?:deleted )?([\\w.-]+)-\\d+(?= )");

    /** Loads Jackson's classes at the first request. */
    private static final class Mapper {
        static final ObjectMapper JSON =
                JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();
    }

    private static boolean isOwn(byte type, String name) {
        return type == Type.TOPIC.id() && (OwnResource.DELETED.equals(name) || OwnResource.BALANCE.equals(name));
    }

    ApiHandler describing(ApiHandler others) {
        return call -> {
            List<DescribeConfigsResource> asked =
                    ((DescribeConfigsRequest) call.body()).data().resources();
            if (asked.size() != 1
                    || !isOwn(asked.get(0).resourceType(), asked.get(0).resourceName())) {
                others.handle(call);
                return;
            }
            String name = asked.get(0).resourceName();
            CompletableFuture.completedFuture(call.rights())
                    .thenComposeAsync(rights -> description(name, rights), blocking)
                    .thenApplyAsync(value -> described(name, value), blocking)
                    .whenComplete((response, failure) -> call.respond(
                            failure == null ? response : call.body().getErrorResponse(0, failure.getCause())));
        };
    }

    private CompletionStage<Object> description(String name, Rights rights) {
        if (name.equals(OwnResource.DELETED)) {
            return CompletableFuture.completedFuture(undo.list(image.get(), rights));
        }
        requireBalancer(rights, AclOperation.DESCRIBE);
        return controllers.balance().handle((report, failure) -> {
            if (failure != null) {
                throw Errors.REQUEST_TIMED_OUT.exception(
                        "the balancer runs on the active controller, and none answers; check the controllers");
            }
            return visible(report, rights);
        });
    }

    /** Leaves out the names of the topics that the client may not describe. */
    private static BalanceReport visible(BalanceReport report, Rights rights) {
        Predicate<String> sees =
                topic -> rights.has(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.substring(topic.indexOf(' ') + 1));
        return new BalanceReport(
                report.mode(),
                report.brokers(),
                report.moves().stream().filter(move -> sees.test(move.topic())).toList(),
                report.bytesLeft(),
                report.secondsLeft(),
                report.pinned(),
                report.obstacles().stream()
                        .map(words -> PARTITION
                                .matcher(words)
                                .replaceFirst(found -> sees.test(found.group(1)) ? found.group() : "a partition"))
                        .toList());
    }

    private void requireBalancer(Rights rights, AclOperation operation) {
        String tooOld = MetadataLevel.balancerProblem(image.get().level());
        if (!rights.mayOnCluster(operation)) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception("this needs " + operation + " on the cluster");
        } else if (tooOld != null) {
            throw Errors.INVALID_REQUEST.exception(tooOld);
        }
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
            if (asked == null || !isOwn(asked.resourceType(), asked.resourceName())) {
                others.handle(call);
                return;
            }
            AlterableConfig order =
                    asked.configs().size() == 1 ? asked.configs().iterator().next() : null;
            if (order == null
                    || order.value() == null
                    || order.value().length() > LONGEST_ORDER
                    || order.configOperation() != OpType.SET.id()
                    || request.validateOnly()) {
                respond(
                        call,
                        asked,
                        Errors.INVALID_REQUEST,
                        asked.resourceName() + " takes one key with a short value, and no trial run");
                return;
            }
            try {
                submit(call, asked, command(call, asked.resourceName(), order.name(), order.value()));
            } catch (ApiException refusal) {
                respond(call, asked, Errors.forException(refusal), refusal.getMessage());
            }
        };
    }

    private QuorumCommand command(Call call, String resource, String verb, String value) {
        String client = QuorumRequest.requester(call);
        if (resource.equals(OwnResource.DELETED)) {
            return undo.command(image.get(), call.rights(), client, verb, value);
        }
        requireBalancer(call.rights(), AclOperation.ALTER);
        Integer broker = Ints.tryParse(value);
        if (verb.equals(OwnResource.UNPIN)) {
            return new QuorumCommand.Unpin(value, client);
        } else if (broker == null
                || !Set.of(OwnResource.RETIRE, OwnResource.KEEP).contains(verb)) {
            throw Errors.INVALID_REQUEST.exception(resource + " takes retire=BROKER, keep=BROKER or unpin=TOPIC");
        }
        return new QuorumCommand.RetireBroker(broker, verb.equals(OwnResource.RETIRE), client);
    }

    private void submit(Call call, AlterConfigsResource asked, QuorumCommand command) {
        quorum.submit(command, TIMEOUT_MS, (answer, failure) -> {
            if (answer == null) {
                respond(
                        call,
                        asked,
                        Errors.REQUEST_TIMED_OUT,
                        "the controllers did not answer in time: the change may or may not have been made");
            } else if (answer.error() == ErrorCode.UNFINISHED) {
                submit(call, asked, command);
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
                        .setErrorMessage(message)))));
    }
}
