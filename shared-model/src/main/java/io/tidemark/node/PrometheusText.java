package io.tidemark.node;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes metrics in the text format 0.0.4 of Prometheus, in which all values of one name must be consecutive. Prometheus' own writer
 * would change the series: it appends {@code _total} to every counter, also to Kafka's {@code _count}. It also prints whole numbers
 * as {@code 1.2E8}, which {@code cluster health} and {@code cluster check} of the previous release misread.
 */
final class PrometheusText {
    static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final Spelling spelling;

    /** The names of each metric without its tags. Thousands of partitions share them, so they are spelled once. */
    private final Map<MetricName, List<String>> names = new HashMap<>();

    /** The lines of each name, in the order of their source. */
    private final Map<String, StringBuilder> lines = new TreeMap<>();

    private PrometheusText(Spelling spelling) {
        this.spelling = spelling;
    }

    static String of(List<Metric> metrics, Spelling spelling) {
        PrometheusText text = new PrometheusText(spelling);
        metrics.forEach(text::add);
        return String.join("", text.lines.values());
    }

    /** A histogram becomes gauges and a counter, as with Kafka's exporter. */
    private void add(Metric metric) {
        MetricName tagged = metric.name();
        for (String name :
                names.computeIfAbsent(MetricName.of(tagged.group(), tagged.type(), tagged.name()), spelling::names)) {
            if (metric.distribution() == null) {
                line(name, metric);
            } else {
                metric.distribution()
                        .percentiles()
                        .forEach((digits, value) ->
                                line(name, new Metric(tagged.with("quantile", "0." + digits), value, false)));
                line(name + "_count", new Metric(tagged, metric.value(), true));
            }
        }
    }

    private void line(String name, Metric metric) {
        StringBuilder text = lines.computeIfAbsent(
                name, first -> new StringBuilder("# TYPE " + name + (metric.counts() ? " counter\n" : " gauge\n")));
        text.append(name);
        labels(labelsOf(metric), text);
        text.append(' ').append(metric.value()).append('\n');
    }

    /** A word becomes a label with the name of the metric. */
    private static Map<String, String> labelsOf(Metric metric) {
        return metric.text() == null
                ? metric.name().tags()
                : metric.name()
                        .with(metric.name().name().replace('-', '_'), metric.text())
                        .tags();
    }

    private void labels(Map<String, String> tags, StringBuilder text) {
        if (tags.isEmpty()) {
            return;
        }
        String between = "{";
        for (Map.Entry<String, String> tag : tags.entrySet()) {
            text.append(between).append(spelling.label(tag.getKey())).append("=\"");
            escaped(tag.getValue(), text);
            text.append('"');
            between = ",";
        }
        text.append('}');
    }

    private static void escaped(String value, StringBuilder text) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '\n') {
                text.append("\\n");
            } else if (c == '"' || c == '\\') {
                text.append('\\').append(c);
            } else {
                text.append(c);
            }
        }
    }
}
