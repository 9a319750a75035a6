package io.tidemark.drill.plan;

import io.tidemark.common.yaml.YamlNode;
import java.util.Map;
import java.util.Set;

/**
 * Makes a drill a soak: it has all kinds of clients, and a seed chooses its faults. The file then gives only the
 * cluster's nodes and settings, and the length.
 */
public record SoakPlan(long seed) {
    /** The curves of a shorter soak would have too few samples after their warm-up. */
    private static final long SHORTEST_MS = 300_000;

    private static final int LEAST_NODES = 3;

    static SoakPlan read(YamlNode node, Layout layout) {
        Map<String, YamlNode> fields = node.fields(Set.of("seed"));
        if (Math.min(layout.brokers().size(), layout.controllers().size()) < LEAST_NODES) {
            throw node.wrong("a soak needs at least three brokers and three controllers");
        }
        return new SoakPlan(DrillReader.required(node, fields, "seed").number(0, Long.MAX_VALUE));
    }

    /** True if a soak can have this length. */
    public static boolean allows(long lengthMs) {
        return lengthMs >= SHORTEST_MS && lengthMs <= YamlNode.MOST_MS;
    }
}
