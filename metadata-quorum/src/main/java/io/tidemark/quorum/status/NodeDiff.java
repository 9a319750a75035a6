package io.tidemark.quorum.status;

import com.google.common.base.Splitter;
import io.tidemark.config.SecretKeys;
import io.tidemark.model.codec.Json;
import io.tidemark.quorum.status.Launch.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How one node differs from the inventory. Holds no secret.
 *
 * @param role null if it is unknown
 * @param state running, paused, stopped or unknown
 * @param restart true if a restart would remove a difference
 * @param unknown why the node, or a part of it, could not be compared; null if all was
 */
record NodeDiff(int id, String role, String state, boolean restart, List<Difference> differences, String unknown)
        implements Json.Output {
    private static final String VOTERS = "controller.quorum.voters";
    private static final Pattern DEPLOYED = Pattern.compile("/versions/([^/]+)/config/log4j2\\.xml");

    /**
     * @param kind version, java, heap, jvm, setting, state or member
     * @param name the key of a setting, and otherwise the kind
     * @param running null if the node lacks it; {@code inventory} likewise
     */
    record Difference(String kind, String name, String running, String inventory) implements Json.Output {
        static Difference of(String kind, String running, String inventory) {
            return new Difference(kind, kind, running, inventory);
        }

        String words() {
            return (kind.equals(name) ? "" : kind + " ") + name + ": " + Objects.requireNonNullElse(running, "(none)")
                    + " -> " + Objects.requireNonNullElse(inventory, "(none)");
        }
    }

    static NodeDiff of(Launch node) {
        List<Difference> found = new ArrayList<>();
        String unknown = node.problem();
        if (node.hasProcess()) {
            found.addAll(besidesOptions(node));
            if (node.options().isEmpty()) {
                unknown = "the command line of its process cannot be read";
            } else {
                found.addAll(ofOptions(node.options(), node.planned().options()));
            }
            if (node.started() == null) {
                unknown = "its machine has no record of the settings with which it started; its next start writes one";
            }
        }
        boolean restart = !found.isEmpty();
        if (node.planned() != null && !node.state().equals("running")) {
            found.add(0, Difference.of("state", node.state(), "running"));
        }
        return new NodeDiff(node.id(), node.role(), node.state(), restart, found, unknown);
    }

    /**
     * True if the inventory or the installed version has changed for the node since its start. Options from the variables
     * of a shell do not count, because a roll from that shell would keep them.
     */
    static boolean awaitsRoll(Launch node) {
        return node.hasProcess()
                && (!besidesOptions(node).isEmpty()
                        || (node.started() != null
                                && !ofOptions(
                                                node.started().options(),
                                                node.planned().options())
                                        .isEmpty()));
    }

    /** Returns the refusal to restart a node that would silently fall back to a smaller heap. */
    static Optional<String> lostHeap(Launch node) {
        if (!node.hasProcess()
                || !node.defaultHeap()
                || JavaOptions.heapBytes(node.options())
                        <= JavaOptions.heapBytes(node.planned().options())) {
            return Optional.empty();
        }
        long megabytes = JavaOptions.heapBytes(node.options()) >> 20;
        String size = megabytes % 1024 == 0 ? megabytes / 1024 + "g" : megabytes + "m";
        return Optional.of(
                "node " + node.id() + " runs with a heap of " + size + ", but would restart with the default of "
                        + JavaOptions.heap(node.planned().options()).orElseThrow()
                        + "; add this line to the inventory, or one with the size that you want: heap " + node.role()
                        + " " + size);
    }

    private static List<Difference> besidesOptions(Launch node) {
        List<Difference> found = new ArrayList<>();
        Plan planned = node.planned();
        Plan started = node.started();
        Matcher deployed = DEPLOYED.matcher(String.join(" ", node.words()));
        String version = started != null ? started.version() : deployed.find() ? deployed.group(1) : null;
        if (version != null && !version.equals(planned.version())) {
            found.add(Difference.of("version", version, planned.version()));
        }
        if (started == null) {
            return found;
        }
        if (!started.java().equals(planned.java())) {
            found.add(Difference.of("java", orNull(started.java()), orNull(planned.java())));
        }
        TreeSet<String> keys = new TreeSet<>(started.settings().keySet());
        keys.addAll(planned.settings().keySet());
        for (String key : keys) {
            String was = started.settings().get(key);
            String now = planned.settings().get(key);
            if (key.equals(VOTERS) ? hasMoved(was, now) : !Objects.equals(was, now)) {
                found.add(new Difference("setting", key, shown(key, was), shown(key, now)));
            }
        }
        return found;
    }

    /** Running nodes learn of controllers that join or leave, so only another address of a controller needs a restart. */
    private static boolean hasMoved(String was, String now) {
        Map<String, String> before = addresses(was);
        return addresses(now).entrySet().stream()
                .anyMatch(one ->
                        !before.getOrDefault(one.getKey(), one.getValue()).equals(one.getValue()));
    }

    private static Map<String, String> addresses(String voters) {
        Map<String, String> byId = new TreeMap<>();
        Splitter.on(',')
                .split(Objects.requireNonNullElse(voters, ""))
                .forEach(voter -> byId.put(voter.replaceFirst("@.*", ""), voter));
        return byId;
    }

    private static String shown(String key, String value) {
        return value == null ? null : SecretKeys.shown(key, value);
    }

    private static List<Difference> ofOptions(List<String> running, List<String> planned) {
        List<Difference> found = new ArrayList<>();
        if (JavaOptions.heapBytes(running) != JavaOptions.heapBytes(planned)) {
            found.add(Difference.of(
                    "heap",
                    JavaOptions.heap(running).orElse(null),
                    JavaOptions.heap(planned).orElse(null)));
        }
        List<String> was = JavaOptions.others(running);
        List<String> now = JavaOptions.others(planned);
        if (!was.equals(now)) {
            String gone = without(was, now);
            String added = without(now, was);
            // Of two options that contradict each other, the later one counts.
            found.add(
                    gone == null && added == null
                            ? Difference.of("jvm", "one order of the options", "another")
                            : Difference.of("jvm", gone, added));
        }
        return found;
    }

    private static String without(List<String> options, List<String> others) {
        List<String> left = new ArrayList<>(options);
        others.forEach(left::remove);
        return orNull(left.stream().map(JavaOptions::shown).collect(Collectors.joining(" ")));
    }

    private static String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    NodeDiff with(Difference further) {
        List<Difference> all = new ArrayList<>(differences);
        all.add(further);
        return new NodeDiff(id, role, state, restart, all, unknown);
    }
}
