package io.tidemark.broker.explore.transactions;

import io.tidemark.model.Check;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Limits an exploration.
 *
 * @param firstEpoch the producer epoch at the start
 * @param second the number of partitions of the second transaction; 0 if there is none
 * @param cuts the number of cuts for backups, which may overlap
 * @param most the number of all faults together
 * @param each the number of faults of each kind, by the ordinal of {@link Fault}
 */
record Bounds(boolean newClient, short firstEpoch, int second, int cuts, int most, List<Integer> each, Flaw flaw) {
    static final String DEFAULTS = "client=new epoch=0 second=1 cuts=0 faults=CELTWR most=1 S=1 N=0 flaw=none";

    /** Plants a fault in the model of a leader or of a cut, to show that the checks can fail. */
    enum Flaw {
        NONE,
        NO_REGISTRATION,
        NO_INQUIRY,
        MARKER_NOT_REPLICATED,
        NO_HOLD,
        ENDS_FIRST,
        EARLY_NOTE,
        OLD_IMAGE
    }

    /**
     * Parses words such as {@code client=old faults=CCL}, with a letter for each fault that may happen. If faults are
     * named and {@code most} is not, all of them may happen together. Other bounds have their {@link #DEFAULTS}.
     */
    static Bounds of(String words) {
        Map<String, String> values = parse(DEFAULTS);
        Map<String, String> named = parse(words);
        if (named.containsKey("faults")) {
            named.putIfAbsent("most", String.valueOf(named.get("faults").length()));
        }
        named.forEach((name, value) -> Check.that(values.put(name, value) != null, "unknown bound %s", name));
        String faults = values.get("faults");
        Check.that(values.get("client").matches("old|new"), "client must be old or new");
        Check.that(values.get("second").matches("[012]"), "second must be 0, 1 or 2");
        Check.that(faults.matches("[CEULTWH]*R?[CEULTWH]*"), "faults must be letters of CEULTWHR, with at most one R");
        return new Bounds(
                values.get("client").equals("new"),
                Short.parseShort(values.get("epoch")),
                Integer.parseInt(values.get("second")),
                Integer.parseInt(values.get("cuts")),
                Integer.parseInt(values.get("most")),
                Stream.of(Fault.values())
                        .map(fault -> fault.followsElection()
                                ? Integer.parseInt(values.get(fault.letter))
                                : faults.length()
                                        - faults.replace(fault.letter, "").length())
                        .toList(),
                Flaw.valueOf(values.get("flaw").toUpperCase(Locale.ROOT)));
    }

    private static Map<String, String> parse(String words) {
        Map<String, String> values = new HashMap<>();
        for (String word : words.split(" ", -1)) {
            int at = word.indexOf('=');
            if (!word.isEmpty()) {
                Check.that(at > 0, "a bound is NAME=VALUE, not %s", word);
                values.put(word.substring(0, at), word.substring(at + 1));
            }
        }
        return values;
    }
}
