package io.tidemark.broker.explore;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits an exploration, written as {@code min=2 A=1 LE=2 P=1 ...}; missing names have their defaults.
 *
 * <pre>
 *   min   min ISR of the topic                        isr  members of the ISR at the start; replica 1 is preferred
 *   A     appends, also below the min ISR             LE   highest leader epoch      PE  highest partition epoch
 *   H     entries that a broker can learn one by one; a broker that is further behind learns several at once
 *   P     power losses: any end of the log is lost, and the high watermark too
 *   C     crashes that lose nothing, with evidence that the boot is the same
 *   S     clean shutdowns     F   fencings of running brokers     M   elections of the preferred leader
 *   T     periods in which no follower of a leader fetches for longer than the lag limit
 *   L     fetches that are delayed and may arrive at any later time     B  ISR changes and their answers in flight
 *   N     changes of the min ISR, to any other value
 *   K     truncations of the log of a stopped broker, to any end that its own checkpoints contradict
 *   O     copies of the directory of a stopped broker; a copy may replace the directory whenever the broker is stopped
 *   V     snapshots of the directory of a running broker, likewise. They pass for intact, so {@link Acknowledged}
 *         takes the place of the other invariants
 *   W     times that a leader finds any replica slow, itself included
 *   U     outages: all running brokers crash at the same moment
 *   walks number of random paths to follow ({@link Walks}); 0 for every order of events
 *   fsync 1 if only synced records count: a power loss then takes only the others, and the broker stays eligible
 *   ahead 1 if, with fsync, followers fetch further records while they sync (B50)
 *   copy  1 if a tool fills the topic from {@link Source}; 2 if it may also make it writable, at any moment
 *   mirror 1 if that copy is a mirror, and a forced switch makes it writable
 *   E     offset up to which the tool copies, at most 4
 *   D     ISR changes that are executed twice; must be 0 for the invariants to hold (B9 relies on at most once)
 * </pre>
 */
record Bounds(Map<String, Integer> values, List<Integer> isr) {
    private static final Map<String, Integer> DEFAULTS = defaults();
    /** Bounds that moves use up, in the order of a state's counters. */
    static final List<String> BUDGETS =
            List.of("A", "P", "C", "S", "F", "M", "T", "L", "D", "N", "K", "O", "W", "V", "U");
    /** Largest value of a state's counter. */
    static final int MOST = 7;

    private static Map<String, Integer> defaults() {
        Map<String, Integer> values = new LinkedHashMap<>();
        values.put("min", 2);
        values.put("A", 1);
        values.put("LE", 2);
        values.put("PE", 8);
        values.put("H", 2);
        values.put("P", 1);
        values.put("C", 0);
        values.put("S", 0);
        values.put("F", 1);
        values.put("M", 0);
        values.put("T", 0);
        values.put("L", 0);
        values.put("B", 2);
        values.put("D", 0);
        values.put("N", 0);
        values.put("K", 0);
        values.put("O", 0);
        values.put("W", 0);
        values.put("V", 0);
        values.put("U", 0);
        values.put("walks", 0);
        values.put("fsync", 0);
        values.put("ahead", 0);
        values.put("copy", 0);
        values.put("mirror", 0);
        values.put("E", Source.END);
        return values;
    }

    static Bounds of(String text) {
        Map<String, Integer> values = new LinkedHashMap<>(DEFAULTS);
        List<Integer> isr = List.of(1, 2, 3);
        for (String word : text.isBlank() ? new String[0] : text.trim().split("\\s+")) {
            String[] pair = word.split("=", 2);
            if (pair.length != 2 || !(pair[0].equals("isr") || DEFAULTS.containsKey(pair[0]))) {
                throw new IllegalArgumentException(
                        "what is the bound " + word + "? There are isr and " + DEFAULTS.keySet());
            }
            if (pair[0].equals("isr")) {
                isr = Arrays.stream(pair[1].split(",")).map(Integer::valueOf).toList();
            } else {
                int value = Integer.parseInt(pair[1]);
                if (value < 0 || (BUDGETS.contains(pair[0]) && value > MOST)) {
                    throw new IllegalArgumentException(word + " is not between 0 and " + MOST);
                }
                values.put(pair[0], value);
            }
        }
        return new Bounds(values, isr);
    }

    int get(String name) {
        return values.get(name);
    }

    @Override
    public String toString() {
        List<String> words = new ArrayList<>();
        words.add("isr=" + String.join(",", isr.stream().map(String::valueOf).toList()));
        values.forEach((name, value) -> words.add(name + "=" + value));
        return String.join(" ", words);
    }
}
