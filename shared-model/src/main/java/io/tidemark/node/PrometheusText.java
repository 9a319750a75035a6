package io.tidemark.node;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Writes metrics in the text format 0.0.4 of Prometheus, in which all values of one name must be consecutive. */
final class PrometheusText {
    static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private record Line(String name, Metric metric) {}

    private PrometheusText() {}

    static String of(List<Metric> metrics) {
        List<Line> lines = metrics.stream()
                .mapMulti(PrometheusText::lines)
                // The sort is stable, so the values of one name keep the order of their source.
                .sorted(Comparator.comparing(Line::name))
                .toList();
        StringBuilder text = new StringBuilder();
        String last = "";
        for (Line line : lines) {
            if (!line.name.equals(last)) {
                last = line.name;
                text.append("# TYPE ").append(last).append(line.metric.counts() ? " counter\n" : " gauge\n");
            }
            text.append(line.name);
            labels(labelsOf(line.metric), text);
            text.append(' ').append(line.metric.value()).append('\n');
        }
        return text.toString();
    }

    /** A histogram becomes gauges and a counter, as with Kafka's exporter. */
    private static void lines(Metric metric, Consumer<Line> lines) {
        String name = metric.name().prometheusName();
        if (metric.distribution() == null) {
            lines.accept(new Line(name, metric));
            return;
        }
        metric.distribution()
                .percentiles()
                .forEach((digits, value) -> lines.accept(new Line(
                        name, new Metric(metric.name().with("quantile", "0." + digits), value, false))));
        lines.accept(new Line(name + "_count", new Metric(metric.name(), metric.value(), true)));
    }

    /** A word becomes a label with the name of the metric. */
    private static Map<String, String> labelsOf(Metric metric) {
        return metric.text() == null
                ? metric.name().tags()
                : metric.name()
                        .with(metric.name().name().replace('-', '_'), metric.text())
                        .tags();
    }

    private static void labels(Map<String, String> tags, StringBuilder text) {
        if (tags.isEmpty()) {
            return;
        }
        String between = "{";
        for (Map.Entry<String, String> tag : tags.entrySet()) {
            text.append(between).append(tag.getKey().replace('-', '_')).append("=\"");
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
