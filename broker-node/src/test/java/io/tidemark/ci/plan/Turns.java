package io.tidemark.ci.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** Puts the parts of the ring long into the order in which a run takes them, as far as its hour reaches. */
public final class Turns {
    /** The reason for a part that no changed subject asks for. */
    private static final String IN_TURN = "in turn";

    private static final long SECONDS_OF_A_TURN = 4 * 3600;

    /** A run has time for at least so many parts, so the next turn may begin after them. */
    private static final int PARTS_OF_A_TURN = 2;

    private Turns() {}

    /**
     * Returns each part with the reason for its place. The changed subjects come first and take a part each, round
     * after round, the one with the most changed files first. Every four hours, each list of parts begins at another
     * place.
     *
     * @param parts the subjects of each part but part 0
     * @param changed a subject for each changed file that has it
     */
    public static Map<Integer, String> order(
            SortedMap<Integer, Set<String>> parts, List<String> changed, long seconds) {
        long turn = seconds / SECONDS_OF_A_TURN;
        Map<String, Long> files = changed.stream().collect(Collectors.groupingBy(name -> name, Collectors.counting()));
        Map<String, List<Integer>> waiting = new LinkedHashMap<>();
        files.keySet().stream()
                .sorted(Comparator.comparing((String subject) -> -files.get(subject))
                        .thenComparing(subject -> subject))
                .forEach(subject -> waiting.put(subject, rotated(partsOf(subject, parts), turn)));
        Map<Integer, String> order = new LinkedHashMap<>();
        while (waiting.values().stream().anyMatch(left -> !left.isEmpty())) {
            waiting.forEach((subject, left) -> {
                left.removeAll(order.keySet());
                if (!left.isEmpty()) {
                    order.put(left.remove(0), "changed: " + subject);
                }
            });
        }
        rotated(List.copyOf(parts.keySet()), turn * PARTS_OF_A_TURN).forEach(part -> order.putIfAbsent(part, IN_TURN));
        return order;
    }

    private static List<Integer> partsOf(String subject, SortedMap<Integer, Set<String>> parts) {
        return parts.keySet().stream()
                .filter(part -> parts.get(part).contains(subject))
                .toList();
    }

    private static List<Integer> rotated(List<Integer> parts, long steps) {
        List<Integer> rotated = new ArrayList<>(parts);
        if (!rotated.isEmpty()) {
            Collections.rotate(rotated, -Math.floorMod(steps, rotated.size()));
        }
        return rotated;
    }
}
