package io.tidemark.config;

import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Translates between keys and the environment variables that set them in a container. */
public final class Variables {
    public static final String PREFIX = "KAFKA_";

    private static final Pattern WORD = Pattern.compile("[a-z][\\w-]*(\\.[\\w-]+)*");

    /** The variables that have configured this process, by their keys; null if a file has. */
    private static volatile Map<String, String> inUse;

    private Variables() {}

    /** One underscore stands for a dot, two for an underscore, and three for a dash. */
    public static String keyOf(String variable) {
        return Pattern.compile("_{1,3}")
                .matcher(variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT))
                .replaceAll(run -> String.valueOf("._-".charAt(run.group().length() - 1)));
    }

    public static String nameOf(String key) {
        return PREFIX
                + key.replace("_", "__").replace("-", "___").replace('.', '_').toUpperCase(Locale.ROOT);
    }

    /** Makes all later refusals and warnings of this process name the variables of their keys. */
    public static void use(Map<String, String> variablesByKey) {
        inUse = Map.copyOf(variablesByKey);
    }

    static boolean inUse() {
        return inUse != null;
    }

    /** Appends the variables of the keys in a message, if variables have configured this process. */
    public static String explain(String message) {
        Map<String, String> given = inUse;
        if (given == null) {
            return message;
        }
        String names = WORD.matcher(message)
                .results()
                .map(MatchResult::group)
                .filter(word -> given.containsKey(word) || KnownKeys.contains(word))
                .map(key -> given.getOrDefault(key, nameOf(key)))
                .distinct()
                .collect(Collectors.joining(", "));
        return names.isEmpty() ? message : message + " [" + names + "]";
    }
}
