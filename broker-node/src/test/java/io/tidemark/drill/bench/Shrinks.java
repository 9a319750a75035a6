package io.tidemark.drill.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.run.Tool;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds all ISR shrinks in a controller's metadata log, so that {@link Round} can reject disturbed benchmarks. */
final class Shrinks {
    /** @param atMs wall clock of the decision */
    record Shrink(long atMs, String text) {}

    private Shrinks() {}

    /**
     * @param tool the path of scripts/metadata-log.sh
     * @param controller the directory of a controller
     */
    static List<Shrink> read(Path tool, Path controller) {
        return parse(Tool.output(List.of(tool.toString(), "dump", "--json", "--dir", controller.toString())));
    }

    /** @param lines the output of {@code dump --json}, from the creation of the partitions on */
    static List<Shrink> parse(String lines) {
        Map<String, JsonNode> isrs = new HashMap<>();
        List<Shrink> shrinks = new ArrayList<>();
        for (JsonNode entry : lines.lines().map(Tool::json).toList()) {
            for (JsonNode change : entry.path("records")) {
                if (!change.has("isr") || entry.path("void").asBoolean()) {
                    continue;
                }
                String partition = change.path("topic").asText() + "-" + change.path("partition");
                JsonNode isr = change.get("isr");
                JsonNode before = isrs.put(partition, isr);
                if (before != null && isr.size() < before.size()) {
                    shrinks.add(new Shrink(
                            entry.path("timestampMs").asLong(),
                            "the ISR of " + partition + " shrank from " + before + " to " + isr + ": "
                                    + entry.path("cause").path("reason").asText()));
                }
            }
        }
        if (isrs.isEmpty()) {
            throw new DrillException("the metadata log shows no partition, so it cannot show a shrink");
        }
        return shrinks;
    }
}
