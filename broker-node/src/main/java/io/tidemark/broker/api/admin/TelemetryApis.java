package io.tidemark.broker.api.admin;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.net.Call;
import io.tidemark.model.metadata.ClusterImage;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TelemetryTooLargeException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.GetTelemetrySubscriptionsRequest;
import org.apache.kafka.common.requests.PushTelemetryRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.ClientMetricsManager;
import org.apache.kafka.server.metrics.ClientTelemetryExporterPlugin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells clients which metrics to push, and passes those to the operator's exporters, through Kafka's classes (KIP-714).
 */
public final class TelemetryApis implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TelemetryApis.class);

    /** A generous estimate of the heap that Kafka's manager takes for one client, without the client's texts. */
    private static final int CLIENT_BYTES = 8 << 10;

    private final ClientMetricsManager manager;
    private final int maxBytes;

    /** Bounds the heap, since clients choose their ids. One that is dropped is taken as new with its next request. */
    private final Cache<String, Integer> clients;

    /** The subscriptions as last passed to the manager, by name. */
    private Map<String, Map<String, String>> followed = Map.of();
    /** The configurations of the last image, compared by identity. */
    private Object lastConfigs;

    public TelemetryApis(ClientTelemetryExporterPlugin exporters, int maxBytes) {
        this.manager = new ClientMetricsManager(exporters, maxBytes, Time.SYSTEM, new Metrics());
        this.maxBytes = maxBytes;
        this.clients = CacheBuilder.newBuilder()
                .maximumWeight(Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 16))
                .<String, Integer>weigher((id, bytes) -> bytes)
                .removalListener(
                        removed -> manager.connectionDisconnectListener().onDisconnect(removed.getKey()))
                .build();
    }

    public void register(ApiDispatcher.Builder apis) {
        apis.register(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, this::subscriptions)
                .register(ApiKeys.PUSH_TELEMETRY, this::push);
    }

    private void subscriptions(Call call) {
        GetTelemetrySubscriptionsRequest request = (GetTelemetrySubscriptionsRequest) call.body();
        if (Uuid.ZERO_UUID.equals(request.data().clientInstanceId())) {
            request.data().setClientInstanceId(Uuid.randomUuid());
        }
        call.respond(manager.processGetTelemetrySubscriptionRequest(
                request, context(call, request.data().clientInstanceId())));
    }

    private void push(Call call) {
        PushTelemetryRequest request = (PushTelemetryRequest) call.body();
        // An exporter may keep the bytes, and the frame is used again.
        byte[] sent = Utils.toArray(request.data().metrics());
        request.data().setMetrics(ByteBuffer.wrap(sent));
        // The manager answers TELEMETRY_TOO_LARGE only by the size before unpacking, and otherwise INVALID_RECORD,
        // after which a Java client never pushes again. So it gets bytes that are too large as they are.
        request.data().setMetrics(ByteBuffer.wrap(isTooLargeUnpacked(request) ? new byte[maxBytes + 1] : sent));
        call.respond(manager.processPushTelemetryRequest(
                request, context(call, request.data().clientInstanceId())));
    }

    private boolean isTooLargeUnpacked(PushTelemetryRequest request) {
        try {
            request.metricsData(maxBytes);
            return false;
        } catch (RuntimeException e) {
            // The manager has the right answers for damaged bytes and for an unknown compression.
            return e instanceof TelemetryTooLargeException;
        }
    }

    /** The client's id stands for its connection, so that the manager can be made to drop each client. */
    private RequestContext context(Call call, Uuid client) {
        int texts = call.header().size() + call.software().toString().length();
        clients.asMap().putIfAbsent(client.toString(), CLIENT_BYTES + 2 * texts);
        return new RequestContext(
                call.header(),
                client.toString(),
                call.clientAddress(),
                call.clientPort(),
                call.principal(),
                new ListenerName(call.listenerName()),
                call.protocol(),
                call.software(),
                false);
    }

    /** Called with each image, on one thread. */
    public void follow(ClusterImage image) {
        if (image.configs() != lastConfigs) {
            lastConfigs = image.configs();
            Map<String, Map<String, String>> now = Subscriptions.in(image);
            for (String name : Sets.union(now.keySet(), followed.keySet())) {
                if (!Objects.equals(now.get(name), followed.get(name))) {
                    update(name, now.getOrDefault(name, Map.of()));
                }
            }
            followed = now;
        }
    }

    private void update(String name, Map<String, String> values) {
        try {
            manager.updateSubscription(name, Utils.mkProperties(values));
        } catch (RuntimeException e) {
            LOG.warn("cannot apply the subscription {}; alter or delete it: {}", name, e.toString());
        }
    }

    @Override
    public void close() {
        Utils.closeQuietly(manager, "the subscriptions to clients' metrics");
    }
}
