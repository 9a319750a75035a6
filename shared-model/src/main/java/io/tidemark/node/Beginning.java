package io.tidemark.node;

import io.tidemark.config.ControllerConfig;
import io.tidemark.config.QuorumVoter;
import java.util.List;
import java.util.Map;

/**
 * How a new controller comes into its quorum, as its directory says from the moment it is formatted.
 *
 * @param option the option that asked for it
 * @param founders the first members; empty if there are none, or this controller is the only one
 */
public record Beginning(String option, List<QuorumVoter> founders) {
    /** The controller's file names the members. */
    public static final Beginning CONFIGURED = new Beginning("", List.of());

    /** The controller founds a quorum alone. */
    public static final Beginning ALONE = new Beginning("--standalone", List.of());

    /** The controller joins a running quorum when it starts. */
    public static final Beginning JOINING = new Beginning("--no-initial-controllers", List.of());

    /** The controller must not start before it receives an image. */
    static final Beginning AWAITING_IMAGE = new Beginning("--awaiting-image", List.of());

    /**
     * Several controllers found a quorum.
     *
     * @param list {@code id@host:port}, separated by commas; Kafka's directory id behind each has no meaning here
     */
    static Beginning with(String list) {
        String voters = list.replaceAll("(:[0-9]+):[A-Za-z0-9_-]{22}(?=,|$)", "$1");
        return new Beginning("--initial-controllers", QuorumVoter.withValidHosts(QuorumVoter.parseList(voters)));
    }

    /** True if the options can also be given for a broker, which has no part in it. */
    boolean fitsBrokers() {
        return equals(CONFIGURED) || equals(JOINING);
    }

    /** True if the controller may write the first entry of its cluster. */
    boolean beginsCluster() {
        return !equals(JOINING) && !equals(AWAITING_IMAGE);
    }

    /** Throws IllegalArgumentException if both were asked for. */
    Beginning or(Beginning other) {
        if (!equals(CONFIGURED) && !equals(other)) {
            throw new IllegalArgumentException(option + " and " + other.option + " exclude each other");
        }
        return other;
    }

    /** The files that say so, by name. Throws IllegalArgumentException if the controller's own file says something else. */
    Map<String, String> marks(ControllerConfig controller) {
        boolean named = controller.quorumNamed();
        if (equals(JOINING)) {
            return Map.of(NodeDirectory.JOINING, "");
        }
        if (equals(AWAITING_IMAGE)) {
            return Map.of(NodeDirectory.AWAITING_IMAGE, "");
        }
        if (equals(CONFIGURED)) {
            if (!named) {
                throw new IllegalArgumentException(
                        "controller.quorum.voters is not set, so the first members must be given:"
                                + " --standalone, --initial-controllers or --no-initial-controllers");
            }
            return Map.of();
        }
        if (named) {
            throw new IllegalArgumentException(
                    option + " is for files without controller.quorum.voters, which names the members already");
        }
        List<QuorumVoter> all = equals(ALONE) ? List.of(controller.self()) : founders;
        if (!all.contains(controller.self())) {
            throw new IllegalArgumentException(
                    option + " does not have this controller, which the others reach as " + controller.self());
        }
        return Map.of(Founders.FILE, Founders.text(all));
    }
}
