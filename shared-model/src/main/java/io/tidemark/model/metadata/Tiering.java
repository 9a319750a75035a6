package io.tidemark.model.metadata;

import java.util.Map;

/** The topic settings that turn the cold tier on and off (KIP-405, KIP-950). They have no default on brokers. */
public final class Tiering {
    public static final String ENABLE = "remote.storage.enable";
    public static final String COPY_DISABLE = "remote.log.copy.disable";
    public static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";

    private Tiering() {}

    public static boolean isIn(Map<String, String> settings) {
        return Boolean.parseBoolean(settings.getOrDefault(ENABLE, "").trim());
    }

    /** True if the topic, which may be hidden, has the tier turned on. */
    public static boolean covers(ClusterImage image, String topic) {
        return isIn(image.configs(ConfigResource.topic(topic)));
    }

    public static boolean turnsOff(Map<String, String> before, Map<String, String> after) {
        return isIn(before) && !isIn(after);
    }

    /** Explains why a compacted topic cannot turn the tier off (H22). */
    public static String refusalOfCompacted(String topic) {
        return "the topic " + topic + " is compacted, and would lose keys without the tier; copy it into another topic,"
                + " or first set cleanup.policy=delete if its old records may go";
    }
}
