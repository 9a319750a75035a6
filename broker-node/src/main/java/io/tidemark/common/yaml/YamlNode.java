package io.tidemark.common.yaml;

import java.io.ByteArrayInputStream;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** One value of a YAML file with its line. The methods return it as the wanted type, or throw FileMistake. */
public final class YamlNode {
    public static final long MOST_MS = 86_400_000;
    private static final int MOST_LEVELS = 50;
    private static final int MOST_VALUES = 100_000;
    private static final int MOST_VALUES_OF_DOCUMENTS = 2_000_000;
    private static final int MOST_ALIASES = 10_000;
    private static final Pattern DURATION = Pattern.compile("([0-9]+(?:\\.[0-9]+)?)(ms|s)");

    private final String file;
    private final String name;
    private final Node node;

    /** The fields that replace those of the node; null if its own count. */
    private final Map<String, YamlNode> replaced;

    private YamlNode(String file, String name, Node node) {
        this(file, name, node, null);
    }

    private YamlNode(String file, String name, Node node, Map<String, YamlNode> replaced) {
        this.replaced = replaced;
        this.file = file;
        this.name = name;
        this.node = node;
    }

    /** @param file name of the file, for messages */
    public static YamlNode parse(String file, String text) {
        try {
            LoadSettings settings = LoadSettings.builder().setLabel(file).build();
            checkShape(file, new Parse(settings).parseString(text), MOST_VALUES);
            Node root = new Compose(settings)
                    .composeString(text)
                    .orElseThrow(() -> new FileMistake(file, 1, "the file is empty"));
            return new YamlNode(file, "the file", root);
        } catch (YamlEngineException e) {
            throw invalid(file, e);
        }
    }

    /** Returns all documents of a file, with the fields of {@code <<} merged in. */
    public static List<YamlNode> documents(String file, byte[] content) {
        LoadSettings settings = LoadSettings.builder()
                .setLabel(file)
                .setSchema(new CoreSchema())
                .setCodePointLimit(Integer.MAX_VALUE)
                .setMaxAliasesForCollections(MOST_ALIASES)
                .build();
        try {
            checkShape(
                    file,
                    new Parse(settings).parseInputStream(new ByteArrayInputStream(content)),
                    MOST_VALUES_OF_DOCUMENTS);
            List<YamlNode> documents = new ArrayList<>();
            new Compose(settings)
                    .composeAllFromInputStream(new ByteArrayInputStream(content))
                    .forEach(root -> documents.add(new YamlNode(file, "the document", root)));
            return documents;
        } catch (YamlEngineException e) {
            throw invalid(file, e);
        }
    }

