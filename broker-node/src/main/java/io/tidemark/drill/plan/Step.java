package io.tidemark.drill.plan;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One step of a drill.
 *
 * @param atMs earliest time of the step, after the start of the load
 * @param node the nodes, in the words of {@link NodeWords}, separated by commas; "" if the action takes no nodes
 * @param as the name that later steps can use for these nodes; "" for none
 * @param arguments by name; lists are separated by commas, settings by {@link #SETTINGS_DELIMITER}
 * @param line line in the file, from 1
 */
public record Step(long atMs, Action action, String node, String as, Map<String, String> arguments, int line) {
    /** Separates the settings of a configuration; no value contains it. */
    public static final String SETTINGS_DELIMITER = "\n";

    private static final List<String> ORDER = List.of(
            "until",
            "processor",
            "table",
            "topic",
            "partition",
            "to",
            "type",
            "size",
            "cause",
            "producers",
            "kill-at",
            "mb",
            "partitions",
            "disk",
            "percent",
            "set",
            "file",
            "from",
            "way",
            "delay",
            "loss",
            "by",
            "may-lose",
            "for");

    private static final int HARMFUL_LOSS_PERCENT = 30;
    private static final int HARMFUL_CABLE_MS = 3_000;
    private static final int HARMFUL_DISK_MS = 1_000;

    public Step {
        arguments = Map.copyOf(arguments);
    }

    /** True if these arguments of a step name the cable to the brokers, which controllers lack. */
    public static boolean isFromBrokers(Map<String, String> arguments) {
        return List.of("brokers", "other-brokers").contains(arguments.getOrDefault("from", ""));
    }

    /** Returns each of the words that name the step's nodes. */
    public List<String> nodeWords() {
        return node.isEmpty() ? List.of() : List.of(node.split(", "));
    }

    /** True if the step names nodes by their ids or places, and not only by their roles. */
    boolean namesBrokers() {
        return action == Action.REASSIGN
                || nodeWords().stream()
                        .map(words -> NodeWords.of(words, Set.of()))
                        .anyMatch(words -> words != null
                                && (words.kind() == NodeWords.Kind.ID || words.kind() == NodeWords.Kind.PLACE));
    }

    /** Returns an argument that the reader has checked to be present. */
    public String argument(String name) {
        String value = arguments.get(name);
        if (value == null) {
            throw new IllegalStateException(action.key() + " without " + name);
        }
        return value;
    }

    /**
     * True if the step may stop nodes from doing useful work. That includes network loss or delay, and disk delay, so
     * large that sessions and requests time out.
     */
    public boolean harms() {
        return switch (action) {
            case IMPAIR -> number("loss") >= HARMFUL_LOSS_PERCENT || number("delay") >= HARMFUL_CABLE_MS;
            case SLOW_DISK -> number("delay") >= HARMFUL_DISK_MS;
            default -> action.harms();
        };
    }

    /** True if the step needs a tier. It explains no change of an ISR. */
    public boolean isForTier() {
        return switch (action) {
            case FAIL_STORE, HANG_STORE, HOLD_UPLOAD, RETURN_STORE, READ_COLD -> true;
            case AWAIT -> List.of("uploaded", "ballast-in-sync").contains(argument("until"));
            default -> false;
        };
    }

    /** Returns a numeric argument; 0 if it is missing. */
    public long number(String name) {
        return Long.parseLong(arguments.getOrDefault(name, "0"));
    }

    /** Returns the step as a sentence, without its time. */
    public String words() {
        StringBuilder words = new StringBuilder(action.key());
        if (!node.isEmpty()) {
            words.append(' ').append(node);
        }
        for (String name : ORDER) {
            if (arguments.containsKey(name)) {
                words.append(' ')
                        .append(name)
                        .append(' ')
                        .append(arguments.get(name).replace(SETTINGS_DELIMITER, ", "))
                        .append(unit(name));
            }
        }
        return words.toString();
    }

    private static String unit(String name) {
        return switch (name) {
            case "delay", "by", "may-lose", "for" -> " ms";
            case "loss" -> " %";
            default -> "";
        };
    }
}
