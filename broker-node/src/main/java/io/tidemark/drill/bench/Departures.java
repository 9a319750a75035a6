package io.tidemark.drill.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.drill.run.Tool;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads from Tidemark's metadata log when replicas have left an ISR, and when leaders have changed. The log has every
 * change, also one that lasted too short for a client to see.
 *
 * @param tool the path of scripts/metadata-log.sh
 * @param controller the directory of a controller
 */
record Departures(Path tool, Path controller) {
    /**
     * @param atMs wall clock of the decision
     * @param handOver true if the leader has changed, false if only the ISR has shrunk
     */
    record Departure(long atMs, boolean handOver, String text) {}

    List<Departure> of(String topic) {
        return parse(Tool.output(List.of(tool.toString(), "why", "--json", "--dir", controller.toString(), topic)));
    }

    /** @param lines the output of {@code why --json} */
    static List<Departure> parse(String lines) {
        return lines.lines()
                .map(Tool::json)
                .filter(row ->
                        row.path("before").has("isr") && row.path("after").has("isr"))
                .filter(row -> leaderChanged(row) || members(row, "after") < members(row, "before"))
                .map(row -> new Departure(
                        row.path("timestampMs").asLong(),
                        leaderChanged(row),
                        row.path("text").asText()))
                .toList();
    }

    private static boolean leaderChanged(JsonNode row) {
        return !row.path("before").path("leader").equals(row.path("after").path("leader"));
    }

    private static int members(JsonNode row, String side) {
        return row.path(side).path("isr").size();
    }
}
