package io.tidemark.config;

/**
 * Settings of compaction (G1.63). The first four are defaults for topics.
 *
 * @param dirtyRatio share of a log that must be new before it is compacted
 * @param minLagMs least age of records that are compacted
 * @param maxLagMs longest time that records wait for compaction
 * @param deleteRetentionMs least time for which a tombstone stays
 * @param backoffMs time between two searches for logs to compact
 * @param tableBytes most memory for the keys of one round
 * @param bytesPerSecond most that the cleaner reads and writes
 * @param scrubIntervalMs time in which all sealed segments are searched for damage (G3.1); -1 or 0 for never
 */
public record CleanerConfig(
        double dirtyRatio,
        long minLagMs,
        long maxLagMs,
        long deleteRetentionMs,
        long backoffMs,
        long tableBytes,
        double bytesPerSecond,
        long scrubIntervalMs) {
    public static final String SCRUB = "log.scrub.interval.ms";
    public static final String BACKOFF = "log.cleaner.backoff.ms";
    public static final String TABLE = "log.cleaner.dedupe.buffer.size";
    public static final String RATE = "log.cleaner.io.max.bytes.per.second";

    static CleanerConfig read(ConfigReader reader) {
        CleanerConfig config = new CleanerConfig(
                reader.decimal("log.cleaner.min.cleanable.ratio", CleanerConfig::ratio),
                reader.number("log.cleaner.min.compaction.lag.ms"),
                reader.number("log.cleaner.max.compaction.lag.ms"),
                reader.number("log.cleaner.delete.retention.ms"),
                reader.number(BACKOFF),
                reader.number(TABLE),
                reader.decimal(RATE, CleanerConfig::rate),
                reader.number(SCRUB));
        if (config.minLagMs > config.maxLagMs) {
            reader.problem("log.cleaner.min.compaction.lag.ms must not be above log.cleaner.max.compaction.lag.ms");
        }
        return config;
    }

    /** Throws IllegalArgumentException unless the text is a number from 0 to 1. */
    public static double ratio(String text) {
        return between(text, 0, 1, "expected a number from 0 to 1");
    }

    /** Throws IllegalArgumentException unless the text is a number of 1 or more. */
    public static double rate(String text) {
        return between(text, 1, Double.MAX_VALUE, "expected a number of 1 or more");
    }

    private static double between(String text, double least, double most, String expected) {
        try {
            double value = Double.parseDouble(text);
            if (value >= least && value <= most) {
                return value;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a number out of range.
        }
        throw new IllegalArgumentException(expected);
    }
}
