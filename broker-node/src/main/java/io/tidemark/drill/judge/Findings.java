package io.tidemark.drill.judge;

import io.tidemark.drill.plan.Measure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Adds up the values of measures, and keeps some examples of each. */
public final class Findings {
    private static final int EXAMPLES = 10;

    private final Map<Measure, Long> counts = new EnumMap<>(Measure.class);
    private final Map<Measure, List<String>> examples = new EnumMap<>(Measure.class);

    /** @param measures start at 0 */
    public Findings(Measure... measures) {
        for (Measure measure : measures) {
            counts.put(measure, 0L);
        }
    }

    void count(Measure measure, long more) {
        counts.merge(measure, more, Long::sum);
    }

    /** Keeps the largest of a measure's values. */
    void longest(Measure measure, long value) {
        counts.merge(measure, value, Math::max);
    }

    void example(Measure measure, String words) {
        List<String> known = examples.computeIfAbsent(measure, key -> new ArrayList<>());
        if (known.size() < EXAMPLES) {
            known.add(words);
        }
    }

    /** Counts one for each case. The measure counts as taken even if there is none. */
    public void addAll(Measure measure, Collection<String> cases) {
        count(measure, cases.size());
        cases.forEach(words -> example(measure, words));
    }

    public Map<Measure, Long> counts() {
        return Map.copyOf(counts);
    }

    /** Returns up to ten examples for each measure. */
    public Map<Measure, List<String>> examples() {
        return Map.copyOf(examples);
    }
}
