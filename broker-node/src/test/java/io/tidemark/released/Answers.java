package io.tidemark.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Extracts the names that programs depend on from the output of a command or a page, as an {@link Offer}: JSON fields,
 * metrics with their labels, and lines of the form name=value.
 */
final class Answers {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");
    /** Depend on the JVM and on its garbage collector. */
    private static final Pattern OF_THE_JVM = Pattern.compile("jvm_.*");

    private Answers() {}

    static Offer of(String heading, String answer) throws IOException {
        Offer offer = new Offer();
        if (answer.startsWith("{") || answer.startsWith("[")) {
            try (MappingIterator<JsonNode> values =
                    JSON.readerFor(JsonNode.class).readValues(JSON.createParser(answer))) {
                values.readAll().forEach(value -> addJson(offer, heading, "$", value));
            }
        } else if (answer.startsWith("# ")) {
            answer.lines().filter(line -> !line.startsWith("#")).forEach(line -> addMetric(offer, heading, line));
        } else if (answer.matches("([\\w.-]+=.*\n?)+")) {
            answer.lines().forEach(line -> offer.add(heading, "lines", List.of(line.split("=", 2)[0])));
        }
        return offer;
    }

    private static void addMetric(Offer offer, String heading, String line) {
        String name = line.split("[{ ]", 2)[0];
        if (!OF_THE_JVM.matcher(name).matches()) {
            offer.add(
                    heading,
                    name,
                    LABEL.matcher(line).results().map(label -> label.group(1)).toList());
        }
    }

    /** The fields of an element with a "kind" depend on that kind, so it is a part of the path. */
    private static void addJson(Offer offer, String heading, String path, JsonNode value) {
        if (value.isArray()) {
            value.forEach(element -> addJson(offer, heading, path + "[]", element));
            return;
        }
        String own = path.endsWith("[]") && value.path("kind").isTextual()
                ? path + "(" + value.get("kind").asText() + ")"
                : path;
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            // A name with a digit or a blank is data, such as the id of a node.
            String name = field.getKey().matches("\\d+|.*(-\\d| ).*") ? "*" : field.getKey();
            JsonNode inner = field.getValue();
            String type = inner.isNull() ? "" : "=" + inner.getNodeType().name().toLowerCase(Locale.ROOT);
            offer.add(heading, own, List.of(name + type));
            addJson(offer, heading, own + "." + name, inner);
        }
    }
}
