package io.tidemark.config;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The settings for the metrics that clients push to a broker.
 *
 * @param reporters the names of classes
 * @param keys all properties of the broker, since a reporter has keys of its own; empty without a reporter
 */
public record TelemetryConfig(List<String> reporters, int maxBytes, Map<String, String> keys) {
    static TelemetryConfig read(ConfigReader reader) {
        List<String> reporters = Stream.of(reader.text("metric.reporters").split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
        return new TelemetryConfig(
                reporters, reader.integer("telemetry.max.bytes"), reporters.isEmpty() ? Map.of() : reader.all());
    }

    /** Leaves out the keys, which may hold secrets. */
    @Override
    public String toString() {
        return "TelemetryConfig" + reporters;
    }
}
