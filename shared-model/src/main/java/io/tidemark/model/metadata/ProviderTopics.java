package io.tidemark.model.metadata;

import java.util.List;

/**
 * Recognizes the topics that a provider or a tool keeps for the operation of the source itself. A copy is of no use,
 * and a fence would break the source's monitoring, so a mirror takes one only if a pattern names it (M5).
 */
public final class ProviderTopics {
    private static final List<String> PREFIXES =
            List.of("__amazon_msk", "_confluent", "__CruiseControl", "__KafkaCruiseControl", "strimzi.cruisecontrol");

    private ProviderTopics() {}

    /** True for the name of such a topic, and for a pattern that matches only such names. */
    public static boolean include(String name) {
        return PREFIXES.stream().anyMatch(name::startsWith);
    }
}
