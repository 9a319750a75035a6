package io.tidemark.common.client;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Reaches brokers through Kafka's {@link NetworkClient}, with the TLS and the login of a client's properties. An admin
 * client looks up their addresses, again after each failure.
 */
public final class NetworkBrokers implements Brokers, AutoCloseable {
    private static final int IN_FLIGHT = 16;
    /** The longest wait before unsent requests are looked at again. */
    private static final long RECHECK_MS = 20;

    private record Unsent(AbstractRequest.Builder<?> request, CompletableFuture<AbstractResponse> answer) {}

    private final IntFunction<CompletableFuture<Node>> lookUp;
    private final Metrics metrics = new Metrics();
    private final NetworkClient client;
    private final Map<Integer, Deque<Unsent>> unsent = new HashMap<>();
    /** By correlation id. */
    private final Map<Integer, CompletableFuture<AbstractResponse>> sent = new HashMap<>();
    /** The lookup of each broker's address. It gives null for a broker that is not running. */
    private final Map<Integer, CompletableFuture<Node>> addresses = new HashMap<>();

    public NetworkBrokers(Admin admin, Map<String, Object> properties) {
        this(broker -> lookUp(admin, broker), properties);
    }

    /** @param lookUp finds the address of a broker in place of an admin client, or null if it is not running */
    public NetworkBrokers(IntFunction<CompletableFuture<Node>> lookUp, Map<String, Object> properties) {
        this.lookUp = lookUp;
        AdminClientConfig config = new AdminClientConfig(properties);
        LogContext log = new LogContext();
        client = new NetworkClient(
                new Selector(
                        config.getLong(AdminClientConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG),
                        metrics,
                        Time.SYSTEM,
                        "backup",
                        ClientUtils.createChannelBuilder(config, Time.SYSTEM, log),
                        log),
                new ManualMetadataUpdater(),
                config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
                IN_FLIGHT,
                config.getLong(AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG),
                config.getLong(AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG),
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                config.getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG),
                config.getLong(AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG),
                config.getLong(AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG),
                Time.SYSTEM,
                true,
                new ApiVersions(),
                log,
                MetadataRecoveryStrategy.NONE,
                BootstrapConfiguration.DISABLED,
                false);
    }

    @Override
    public CompletableFuture<AbstractResponse> send(int broker, AbstractRequest.Builder<?> request) {
        Unsent next = new Unsent(request, new CompletableFuture<>());
        unsent.computeIfAbsent(broker, id -> new ArrayDeque<>()).add(next);
        return next.answer();
    }

    @Override
    public void poll(long longestMs) {
        long deadline = Time.SYSTEM.hiResClockMs() + longestMs;
        boolean completed = false;
        do {
            if (Thread.interrupted()) {
                throw new InterruptException("interrupted");
            }
            for (int broker : List.copyOf(unsent.keySet())) {
                completed |= !dispatch(broker);
            }
            long waitMs = completed ? 0 : Math.max(0, deadline - Time.SYSTEM.hiResClockMs());
            for (ClientResponse response :
                    client.poll(unsent.isEmpty() ? waitMs : Math.min(waitMs, RECHECK_MS), Time.SYSTEM.milliseconds())) {
                complete(response);
                completed = true;
            }
        } while (!completed && Time.SYSTEM.hiResClockMs() < deadline);
    }

    /** Sends as many requests as the connection takes. Returns false if they have failed instead. */
    private boolean dispatch(int broker) {
        CompletableFuture<Node> address = addresses.computeIfAbsent(broker, lookUp::apply);
        if (!address.isDone()) {
            return true;
        }
        Node node = address.join();
        long now = Time.SYSTEM.milliseconds();
        Deque<Unsent> queue = unsent.remove(broker);
        while (node != null && !queue.isEmpty() && client.ready(node, now)) {
            Unsent next = queue.remove();
            var request = client.newClientRequest(node.idString(), next.request(), now, true);
            sent.put(request.correlationId(), next.answer());
            client.send(request, now);
        }
        if (node != null && client.authenticationException(node) != null) {
            throw client.authenticationException(node);
        } else if (node == null || client.connectionFailed(node)) {
            addresses.keySet().remove(broker);
            var failure = new DisconnectException("broker " + broker + " cannot be reached");
            queue.forEach(next -> next.answer().completeExceptionally(failure));
            return false;
        } else if (!queue.isEmpty()) {
            unsent.put(broker, queue);
        }
        return true;
    }

    private static CompletableFuture<Node> lookUp(Admin admin, int broker) {
        return admin.describeCluster()
                .nodes()
                .toCompletionStage()
                .exceptionally(failure -> List.of())
                .thenApply(nodes -> nodes.stream()
                        .filter(node -> node.id() == broker)
                        .findAny()
                        .orElse(null))
                .toCompletableFuture();
    }

    private void complete(ClientResponse response) {
        CompletableFuture<AbstractResponse> answer =
                sent.remove(response.requestHeader().correlationId());
        if (response.authenticationException() != null) {
            throw response.authenticationException();
        } else if (response.versionMismatch() != null) {
            throw response.versionMismatch();
        } else if (response.hasResponse()) {
            answer.complete(response.responseBody());
        } else {
            answer.completeExceptionally(new DisconnectException("broker " + response.destination()
                    + (response.wasTimedOut() ? " did not answer in time" : " closed the connection")));
        }
    }

    @Override
    public void close() {
        client.close();
        metrics.close();
    }
}
