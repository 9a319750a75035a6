package io.tidemark.drill.judge;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import java.util.List;
import java.util.stream.Stream;

/** Reads all that {@code health} has to say about a cluster. */
public final class HealthLines {
    private HealthLines() {}

    /** @param health the output of {@code tidemark cluster health --json} */
    public static List<String> of(JsonNode health) {
        if (!health.path("problems").isArray() || !health.path("warnings").isArray()) {
            return List.of("health gave no report");
        }
        return Stream.of("problems", "warnings")
                .flatMap(kind -> Streams.stream(health.path(kind)))
                .map(JsonNode::asText)
                .toList();
    }
}
