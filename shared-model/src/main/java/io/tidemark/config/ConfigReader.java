package io.tidemark.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Reads typed values from a set of properties, with the defaults and limits of {@link Keys}. An invalid value is
 * recorded and replaced by a placeholder, so that reading continues and {@link #finish} reports all problems at once.
 */
public final class ConfigReader {
    private static final Pattern WITH_SECRET = Pattern.compile("(?i)(password|secret|\\.key|jaas\\.config)\\s*=");

    private final String source;
    private final Map<String, String> values;
    private final Set<String> asked = new TreeSet<>();
    /** Keys whose values came from elsewhere, and may be secrets. */
    private final Set<String> references = new TreeSet<>();

    private final Set<String> invalid = new TreeSet<>();
    private final Map<String, String> computed = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> cancelled = new ArrayList<>();

    /** @param source name of these properties in messages, such as the file's name */
    public ConfigReader(String source, Map<String, String> values) {
        this.source = source;
        this.values = new TreeMap<>(values);
    }

    /** Reads a properties file. Throws ConfigException if it does not exist or cannot be parsed. */
    public static ConfigReader load(Path file) {
        RepeatedKeys properties = new RepeatedKeys();
        Map<String, String> written;
        List<String> cancelled;
        try {
            byte[] text = SavedText.textBytes(file);
            written = SavedText.withHome(SavedText.properties(text));
            properties.load(new ByteArrayInputStream(text));
            cancelled = properties.repeated.isEmpty() ? List.of() : CancelledSafeguards.in(file);
        } catch (NoSuchFileException e) {
            throw new ConfigException(file.toString(), List.of("the file does not exist"));
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(file.toString(), List.of("cannot be read: " + e.getMessage()));
        }
        ConfigReader reader = new ConfigReader(file.toString(), written);
        reader.cancelled.addAll(cancelled);
        if (!properties.repeated.isEmpty()) {
            reader.warnings.add(
                    "given more than once, and the last value counts: " + String.join(", ", properties.repeated));
        }
        reader.replaceReferences();
        return reader;
    }

    private void replaceReferences() {
        references.addAll(References.in(values));
        if (references.isEmpty()) {
            return;
        }
        for (References service : ServiceLoader.load(References.class)) {
            try {
                values.putAll(service.replace(values));
            } catch (IllegalArgumentException e) {
                problem("config.providers: " + e.getMessage());
                return;
            }
        }
        for (String key : References.in(values)) {
            problem(key + " refers to a value that no provider has: check config.providers and the name behind the"
                    + " provider's");
        }
    }

    String source() {
        return source;
    }

    /** Returns the file's {@link CancelledSafeguards}, which are problems only for a node. */
    List<String> cancelled() {
        return List.copyOf(cancelled);
    }

    /** Returns the keys that were read so far. */
    Set<String> asked() {
        return Set.copyOf(asked);
    }

    /**
     * Records the default that this node computes for a key without a default in the table. Shown to administrators.
     */
    void computed(String key, Object standard) {
        computed.put(key, standard.toString());
    }

    /**
     * Returns the configuration that administrators see for a node with these roles. Complete once all keys were read.
     */
    KeyValues shown(Set<NodeRole> roles) {
        Map<String, String> given = new TreeMap<>(values);
        given.keySet().removeIf(key -> !KnownKeys.readBy(roles, key));
        given.replaceAll((key, value) -> SecurityKeys.isSecret(key) ? "[hidden]" : value);
        return new KeyValues(roles, given, computed);
    }

    /** Returns all given values, secrets included. */
    public Map<String, String> all() {
        return Map.copyOf(values);
    }

    /** True if the key is given, even with an empty value. */
    public boolean has(String key) {
        asked.add(key);
        return values.containsKey(key);
    }

    /** True if such a key has a value, for all listeners or for one. */
    public boolean hasKeyEndingWith(String end) {
        return values.entrySet().stream()
                .anyMatch(entry ->
                        entry.getKey().endsWith(end) && !entry.getValue().isEmpty());
    }

    /** Reads a whole number that fits an int. */
    int integer(String key) {
        return (int) number(key);
    }

    /** Reads a whole number that must be given under {@code name}, within the range of {@code key}. */
    int integerAs(String key, String name) {
        Key.Range range = Keys.get(key).range();
        return (int) (long) required(name, range.max(), text -> wholeNumber(text, range));
    }

    /** Reads a whole number that fits an int, with a default that the caller computes. */
    int integer(String key, int fallback) {
        return (int) number(key, fallback);
    }

    /**
     * Like {@link #integer(String)}, but with {@code least} as the lowest allowed value, which depends on other keys.
     */
    int integerFrom(String key, int least) {
        Key row = Keys.get(key);
        return (int) number(
                key,
                Long.parseLong(row.standard()),
                new Key.Range(least, row.range().max()));
    }

    long number(String key) {
        return number(key, Long.parseLong(Keys.get(key).standard()));
    }

    /** Reads a whole number with a default that the caller computes. */
    long number(String key, long fallback) {
        return number(key, fallback, Keys.get(key).range());
    }

    private long number(String key, long fallback, Key.Range range) {
        return value(key, fallback, text -> wholeNumber(text, range));
    }

    /** Reads a whole number that must be given. The lowest allowed value replaces a missing one. */
    int requiredInteger(String key) {
        Key.Range range = Keys.get(key).range();
        return (int) (long) required(key, range.min(), text -> wholeNumber(text, range));
    }

    double decimal(String key, Function<String, Double> parser) {
        return value(key, Double.valueOf(Keys.get(key).standard()), parser);
    }

    boolean flag(String key) {
        return value(key, Boolean.valueOf(Keys.get(key).standard()), ConfigReader::trueOrFalse);
    }

    /** Reads free text, which is empty if the key is not given. */
    public String text(String key) {
        asked.add(key);
        return values.getOrDefault(key, "");
    }

    /** Returns the value of a key that has no effect; empty if it is not given. */
    String peek(String key) {
        return values.getOrDefault(key, "");
    }

    /** Reads one of the texts that the key allows. */
    String oneOf(String key) {
        Key row = Keys.get(key);
        return value(key, row.standard(), text -> {
            if (!row.choices().contains(text)) {
                throw new IllegalArgumentException("expected " + String.join(", ", row.choices()));
            }
            return text;
        });
    }

    /** Reads a constant of the enum, written in lower case as in Kafka. */
    <T extends Enum<T>> T choice(String key, Class<T> type) {
        return choice(key, constant(type, Keys.get(key).standard()));
    }

    /** Like {@link #choice(String, Class)}, with a default that the caller computes. */
    <T extends Enum<T>> T choice(String key, T fallback) {
        return value(key, fallback, text -> constant(fallback.getDeclaringClass(), text));
    }

    /**
     * Reads a value of any other type. {@code parser} throws IllegalArgumentException with a message that describes the
     * allowed values ("expected ...").
     */
    public <T> T value(String key, T fallback, Function<String, T> parser) {
        asked.add(key);
        String text = values.get(key);
        if (text == null) {
            return fallback;
        }
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            invalid.add(key);
            if (WITH_SECRET.matcher(text).find()) {
                problem(key + ": its value contains a setting with a secret; give each key a line of its own");
            } else {
                problem(key + (references.contains(key) ? "" : " = '" + text + "'") + ": " + e.getMessage());
            }
            return fallback;
        }
    }

    /**
     * Like {@link #value}, for a key that must be given. {@code standIn} replaces a missing value, so that reading
     * continues.
     */
    public <T> T required(String key, T standIn, Function<String, T> parser) {
        if (!has(key)) {
            problem(key + " is missing");
        }
        return value(key, standIn, parser);
    }

    /** Records a problem that concerns more than one value. {@link #finish} will throw. */
    public void problem(String problem) {
        if (!problems.contains(problem)) {
            problems.add(problem);
        }
    }

    /** Records the problem of a key, which then causes no warning. */
    void refuse(String key, String problem) {
        asked.add(key);
        problem(key + ": " + problem);
    }

    /** True if the value of the key was read and replaced by a placeholder. */
    public boolean isInvalid(String key) {
        return invalid.contains(key);
    }

    /** Returns a warning for each path that seems to end with a comment, which a properties file takes as part of it. */
    public List<String> commentsInPaths() {
        return values.keySet().stream()
                .filter(key -> SavedText.isPath(key) && values.get(key).matches("(?s).*\\s#.*"))
                .map(key -> key + ": the text from ' #' on is part of the path; if it is a comment, give it a line of"
                        + " its own, and rename a folder that was created with it")
                .toList();
    }

    /** Returns harmless findings that should be logged. Complete after {@link #finish}. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /**
     * Checks the keys that were not read, and throws ConfigException if there was any problem. Keys without an effect
     * and unknown keys cause a warning, as in Kafka, where a file may contain keys for other programs. A key that
     * differs from a known one by a slip is a problem.
     *
     * @param roles the roles of this node; another reader of the same properties may read their keys
     */
    public void finish(Set<NodeRole> roles) {
        Set<String> idle = new TreeSet<>();
        Set<String> unknown = new TreeSet<>();
        for (String key : values.keySet()) {
            if (asked.contains(key) || KnownKeys.readBy(roles, key)) {
                continue;
            }
            if (KnownKeys.contains(key)) {
                if (!values.get(key).isEmpty() && !key.startsWith("config.providers")) {
                    idle.add(key);
                }
            } else {
                KnownKeys.closest(key)
                        .ifPresentOrElse(
                                meant -> problem(key + " is an unknown key; did you mean " + meant + "?"),
                                () -> unknown.add(key));
            }
        }
        warnings.addAll(commentsInPaths());
        if (!idle.isEmpty()) {
            warnings.add("these keys have no effect on this node (docs/reference/kafka-keys.md): "
                    + String.join(", ", idle));
        }
        if (!unknown.isEmpty()) {
            warnings.add("unknown keys: " + String.join(", ", unknown));
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(source, problems);
        }
    }

    private static long wholeNumber(String text, Key.Range range) {
        long min = range.min();
        long max = range.max();
        String expected = "expected a whole number "
                + (max == Long.MAX_VALUE || max == Integer.MAX_VALUE
                        ? "of at least " + min
                        : "from " + min + " to " + max);
        try {
            long number = Long.parseLong(text);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(expected, e);
        }
        throw new IllegalArgumentException(expected);
    }

    private static boolean trueOrFalse(String text) {
        if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
            return Boolean.parseBoolean(text);
        }
        throw new IllegalArgumentException("expected true or false");
    }

    private static <T extends Enum<T>> T constant(Class<T> type, String text) {
        List<String> names = new ArrayList<>();
        for (T constant : type.getEnumConstants()) {
            String name = constant.name().toLowerCase(Locale.ROOT);
            if (name.equals(text)) {
                return constant;
            }
            names.add(name);
        }
        throw new IllegalArgumentException("expected " + String.join(" or ", names));
    }

    /** Properties that record repeated keys. Plain properties silently keep the last value. */
    private static final class RepeatedKeys extends Properties {
        private static final long serialVersionUID = 1L;

        private final transient Set<String> repeated = new TreeSet<>();

        @Override
        public synchronized Object put(Object key, Object value) {
            if (containsKey(key)) {
                repeated.add((String) key);
            }
            return super.put(key, value);
        }
    }
}
