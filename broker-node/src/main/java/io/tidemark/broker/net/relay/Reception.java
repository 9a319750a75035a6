package io.tidemark.broker.net.relay;

import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.net.NetServer;
import io.tidemark.model.Check;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.utils.Utils;

/**
 * The receiving end of a {@link Relay}. It passes relayed requests to the broker's API handlers, and each
 * {@link Question} to the function registered for it. Both come directly from this broker, or from another in an
 * Envelope.
 */
public final class Reception {
    private final NetServer server;
    private final Envelopes envelopes;
    private final String interBroker;
    private final Map<Short, Answerer<?, ?>> answerers = new ConcurrentHashMap<>();
    private volatile CallHandler apis;

    private record Answerer<Q, A>(Question<Q, A> question, Function<Q, CompletableFuture<A>> work) {
        CompletableFuture<A> answer(Object asked) {
            return work.apply(question.asked().cast(asked));
        }
    }

    /** @param interBroker the name of the inter-broker listener */
    public Reception(NetServer server, Envelopes envelopes, String interBroker) {
        this.server = server;
        this.envelopes = envelopes;
        this.interBroker = interBroker;
    }

    /** Sets the handler that the listeners have too. Called before they open. */
    public void serve(CallHandler handler) {
        apis = handler;
    }

    /** Registers the handler of a question. It may wait for the partition loops, and for another broker only below a second. */
    public <Q, A> void answer(Question<Q, A> question, Function<Q, CompletableFuture<A>> work) {
        Check.that(
                answerers.put(question.id().number(), new Answerer<>(question, work)) == null,
                "each question has its own id");
    }

    Envelopes envelopes() {
        return envelopes;
    }

    <Q, A> CompletableFuture<A> ask(Question<Q, A> question, Q asked) {
        return CompletableFuture.completedFuture(asked)
                .thenComposeAsync(answerers.get(question.id().number())::answer, server.workers())
                .thenApply(question.answer()::cast);
    }

    CompletableFuture<ByteBuffer> handle(Caller caller, ByteBuffer request) {
        return server.relay(caller, request, apis);
    }

    /** Handles an Envelope whose sender has CLUSTER_ACTION. */
    public void open(Call call) {
        CompletableFuture.completedFuture(call)
                .thenCompose(this::content)
                .whenComplete((response, failure) -> call.respond(
                        failure == null
                                ? new EnvelopeResponse(response, Errors.NONE)
                                : new EnvelopeResponse(Errors.forException(failure))));
    }

    private CompletableFuture<ByteBuffer> content(Call call) {
        if (!call.listenerName().equals(interBroker)) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception();
        }
        EnvelopeRequest envelope = (EnvelopeRequest) call.body();
        byte[] content = Utils.toArray(envelope.requestData());
        if (content.length < Short.BYTES) {
            throw Errors.INVALID_REQUEST.exception();
        }
        Answerer<?, ?> answerer = answerers.get(ByteBuffer.wrap(content).getShort());
        if (answerer != null) {
            return answerer.answer(Question.read(content, answerer.question().asked()))
                    .thenApplyAsync(answerer.question()::write, server.workers());
        }
        return server.relay(envelopes.caller(envelope), ByteBuffer.wrap(content), inner -> {
            if (!mayTravel(inner.body())) {
                throw Errors.INVALID_REQUEST.exception();
            }
            apis.handle(inner);
        });
    }

    /** Any broker serves the other requests of the console itself. Sessions and transactions need a connection. */
    private static boolean mayTravel(AbstractRequest request) {
        return switch (request.apiKey()) {
            case FETCH ->
                ((FetchRequest) request).replicaId() == FetchRequest.CONSUMER_REPLICA_ID
                        && ((FetchRequest) request).metadata().equals(FetchMetadata.LEGACY);
            case PRODUCE -> ((ProduceRequest) request).transactionalId() == null;
            case LIST_OFFSETS,
                    DESCRIBE_CONFIGS,
                    DELETE_RECORDS,
                    OFFSET_COMMIT,
                    OFFSET_DELETE,
                    DELETE_GROUPS,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DESCRIBE_GROUPS,
                    CONSUMER_GROUP_DESCRIBE,
                    SHARE_GROUP_DESCRIBE,
                    STREAMS_GROUP_DESCRIBE -> true;
            default -> false;
        };
    }
}
