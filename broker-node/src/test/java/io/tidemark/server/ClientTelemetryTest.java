package io.tidemark.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.broker.net.RawClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.GetTelemetrySubscriptionsRequest;
import org.apache.kafka.common.requests.PushTelemetryRequest;
import org.apache.kafka.common.requests.PushTelemetryResponse;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporterProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the metrics which clients push reach the broker's exporter plugin, within the size limit. */
@Tag("cluster")
class ClientTelemetryTest {
    private static final int MOST_BYTES = 1 << 20;
    private static final Map<String, String> PUSHED = new ConcurrentHashMap<>();

    /** Keeps the last push of each client id. */
    public static final class Exporter extends JmxReporter implements ClientTelemetryExporterProvider {
        @Override
        public void configure(Map<String, ?> keys) {
            Objects.requireNonNull(keys.get("exporter.endpoint"));
        }

        @Override
        public ClientTelemetryExporter clientTelemetryExporter() {
            return (context, payload) -> PUSHED.put(
                    context.authorizableRequestContext().clientId(),
                    UTF_8.decode(payload.data()).toString());
        }
    }

    @Test
    void matchingClientsPushTheSubscribedMetricsToTheExporter(@TempDir Path root) throws Exception {
        String reporters = "no.such.Reporter, " + JmxReporter.class.getName() + "," + Exporter.class.getName();
        try (BrokerCluster cluster = new BrokerCluster(
                        root, 1, 1, Map.of("metric.reporters", reporters, "exporter.endpoint", "somewhere"));
                Admin admin = GroupClients.admin(cluster)) {
            QueueClients clients = new QueueClients(admin, Map.of("bootstrap.servers", cluster.bootstrap()));
            ConfigResource.Type type = ConfigResource.Type.CLIENT_METRICS;
            clients.set(type, "watch", "metrics", "org.apache.kafka.producer.record.");
            clients.set(type, "watch", "match", "client_software_name=apache-kafka-java,client_id=watched");
            clients.set(type, "watch", "interval.ms", "100");
            assertThatThrownBy(() -> clients.set(type, "watch", "match", "client_id=("))
                    .hasCauseInstanceOf(InvalidConfigurationException.class);
            cluster.stop(1);
            cluster.start(1);

            ConfigResource watch = new ConfigResource(type, "watch");
            assertThat(admin.listConfigResources().all().get()).contains(watch);
            assertThat(admin.describeConfigs(List.of(watch))
                            .all()
                            .get()
                            .get(watch)
                            .get("interval.ms")
                            .value())
                    .isEqualTo("100");
            try (KafkaProducer<String, String> other = clients.producer(Map.of("client.id", "other"));
                    KafkaProducer<String, String> watched = clients.producer(Map.of("client.id", "watched"))) {
                assertThat(other.clientInstanceId(BrokerCluster.PATIENCE))
                        .isNotEqualTo(watched.clientInstanceId(BrokerCluster.PATIENCE));
                await().untilAsserted(() -> assertThat(PUSHED).containsOnlyKeys("watched"));
            }
            assertThat(PUSHED.get("watched"))
                    .contains("producer.record.send.total")
                    .doesNotContain("producer.connection");

            try (RawClient raw =
                    new RawClient(cluster.image().broker(1).endpoints().get(0).port())) {
                for (CompressionType codec : CompressionType.values()) {
                    // After INVALID_RECORD a Java client would never push again.
                    assertThat(push(raw, codec, MOST_BYTES + 1)).as(codec.name).isEqualTo(Errors.TELEMETRY_TOO_LARGE);
                    assertThat(push(raw, codec, MOST_BYTES)).as(codec.name).isEqualTo(Errors.NONE);
                }
            }
        }
    }

    /** Pushes as a new client. {@code bytes} is the size before compression. */
    private static Errors push(RawClient raw, CompressionType type, int bytes) throws IOException {
        GetTelemetrySubscriptionsResponseData subscription = (GetTelemetrySubscriptionsResponseData)
                raw.call(new GetTelemetrySubscriptionsRequest.Builder(new GetTelemetrySubscriptionsRequestData())
                                .build())
                        .data();
        ByteBufferOutputStream packed = new ByteBufferOutputStream(1 << 10);
        try (OutputStream out = Compression.of(type).build().wrapForOutput(packed, RecordBatch.CURRENT_MAGIC_VALUE)) {
            out.write(new byte[bytes]);
        }
        PushTelemetryRequestData push = new PushTelemetryRequestData()
                .setClientInstanceId(subscription.clientInstanceId())
                .setSubscriptionId(subscription.subscriptionId())
                .setCompressionType(type.id)
                .setMetrics(packed.buffer().flip());
        return ((PushTelemetryResponse) raw.call(new PushTelemetryRequest.Builder(push).build())).error();
    }
}
