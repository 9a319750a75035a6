package io.tidemark.drill.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.run.Tool;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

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

    /** Returns the departures of all partitions in the order of time. */
    List<Departure> of(String topic, int partitions) {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> Tool.output(List.of(
                        tool.toString(), "why", "--json", "--dir", controller.toString(), topic + "-" + partition)))
                .flatMap(lines -> parse(lines).stream())
                .sorted(Comparator.comparingLong(Departure::atMs))
                .toList();
    }

    /** @param lines the output of {@code why --json} for one partition */
    static List<Departure> parse(String lines) {
        List<JsonNode> rows = lines.lines().map(Tool::json).toList();
        if (rows.stream().noneMatch(row -> row.path("after").has("isr"))) {
            // Even a calm partition has its creation, so a count of 0 would mean nothing here.
            throw new DrillException("the metadata log shows no state of the partition: " + lines);
        }
        return rows.stream()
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
