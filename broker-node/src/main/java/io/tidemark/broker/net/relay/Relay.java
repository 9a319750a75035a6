package io.tidemark.broker.net.relay;

import com.google.common.collect.Maps;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerLinks;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/**
 * Sends the requests of the console's users, and {@link Question}s, to the {@link Reception} of any broker, this one
 * included. A slow answer delays the later ones of its connection, so each purpose has a relay of its own. Thread-safe.
 */
public final class Relay {
    private static final String OLDER = "it runs an older version; upgrade it";

    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final Reception here;
    private final Executor loop;
    private final PeerLinks links;

    /** @param loop runs all uses of {@code links} */
    public Relay(int brokerId, Supplier<ClusterImage> image, Reception here, Executor loop, PeerLinks links) {
        this.brokerId = brokerId;
        this.image = image;
        this.here = here;
        this.loop = loop;
        this.links = links;
    }

    /** The broker handles the request with the rights and quotas of the caller. */
    public Reply<AbstractResponse> send(int broker, Caller caller, AbstractRequest request) {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), Caller.CLIENT_ID, 0);
        ByteBuffer bytes = request.serializeWithHeader(header);
        CompletableFuture<ByteBuffer> response = broker == brokerId
                ? here.handle(caller, bytes)
                : post(broker, here.envelopes().wrap(caller, bytes)).thenApply(ByteBuffer::wrap);
        return Reply.of(broker, response, frame -> AbstractResponse.parseResponse(frame, header));
    }

    /** Asks with the rights of this broker. The asker decides who may see the answer. */
    public <Q, A> Reply<A> ask(int broker, Question<Q, A> question, Q asked) {
        if (broker == brokerId) {
            return Reply.of(broker, here.ask(question, asked), Function.identity());
        }
        EnvelopeRequest envelope = new EnvelopeRequest.Builder(question.write(asked), null, new byte[0]).build();
        return Reply.of(broker, post(broker, envelope), answer -> Question.read(answer, question.answer()));
    }

    /** Asks these brokers at once, and returns their replies in the order of their ids. */
    public <Q, A> Map<Integer, Reply<A>> askAll(Collection<Integer> brokers, Question<Q, A> question, Q asked) {
        Map<Integer, Reply<A>> replies = new TreeMap<>();
        brokers.forEach(broker -> replies.put(broker, ask(broker, question, asked)));
        return replies;
    }

    /**
     * Asks all brokers that are in service, without blocking. The result has an entry for each of them, in the order of
     * their ids; it is empty for a broker that has not answered within {@code patienceMs}.
     */
    public <Q, A> CompletableFuture<Map<Integer, Optional<A>>> survey(
            Question<Q, A> question, Q asked, long patienceMs, Executor decoder) {
        List<Integer> inService = image.get().brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerState::id)
                .toList();
        Map<Integer, CompletableFuture<Optional<A>>> answers = new TreeMap<>();
        askAll(inService, question, asked)
                .forEach((broker, reply) -> answers.put(broker, reply.within(patienceMs, decoder)));
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> Maps.transformValues(answers, CompletableFuture::join));
    }

    private CompletableFuture<byte[]> post(int broker, EnvelopeRequest envelope) {
        CompletableFuture<byte[]> outcome = new CompletableFuture<>();
        loop.execute(() -> {
            ClusterImage now = image.get();
            links.review(now);
            PeerLink link = links.to(broker);
            if (link == null) {
                outcome.completeExceptionally(new IOException("it is out of service"));
            } else {
                link.send(envelope, new Opener(outcome, envelope.requestPrincipal() == null));
            }
        });
        return outcome;
    }

    /** Completes the outcome with the content of a response, or with the reason for a refusal. */
    record Opener(CompletableFuture<byte[]> outcome, boolean question) implements PeerCallback {
        @Override
        public void answered(PeerResponse response) {
            EnvelopeResponse envelope = (EnvelopeResponse) response.body();
            if (envelope.error() == Errors.NONE && envelope.responseData() != null) {
                outcome.complete(Utils.toArray(envelope.responseData()));
            } else if (question && envelope.error() == Errors.PRINCIPAL_DESERIALIZATION_FAILURE) {
                // A broker takes a question that it does not know for a user's request, and misses the user.
                failed(new IOException(OLDER));
            } else if (!question && envelope.error() == Errors.INVALID_REQUEST) {
                failed(new IOException(
                        "it refuses the request with INVALID_REQUEST; upgrade it if it runs an older version"));
            } else {
                failed(new IOException("it refuses the request with " + envelope.error()));
            }
        }

        @Override
        public void failed(Throwable cause) {
            outcome.completeExceptionally(cause);
        }
    }
}
