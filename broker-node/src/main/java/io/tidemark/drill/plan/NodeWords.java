package io.tidemark.drill.plan;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The words by which a step names nodes: {@code leader of T-P}, {@code follower of T-P} (the first one in the ISR),
 * {@code followers of T-P}, {@code replicas of T-P}, {@code active controller}, {@code other controllers},
 * {@code all brokers}, {@code all controllers}, {@code all nodes}, {@code rack NAME}, {@code host NAME},
 * {@code coordinator of PROCESSOR}, a node id, or a name that an earlier step gave.
 */
public record NodeWords(Kind kind, String argument) {
    static final String COORDINATOR_OF = "coordinator of ";

    private static final Pattern OF =
            Pattern.compile("(leader|follower|followers|replicas) of ([A-Za-z0-9._-]+-[0-9]+)");

    /** How the nodes are named. The argument is a partition, a processor, a place, a node id, a name, or empty. */
    public enum Kind {
        LEADER,
        FOLLOWER,
        FOLLOWERS,
        REPLICAS,
        COORDINATOR,
        ACTIVE_CONTROLLER,
        OTHER_CONTROLLERS,
        ALL_BROKERS,
        ALL_CONTROLLERS,
        ALL_NODES,
        PLACE,
        ID,
        NAME
    }

    /**
     * @param names names that earlier steps gave to nodes
     * @return null if the words do not name nodes
     */
    public static NodeWords of(String words, Set<String> names) {
        if (names.contains(words)) {
            return new NodeWords(Kind.NAME, words);
        }
        if (words.matches("[0-9]{1,9}")) {
            return new NodeWords(Kind.ID, words);
        }
        if (words.startsWith(Layout.RACK) || words.startsWith(Layout.HOST)) {
            return new NodeWords(Kind.PLACE, words);
        }
        if (words.startsWith(COORDINATOR_OF)) {
            return new NodeWords(Kind.COORDINATOR, words.substring(COORDINATOR_OF.length()));
        }
        Matcher of = OF.matcher(words);
        if (of.matches()) {
            Kind kind = switch (of.group(1)) {
                case "leader" -> Kind.LEADER;
                case "follower" -> Kind.FOLLOWER;
                case "followers" -> Kind.FOLLOWERS;
                default -> Kind.REPLICAS;
            };
            return new NodeWords(kind, of.group(2));
        }
        return switch (words) {
            case "active controller" -> new NodeWords(Kind.ACTIVE_CONTROLLER, "");
            case "other controllers" -> new NodeWords(Kind.OTHER_CONTROLLERS, "");
            case "all brokers" -> new NodeWords(Kind.ALL_BROKERS, "");
            case "all controllers" -> new NodeWords(Kind.ALL_CONTROLLERS, "");
            case "all nodes" -> new NodeWords(Kind.ALL_NODES, "");
            default -> null;
        };
    }
}
