package io.tidemark.drill.plan;

import java.util.Map;

/**
 * The ranges that a drill's file sets for measures.
 *
 * @param ofAll for the values of the whole drill
 * @param byPartition for the values of single partitions, by their names
 */
public record Expectations(Map<Measure, Bound> ofAll, Map<String, Map<Measure, Bound>> byPartition) {
    public Expectations {
        ofAll = Map.copyOf(ofAll);
        byPartition = Map.copyOf(byPartition);
    }
}
