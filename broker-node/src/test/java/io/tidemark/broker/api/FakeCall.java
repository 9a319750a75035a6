package io.tidemark.broker.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;

/** A request without a connection. Its response is a future. */
public final class FakeCall extends LocalCall {
    static final String CLIENT = "tester";

    /** How commands name this client: with its address. */
    static final String REQUESTER = CLIENT + "@127.0.0.1";

    public final CompletableFuture<AbstractResponse> answer = new CompletableFuture<>();

    /** The broker whose certificate the client has shown; -1 for none. */
    public int peerBroker = -1;

    /** The threads for batches that are slow to validate; null for none. */
    public Executor validators;

    public boolean connected = true;

    public FakeCall(AbstractRequest body) {
        super(body, CLIENT, 7, TestBroker.LISTENER);
    }

    @Override
    public int peerBroker() {
        return peerBroker;
    }

    @Override
    public boolean connectionOpen() {
        return connected;
    }

    @Override
    public Executor slowValidation() {
        return validators;
    }

    @Override
    public boolean respond(AbstractResponse response) {
        return answer.complete(response);
    }

    @Override
    public boolean respondEmpty() {
        return answer.complete(null);
    }

    @Override
    public void closeConnection(String reason) {
        answer.completeExceptionally(new IllegalStateException(reason));
    }

    /** Returns an empty Produce call of the latest version, for tests of single batches. */
    public static FakeCall ofProduce() {
        return new FakeCall(new ProduceRequest(new ProduceRequestData(), ApiKeys.PRODUCE.latestVersion()));
    }
}