    private static FileMistake invalid(String file, YamlEngineException failure) {
        if (failure instanceof MarkedYamlEngineException marked) {
            int line = marked.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1);
            // The name of an unknown alias may be a password that begins with an asterisk.
            return new FileMistake(
                    file, line, "not valid YAML: " + marked.getProblem().replaceFirst("(undefined alias).*", "$1"));
        }
        if (String.valueOf(failure.getMessage()).startsWith("Non scalar key")) {
            return new FileMistake(file, 1, "a name is no word; if the file is a template with {{ }}, render it first");
        }
        return failure.getCause() instanceof CharacterCodingException
                ? new FileMistake(file, 1, "the file is not text in UTF-8; save it as UTF-8")
                : new FileMistake(file, 1, "not valid YAML: " + failure.getMessage());
    }

    /** The library builds its tree by recursion, and has no limit of its own for the depth. */
    private static void checkShape(String file, Iterable<Event> events, int mostValues) {
        int values = 0;
        // An alias within the value that it names would make the library merge for ever.
        Deque<Optional<Anchor>> open = new ArrayDeque<>();
        for (Event event : events) {
            int line = event.getStartMark().map(Mark::getLine).orElse(0) + 1;
            if (event instanceof CollectionStartEvent start) {
                open.push(start.getAnchor());
            } else if (event instanceof CollectionEndEvent) {
                open.pop();
            } else if (event instanceof AliasEvent alias && open.contains(alias.getAnchor())) {
                throw new FileMistake(file, line, "a value cannot contain itself");
            }
            values += event instanceof NodeEvent ? 1 : 0;
            if (open.size() > MOST_LEVELS || values > mostValues) {
                throw new FileMistake(
                        file,
                        line,
                        "the file can have at most " + MOST_LEVELS + " levels and " + mostValues + " values");
            }
        }
    }

    /** Returns the line of the value, from 1. */
    public int line() {
        return node.getStartMark().map(Mark::getLine).orElse(0) + 1;
    }

    /** Returns the file and the line, as a message names them. */
    public String place() {
        return file + ", line " + line();
    }

    public FileMistake wrong(String what) {
        return new FileMistake(file, line(), what);
    }

    /**
     * Returns the fields by name, in the order of the file; throws FileMistake for a name that is not
     * {@code allowed}.
     */
    public Map<String, YamlNode> fields(Set<String> allowed) {
        Map<String, YamlNode> fields = fields();
        fields.forEach((key, value) -> {
            if (!allowed.contains(key)) {
                throw value.wrong("unknown key " + key + "; the keys here are " + String.join(", ", allowed));
            }
        });
        return fields;
    }

    /** Returns the fields by name, in the order of the file, whatever their names. */
    public Map<String, YamlNode> fields() {
        if (replaced != null) {
            return new LinkedHashMap<>(replaced);
        }
        if (!(node instanceof MappingNode mapping)) {
            throw wrong(name + " must be fields, NAME: VALUE");
        }
        Map<String, YamlNode> fields = new LinkedHashMap<>();
        for (NodeTuple tuple : mapping.getValue()) {
            if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                throw wrong("a name must be a word");
            }
            YamlNode value = new YamlNode(file, key.getValue(), tuple.getValueNode());
            if (fields.put(key.getValue(), value) != null) {
                throw new YamlNode(file, key.getValue(), key).wrong(key.getValue() + " is given twice");
            }
        }
        return fields;
    }

    /** Returns a value at the same line with these fields, which may come from several files. */
    public YamlNode withFields(Map<String, YamlNode> fields) {
        return new YamlNode(file, name, node, fields);
    }

    public List<YamlNode> items() {
        if (!(node instanceof SequenceNode sequence)) {
            throw wrong(name + " must be a list");
        }
        List<YamlNode> items = new ArrayList<>();
        for (Node item : sequence.getValue()) {
            items.add(new YamlNode(file, "an entry of " + name, item));
        }
        return items;
    }

    public boolean isFields() {
        return node instanceof MappingNode;
    }

    public boolean isItems() {
        return node instanceof SequenceNode;
    }

    /** True for a field without a value, and for an empty document. */
    public boolean isNull() {
        return node.getTag().equals(Tag.NULL);
    }

    /** Returns a single value as it is written. It may be empty. */
    public String exact() {
        if (!(node instanceof ScalarNode scalar) || isNull()) {
            throw wrong(name + " must be one value");
        }
        return scalar.getValue();
    }

    /** Returns a single value in one line. */
    public String text() {
        if (!(node instanceof ScalarNode scalar) || scalar.getValue().isBlank()) {
            throw wrong(name + " must be one value");
        }
        return scalar.getValue().strip().replaceAll("\\s+", " ");
    }

    public long number(long least, long most) {
        try {
            long value = Long.parseLong(text());
            if (value >= least && value <= most) {
                return value;
            }
        } catch (NumberFormatException e) {
            // The exception below reports it.
        }
        throw wrong(name + " must be a whole number from " + least + " to " + most);
    }

    public boolean flag() {
        return switch (text()) {
            case "true" -> true;
            case "false" -> false;
            default -> throw wrong(name + " must be true or false");
        };
    }

    /** Returns a duration in ms, a day at most; written as 500ms, 4s or 2.5s. */
    public long durationMs() {
        long value = durationMs(text());
        if (value > MOST_MS) {
            throw wrong(name + " must be a time of at most a day, 86400s");
        }
        return value;
    }

    /** Returns a duration in ms that may be negative. */
    public long signedDurationMs() {
        String text = text();
        return text.startsWith("-") ? -durationMs(text.substring(1)) : durationMs(text);
    }

    private long durationMs(String text) {
        Matcher matcher = DURATION.matcher(text);
        if (!matcher.matches()) {
            throw wrong(name + " must be a time: 500ms, 4s, 2.5s");
        }
        double value = Double.parseDouble(matcher.group(1));
        return Math.round(matcher.group(2).equals("s") ? value * 1000 : value);
    }

    public List<Integer> ids() {
        return items().stream()
                .map(item -> (int) item.number(0, Integer.MAX_VALUE))
                .toList();
    }

    /** Returns all fields with their values as text. */
    public Map<String, String> texts() {
        Map<String, String> texts = new LinkedHashMap<>();
        fields().forEach((key, value) -> texts.put(key, value.text()));
        return texts;
    }
}
