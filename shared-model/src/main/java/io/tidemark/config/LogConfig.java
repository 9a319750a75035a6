package io.tidemark.config;

/**
 * Settings of partition logs: the cluster's defaults for topics, and settings for all logs.
 *
 * @param segmentBytes size at which a new segment begins
 * @param rollMs age at which a new segment begins
 * @param rollJitterMs most that is taken off that age, another part for each segment
 * @param retentionMs age at which closed segments are deleted; -1 for never
 * @param retentionBytes size of a partition above which its oldest segments are deleted; -1 for no limit
 * @param retentionCheckIntervalMs interval of the checks for both
 * @param reserveBytes free space of the disk below which clients' records are refused; -1 for a part of the disk
 * @param indexIntervalBytes bytes of log between two entries of the in-memory index
 * @param messageMaxBytes largest batch that a client may write
 * @param durability where an acknowledged record is stored on each replica that counts
 * @param journalBytes most bytes of the journal of each data directory; 0 for none
 * @param unsyncedMaxMs time within which a write is synced in the background (G2.9); 0 for no limit
 * @param flushIntervalBytes bytes of log after which it is synced and its index entries are written
 * @param flushIntervalMessages records after which it is synced; with 1, a replica acknowledges only the part of its log
 *     that is synced
 * @param flushIntervalMs longest time that a write waits for a sync
 * @param producerIdExpirationMs time of silence after which a producer is forgotten (R5.35)
 * @param producerIdExpirationCheckIntervalMs interval of the search for such producers
 * @param cleaner settings of compaction
 * @param records settings for the records of topics
 */
public record LogConfig(
        int segmentBytes,
        long rollMs,
        long rollJitterMs,
        long retentionMs,
        long retentionBytes,
        long retentionCheckIntervalMs,
        long reserveBytes,
        int indexIntervalBytes,
        int messageMaxBytes,
        Durability durability,
        long journalBytes,
        long unsyncedMaxMs,
        long flushIntervalBytes,
        long flushIntervalMessages,
        long flushIntervalMs,
        long producerIdExpirationMs,
        long producerIdExpirationCheckIntervalMs,
        CleanerConfig cleaner,
        RecordConfig records) {

    /** Values of {@code log.durability}. */
    public enum Durability {
        /**
         * In the operating system's page cache, until a background sync. The record survives a crash of the process; if
         * a machine crashes, the other replicas still have it.
         */
        REPLICATED,
        /** On disk. A replica acknowledges only the part of its log that is synced. */
        FSYNC
    }

    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;

    static LogConfig read(ConfigReader reader) {
        return new LogConfig(
                reader.integer("log.segment.bytes"),
                rollMs(reader),
                reader.number("log.roll.jitter.ms", reader.number("log.roll.jitter.hours") * HOUR_MS),
                retentionMs(reader),
                reader.number("log.retention.bytes"),
                reader.number("log.retention.check.interval.ms"),
                reader.number("log.dir.reserve.bytes", -1),
                reader.integer("log.index.interval.bytes"),
                reader.integer("message.max.bytes"),
                reader.choice("log.durability", Durability.class),
                reader.number("log.journal.bytes"),
                reader.number("log.unsynced.max.ms"),
                reader.number("log.flush.interval.bytes"),
                reader.number("log.flush.interval.messages"),
                reader.number("log.flush.interval.ms", Long.MAX_VALUE),
                reader.number("producer.id.expiration.ms"),
                reader.number("producer.id.expiration.check.interval.ms"),
                CleanerConfig.read(reader),
                RecordConfig.read(reader));
    }

    /** As in Kafka, the finer unit takes precedence. */
    private static long rollMs(ConfigReader reader) {
        long hours = reader.number("log.roll.hours");
        return reader.number("log.roll.ms", hours * HOUR_MS);
    }

    private static long retentionMs(ConfigReader reader) {
        long hours = reader.number("log.retention.hours");
        long byHours = hours < 0 ? -1 : hours * HOUR_MS;
        boolean inMinutes = reader.has("log.retention.minutes");
        long minutes = reader.number("log.retention.minutes", -1);
        long byMinutes = minutes < 0 ? -1 : minutes * MINUTE_MS;
        return reader.number("log.retention.ms", inMinutes ? byMinutes : byHours);
    }
}
