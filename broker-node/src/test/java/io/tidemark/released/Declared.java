package io.tidemark.released;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Reads the interfaces that a build declares, without starting a node: the options of the command {@code tidemark}, the
 * objects of the console's API, the chart's values, and the API for JUnit. {@link Recorder} stores those of a release, and
 * {@link ReleasedInterfacesTest} compares today's with them.
 */
final class Declared {
    static final String VALUES = "config/helm/tidemark/values.yaml";

    private static final List<String> JUNIT_TYPES = List.of("Tidemark", "TidemarkCluster", "Api", "KafkaError");

    private Declared() {}

    /** Reads the table of completions, which CompletionTest keeps equal to the parsers. */
    static Offer options(Path root) throws IOException {
        Offer offer = new Offer();
        for (String line : Build.linesOf(root.resolve("scripts/completion.txt"))) {
            String[] parts = line.split(": ", 2);
            // Words in capitals only say how a value is completed.
            String words = parts[1].replaceAll(" [A-Z]\\S*", "").replaceAll("=[A-Z]+", "=VALUE");
            offer.add("options", parts[0], List.of(words.split(" ")));
        }
        return offer;
    }

    /**
     * Returns a line of fields for each kind of JSON object, from the list that ApiFieldsTest keeps equal to the handlers.
     * The names of Java's records are left out, because no program sees them.
     */
    static List<String> consoleObjects(Path root) throws IOException {
        Map<String, String> objects = new TreeMap<>();
        for (String line :
                Build.linesOf(root.resolve("broker-node/src/test/resources/io/tidemark/console/api/fields.txt"))) {
            String[] parts = line.split("[. ]", 3);
            if (!parts[1].endsWith("()")) {
                objects.merge(parts[0], parts[1] + "=" + jsonType(parts[2]), (left, right) -> left + " " + right);
            }
        }
        return List.copyOf(objects.values());
    }

    private static String jsonType(String javaType) {
        return switch (javaType.split("<", 2)[0].toLowerCase(Locale.ROOT)) {
            case "short", "int", "integer", "long", "float", "double" -> "number";
            case "boolean" -> "boolean";
            case "string" -> "string";
            case "list", "set", "collection" -> "array";
            default -> javaType.endsWith("[]") ? "array" : "other";
        };
    }

    /** Returns the names of the values that the Helm chart has defaults for. */
    static Offer chartValues(Path root) throws IOException {
        Offer offer = new Offer();
        addValues(
                offer,
                "$",
                new Load(LoadSettings.builder().build()).loadFromString(Files.readString(root.resolve(VALUES))));
        return offer;
    }

    private static void addValues(Offer offer, String path, Object value) {
        if (value instanceof Map<?, ?> fields) {
            fields.forEach((name, inner) -> {
                offer.add("values", path, List.of(name.toString()));
                addValues(offer, path + "." + name, inner);
            });
        }
    }

    /** Returns the public methods, constants and defaults that a user's test is compiled against. */
    static Offer junit(ClassLoader loader) throws ClassNotFoundException {
        Offer offer = new Offer();
        for (String name : JUNIT_TYPES) {
            Class<?> type = Class.forName("io.tidemark.junit." + name, false, loader);
            String heading = type.toGenericString();
            for (Field constant : type.getFields()) {
                offer.add(heading, "constants", List.of(constant.getName()));
            }
            for (Method method : type.getMethods()) {
                if (method.getDeclaringClass() == type) {
                    Object preset = method.getDefaultValue();
                    offer.add(
                            heading,
                            method.toGenericString().replace(type.getName() + ".", ""),
                            preset == null
                                    ? List.of()
                                    : List.of("default="
                                            + (preset instanceof Object[] several
                                                    ? Arrays.toString(several)
                                                    : preset)));
                }
            }
        }
        return offer;
    }
}
