package io.tidemark.node;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A way to turn the names of Kafka's MBeans into names for Prometheus. Public dashboards use two. Each has a page of
 * its own, because some series differ only in the spelling of a label: on one page, their sums would double.
 */
enum Spelling {
    /** Follows the example rules of the JMX exporter, as Strimzi and Tidemark's own dashboard do. */
    USUAL("/metrics") {
        @Override
        List<String> names(MetricName metric) {
            return List.of(metric.prometheusName());
        }

        @Override
        String label(String tag) {
            return tag.replace('-', '_');
        }
    },

    /** Follows Confluent's rules for that exporter: names keep their endings, and labels are in lower case. */
    CONFLUENT("/metrics/confluent") {
        @Override
        List<String> names(MetricName metric) {
            if (!metric.group().startsWith("kafka.")) {
                return USUAL.names(metric);
            }
            String type = metric.type().replace("socket-server-metrics", "socketservermetrics");
            String name = MetricName.joined(metric.group(), type, metric.name());
            // Kafka has a meter here. Versions of the rules give its rate different endings.
            return metric.name().equals("RequestHandlerAvgIdlePercent")
                    ? List.of(name + "_oneminuterate", name + "_total")
                    : List.of(name);
        }

        @Override
        String label(String tag) {
            return SPLIT_LABELS.getOrDefault(tag, USUAL.label(tag).toLowerCase(Locale.ROOT));
        }
    };

    /** The only tags whose words Confluent's rules keep apart. */
    private static final Map<String, String> SPLIT_LABELS = Map.of(
            "networkProcessor", "network_processor",
            "clientSoftwareName", "client_software_name",
            "clientSoftwareVersion", "client_software_version");

    /** The page of the health port that has this spelling. */
    final String path;

    Spelling(String path) {
        this.path = path;
    }

    /** Returns the names under which the metric appears. They do not depend on its tags. */
    abstract List<String> names(MetricName metric);

    abstract String label(String tag);
}
