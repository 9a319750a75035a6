package io.tidemark.broker.net;

import io.tidemark.broker.latency.Stamps;
import io.tidemark.broker.security.access.Decisions;
import io.tidemark.broker.security.access.Rights;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * One request of a connection, which gets exactly one response. The handler runs on the connection's event loop, or
 * {@link #onWorker}; either way the next request is handed over only when it has returned. The response may be given at
 * once or later, on any thread. Responses leave in the order of the requests, in whatever order they are given.
 */
public interface Call extends Frame {
    RequestHeader header();

    /**
     * Returns the parsed request. Its version is {@link AbstractRequest#version}. That is 0 for an ApiVersions request
     * of an unknown version, so that the client can read the response.
     */
    AbstractRequest body();

    /** Returns the name of the listener that received the request. */
    String listenerName();

    InetAddress clientAddress();

    default Optional<Integer> clientPort() {
        return Optional.empty();
    }

    /** The name and version of the client's library, if an earlier call of the connection has noted them. */
    default ClientInformation software() {
        return ClientInformation.EMPTY;
    }

    default void noteSoftware(ClientInformation software) {}

    /** Returns the authenticated client; ANONYMOUS on a listener that does not authenticate. */
    default KafkaPrincipal principal() {
        return KafkaPrincipal.ANONYMOUS;
    }

    default SecurityProtocol protocol() {
        return SecurityProtocol.PLAINTEXT;
    }

    /** True if the connection uses TLS. */
    default boolean encrypted() {
        return protocol() == SecurityProtocol.SSL || protocol() == SecurityProtocol.SASL_SSL;
    }

    /** Returns N if the client has shown the certificate broker-N on the inter-broker listener (U4.5), otherwise -1. */
    default int peerBroker() {
        return -1;
    }

    /** Returns what the client may do. A call has no rights before {@link #grant}. */
    Rights rights();

    /** Sets the rights of this call. Called once, before the handler of its API runs. */
    void grant(Rights rights);

    /** Returns the decisions that the connection remembers (U3.3); a worker gets new ones. */
    Decisions decisions();

    /** Unique among the connections of this process, and higher for a connection that was accepted later. */
    long connectionId();

    /** Index of the event loop that serves the connection, 0 .. loops - 1. */
    int loopIndex();

    /**
     * Moves the connection to another event loop, and runs {@code then} there unless the connection ends meanwhile. Later
     * requests wait until that has returned. Returns false, and does nothing, if the connection is busy with anything
     * but this call. Called by the handler, on the event loop.
     */
    default boolean moveTo(int loop, Runnable then) {
        return false;
    }

    /**
     * True if the calling thread is a worker that runs the handler of this call (X22). It may wait for the event loops,
     * and must not touch their state.
     */
    default boolean onWorker() {
        return false;
    }

    /**
     * Lets a handler go on with this request in later turns of its event loop (X22). Until the returned task is run, the
     * frame stays valid and no later request of the connection is handed over. Called on the event loop only, before
     * the handler returns.
     */
    default Runnable continueLater() {
        return () -> {};
    }

    /** Returns the threads for batches that are slow to validate; null if there are none. */
    default Executor slowValidation() {
        return null;
    }

    /** False once the connection is closed. {@link #respond} is still allowed then, and does nothing. */
    boolean connectionOpen();

    /**
     * Runs {@code action} on the event loop when the connection ends, also after the response. It replaces the action of
     * an earlier call of the connection. Called on the event loop only.
     */
    void whenDisconnected(Runnable action);

    /** Sets the one watcher of the connection, which must be open. Called on the event loop only. */
    default void watchConnection(ConnectionWatcher watcher) {}

    /**
     * Sends the response and takes over its file regions. Returns false, and drops the response, if the call has been
     * answered before.
     */
    boolean respond(AbstractResponse response);

    /**
     * Sends the response as the last one, and closes the connection. Later requests are not handled. Called by the
     * handler, before it returns.
     */
    default void respondAndClose(AbstractResponse response) {
        respond(response);
    }

    /** Lets an observer see the response, also if the client has left. Must be called before the handler receives the call. */
    default void beforeResponse(Consumer<AbstractResponse> observer) {}

    /** Completes the call without sending a byte (Produce with acks=0). Returns the same as {@link #respond}. */
    boolean respondEmpty();

    /** Closes the connection instead of responding. The reason is logged, at a limited rate. */
    void closeConnection(String reason);

    /** Size of the request's frame. */
    default int bytes() {
        return 0;
    }

    /** Returns the quotas to which this request is charged. */
    default Allowance allowance() {
        return Allowance.UNLIMITED;
    }

    /** Sets the {@link #allowance}. Must be called before the handler receives the call. */
    default void chargeTo(Allowance allowance) {}

    /** Returns the stamps that a handler adds to. A call without a connection is not measured. */
    default Stamps stamps() {
        return new Stamps();
    }

    /** Hands over no further request of the connection for that time. Responses still leave. */
    default void mute(int ms) {}
}
