package io.tidemark.model.metadata;

import java.util.List;
import java.util.Map;

/** The topic setting that refuses deleting, trimming and a shorter retention (R7.83). */
public final class Protection {
    public static final String KEY = "deletion.protection";

    /** A protected topic has its own values of these, so that no change of a default reaches it. */
    public static final List<String> PINNED = List.of("cleanup.policy", "retention.bytes", "retention.ms");

    /**
     * A broker adds the default that the brokers' files give each pinned key under this prefix, for the controllers.
     */
    public static final String DEFAULT_OF = KEY + ".default.";

    private Protection() {}

    public static boolean isIn(Map<String, String> settings) {
        return Boolean.parseBoolean(settings.getOrDefault(KEY, "").trim());
    }

    /** True if these settings have the values that protection pins, also after it was set to false. */
    public static boolean hasPinned(Map<String, String> settings) {
        return settings.containsKey(KEY) && settings.keySet().containsAll(PINNED);
    }

    public static boolean covers(ClusterImage image, String topic) {
        return isIn(image.configs(ConfigResource.topic(topic)));
    }

    /** @param deed completes "cannot" */
    public static String refusal(String topic, String deed) {
        return "the topic " + topic + " is protected, and cannot " + deed + "; first set " + KEY
                + "=false, and nothing else";
    }
}
