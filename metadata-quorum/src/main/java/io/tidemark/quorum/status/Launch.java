package io.tidemark.quorum.status;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a node's machine says about how the node was started, and how it would start now. {@code here_launches} of
 * {@code roll.sh} prints it: a line {@code node ID ROLE STATE PID}, and then lines that begin with their kind.
 *
 * @param state running, paused, stopped, or {@link #UNKNOWN}; {@code problem} then says why
 * @param planned what the inventory and the installed version give the node now; null if the state is unknown
 * @param started the same at the start of the running process; null if its machine has no record of that
 * @param words the command line of the running process
 * @param defaultHeap true if neither the inventory nor a variable of this command names the node's heap
 */
record Launch(
        int id,
        String role,
        String state,
        Plan planned,
        Plan started,
        List<String> words,
        boolean defaultHeap,
        String problem) {
    static final String UNKNOWN = "unknown";

    private static final Pattern HEAD = Pattern.compile("node (\\d{1,9}) (\\w+) (\\w+) (\\S+)");

    /** Matches only lines that are no part of a node, so that no setting is taken for the reason of a failure. */
    private static final Pattern COMPLAINT = Pattern.compile("(?!(was-|setting|option|word|next)).*?: (.+)");

    /** @param java the inventory's {@code java_home} of the machine, or "" */
    record Plan(String version, String java, List<String> options, Map<String, String> settings) {
        /** Leaves out the settings, which may hold passwords. */
        @Override
        public String toString() {
            return version;
        }
    }

    static Launch unknown(int id, String problem) {
        return new Launch(id, null, UNKNOWN, null, null, List.of(), false, problem);
    }

    /** Returns a launch for each of the nodes of one machine. */
    static List<Launch> parse(List<Integer> nodes, String answer) {
        Map<Integer, Launch> found = new HashMap<>();
        ListMultimap<String, String> lines = ArrayListMultimap.create();
        List<String> complaints = new ArrayList<>();
        Matcher head = null;
        for (String line : answer.lines().toList()) {
            Matcher next = HEAD.matcher(line);
            if (next.matches()) {
                head = next;
                lines.clear();
            } else if (head != null && line.equals("complete")) {
                Launch launch = of(head, lines);
                found.put(launch.id(), launch);
            } else {
                String[] parts = line.split(" ", 2);
                lines.put(parts[0], parts.length == 1 ? "" : parts[1]);
                if (COMPLAINT.matcher(line).matches()) {
                    complaints.add(line);
                }
            }
        }
        String problem = answer.contains("launches does not run on one machine alone")
                ? "its machine has an earlier version of Tidemark; deploy this one first"
                : complaints.stream().findFirst().orElse("its machine has not answered");
        return nodes.stream()
                .map(id -> found.getOrDefault(id, unknown(id, problem)))
                .toList();
    }

    private static Launch of(Matcher head, ListMultimap<String, String> lines) {
        int id = Integer.parseInt(head.group(1));
        // A script of an earlier version may have started the node since the record was written.
        boolean recorded = lines.containsEntry("was-process", head.group(4));
        try {
            return new Launch(
                    id,
                    head.group(2),
                    head.group(3),
                    plan("", lines),
                    recorded ? plan("was-", lines) : null,
                    List.copyOf(lines.get("word")),
                    JavaOptions.heapBytes(lines.get("next")) == 0,
                    null);
        } catch (IllegalArgumentException e) {
            return unknown(id, "its settings cannot be read: " + e.getMessage());
        }
    }

    private static Plan plan(String prefix, ListMultimap<String, String> lines) {
        Properties parsed = new Properties();
        try {
            parsed.load(new StringReader(String.join("\n", lines.get(prefix + "setting"))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, String> settings = new TreeMap<>();
        parsed.forEach((key, value) -> settings.put((String) key, ((String) value).strip()));
        return new Plan(
                String.join("", lines.get(prefix + "version")).strip(),
                String.join("", lines.get(prefix + "java")),
                List.copyOf(lines.get(prefix + "option")),
                settings);
    }

    boolean hasProcess() {
        return state.equals("running") || state.equals("paused");
    }

    /** Returns the options of the running process, without the program and the folder for temporary files. */
    List<String> options() {
        return words.subList(0, Math.max(0, words.lastIndexOf("-cp"))).stream()
                .skip(2)
                .toList();
    }
}
