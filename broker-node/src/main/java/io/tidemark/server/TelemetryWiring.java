package io.tidemark.server;

import io.tidemark.broker.api.admin.TelemetryApis;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.config.TelemetryConfig;
import io.tidemark.model.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.metrics.ClientTelemetryExporterPlugin;
import org.apache.kafka.server.telemetry.ClientTelemetry;
import org.apache.kafka.server.telemetry.ClientTelemetryExporterProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs those classes of {@code metric.reporters} that export the metrics of clients. Without one, the APIs for these
 * metrics are not offered, as on Kafka. A file that comes from Kafka may name other reporters, so none stops the start.
 */
@SuppressWarnings({"deprecation", "removal"}) // Most exporters still have the interface of Kafka 3.7.
final class TelemetryWiring implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(TelemetryWiring.class);

    private final List<MetricsReporter> reporters = new ArrayList<>();
    private final Optional<TelemetryApis> telemetry;

    TelemetryWiring(BrokerContext broker) {
        TelemetryConfig config = broker.config().telemetry();
        ClientTelemetryExporterPlugin exporters = new ClientTelemetryExporterPlugin();
        for (String name : config.reporters()) {
            try {
                add(Class.forName(name), exporters, broker);
            } catch (ClassNotFoundException | LinkageError | RuntimeException e) {
                LOG.warn("metric.reporters: {} is left out; check its jar and its keys: {}", name, e.toString());
            }
        }
        this.telemetry =
                exporters.isEmpty() ? Optional.empty() : Optional.of(new TelemetryApis(exporters, config.maxBytes()));
    }

    private void add(Class<?> type, ClientTelemetryExporterPlugin exporters, BrokerContext broker) {
        if (ClientTelemetryExporterProvider.class.isAssignableFrom(type)) {
            exporters.add(((ClientTelemetryExporterProvider) open(type, broker)).clientTelemetryExporter());
        } else if (ClientTelemetry.class.isAssignableFrom(type)) {
            exporters.add(((ClientTelemetry) open(type, broker)).clientReceiver());
        } else {
            LOG.warn("metric.reporters: {} has no effect, because it exports no metrics of clients", type.getName());
        }
    }

    private MetricsReporter open(Class<?> type, BrokerContext broker) {
        MetricsReporter reporter = Utils.newInstance(type.asSubclass(MetricsReporter.class));
        reporters.add(reporter);
        reporter.configure(broker.config().telemetry().keys());
        reporter.contextChange(new KafkaMetricsContext(
                "kafka.server",
                Map.of("kafka.cluster.id", broker.node().clusterId(), "kafka.node.id", String.valueOf(broker.id()))));
        reporter.init(List.of());
        return reporter;
    }

    @Override
    public void register(Registry registry) {
        telemetry.ifPresent(running -> running.register(registry.apis()));
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        telemetry.ifPresent(running -> running.follow(image));
    }

    @Override
    public void close() {
        telemetry.ifPresent(TelemetryApis::close);
        reporters.forEach(
                reporter -> Utils.closeQuietly(reporter, reporter.getClass().getName()));
    }
}
