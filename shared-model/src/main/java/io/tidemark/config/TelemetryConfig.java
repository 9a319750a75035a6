package io.tidemark.config;

import java.util.List;
import java.util.stream.Stream;

/**
 * The settings for the metrics that clients push to a broker.
 *
 * @param reporters the names of classes
 */
public record TelemetryConfig(List<String> reporters, int maxBytes) {
    static TelemetryConfig read(ConfigReader reader) {
        return new TelemetryConfig(
                Stream.of(reader.text("metric.reporters").split(","))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .distinct()
                        .toList(),
                reader.integer("telemetry.max.bytes"));
    }
}
