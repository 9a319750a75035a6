package io.tidemark.config;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Keys of Kafka that keep clients from something. Tidemark would let through what they forbid, so a node with such a key
 * does not start.
 */
final class Promises {
    private static final String TIERS = "remote.log.storage.system.enable";

    private static final Map<String, String> REFUSED = new LinkedHashMap<>();

    static {
        REFUSED.put(
                "client.quota.callback.class",
                "there are no plug-ins for quotas: remove the key, and set quotas for users, client ids and addresses"
                        + " with kafka-configs");
        REFUSED.put(
                TIERS,
                "there is no tiered storage: remove the key, and keep on local disks what log.retention.ms and"
                        + " log.retention.bytes allow");
    }

    private Promises() {}

    /** Notes a problem for each such key that asks for something. */
    static void refuse(ConfigReader reader) {
        REFUSED.forEach((key, remedy) -> {
            String value = reader.peek(key);
            boolean off = value.isEmpty() || key.equals(TIERS) && value.equalsIgnoreCase("false");
            if (!off) {
                reader.problem(key + ": " + remedy);
            }
        });
    }
}
