package io.tidemark.drill.soak;

import java.util.HashMap;
import java.util.Map;

/**
 * A topic of a soak, with the settings that decide which of its records may be gone.
 *
 * @param tiered true if its older records go to the store
 */
public record SoakTopic(String name, int partitions, Keeping keeping, boolean tiered) {
    /** The writers fill this in about a minute. */
    private static final int RETENTION_BYTES = 400_000;

    static final long RETENTION_MS = 60_000;

    /** A record takes less than this with a batch of its own, in any codec. */
    private static final int MOST_RECORD_BYTES = RecordContents.VALUE_BYTES + 140;

    /** How a topic gets rid of records. */
    public enum Keeping {
        ALL,
        BY_SIZE,
        /** By size, in a log that transactions write. Its offsets are not the numbers of its records. */
        BY_SIZE_IN_TRANSACTIONS,
        BY_TIME,
        COMPACTED
    }

    public Map<String, String> configs() {
        Map<String, String> configs = new HashMap<>();
        switch (keeping) {
            case ALL -> {}
            case BY_SIZE, BY_SIZE_IN_TRANSACTIONS -> configs.put("retention.bytes", Integer.toString(RETENTION_BYTES));
            case BY_TIME -> configs.put("retention.ms", Long.toString(RETENTION_MS));
            case COMPACTED -> configs.put("cleanup.policy", "compact");
        }
        if (tiered) {
            configs.put("remote.storage.enable", "true");
            configs.put("local.retention.ms", "5000");
        }
        return configs;
    }

    /** Returns how many of a partition's newest offsets its retention by size cannot have deleted. */
    long keptOffsets() {
        return switch (keeping) {
            case BY_SIZE, BY_SIZE_IN_TRANSACTIONS -> RETENTION_BYTES / MOST_RECORD_BYTES;
            case ALL, BY_TIME, COMPACTED -> Long.MAX_VALUE;
        };
    }
}
