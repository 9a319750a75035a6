package io.tidemark.broker.storage.log;

/**
 * The settings of one log. Immutable; replaced as a whole when the topic's configuration changes.
 *
 * @param maxMessageBytes the largest batch accepted from clients
 * @param producerIdExpirationMs producers that have not written for this long are forgotten (R5.35)
 */
public record LogSettings(
        Segments segments,
        Retention retention,
        Compaction compaction,
        int maxMessageBytes,
        IndexSpacing index,
        Disk disk,
        long producerIdExpirationMs) {
    private static final long DAY_MS = 86_400_000L;

    /** Kafka's defaults where Kafka has the setting. */
    public static final LogSettings DEFAULTS = new LogSettings(
            new Segments(1 << 30, 7 * DAY_MS),
            new Retention(7 * DAY_MS, -1),
            new Compaction(0.5, 0, Long.MAX_VALUE, DAY_MS, true),
            1_048_588,
            new IndexSpacing(4096, 65_536),
            new Disk(new Flush(64L << 20, Long.MAX_VALUE, Long.MAX_VALUE), 32L << 20, false),
            DAY_MS);

    /**
     * When a new segment is started.
     *
     * @param bytes before the segment would become larger than this (1 .. 2^31-1)
     * @param ms when the record timestamps of the segment span more than this, or the clock is further than this from
     *     the first of them
     * @param jitterMs most of {@code ms} that is taken off, another part for each segment, so that the segments of many
     *     partitions do not end together (0 .. ms)
     */
    public record Segments(int bytes, long ms, long jitterMs) {
        public Segments {
            check(bytes >= 1 && ms >= 1 && jitterMs >= 0 && jitterMs <= ms);
        }

        public Segments(int bytes, long ms) {
            this(bytes, ms, 0);
        }
    }

    /**
     * Which segments are deleted.
     *
     * @param ms segments whose newest record is older than this; -1 = no limit
     * @param bytes the oldest segments, as long as the others have at least this many bytes; -1 = no limit
     */
    public record Retention(long ms, long bytes) {
        public Retention {
            check(ms >= -1 && bytes >= -1);
        }
    }

    /**
     * When the log is compacted, if the cleanup policy of its topic asks for that (G1.3).
     *
     * @param dirtyRatio a round is due when more than this share of the bytes is new since the last one (0 .. 1)
     * @param minLagMs a segment waits until its newest record is this old
     * @param maxLagMs a round is due when a record has waited this long
     * @param deleteRetentionMs a tombstone stays for this long after the first round that has met it (G1.11)
     * @param keepsMarkers false if a marker need not wait for that time, too
     */
    public record Compaction(
            double dirtyRatio, long minLagMs, long maxLagMs, long deleteRetentionMs, boolean keepsMarkers) {
        public Compaction {
            check(dirtyRatio >= 0 && dirtyRatio <= 1 && minLagMs >= 0 && maxLagMs >= 1 && deleteRetentionMs >= 0);
        }
    }

    /**
     * Bytes of the log between two entries of an index.
     *
     * @param memoryBytes in the in-memory index of recent segments
     * @param storedBytes in the stored index
     */
    public record IndexSpacing(int memoryBytes, int storedBytes) {
        public IndexSpacing {
            check(memoryBytes >= 0 && storedBytes >= 0);
        }
    }

    /**
     * How the log uses its disk.
     *
     * @param flush when what was written is synced although nobody waits for it
     * @param hotBytes reads that start further than this before the end of the log return {@link ReadResult.Cold} first
     * @param synced true if records count for acknowledgements and the high watermark only once they are synced (B16),
     *     not as soon as they are written
     */
    public record Disk(Flush flush, long hotBytes, boolean synced) {
        public Disk {
            check(hotBytes >= 0);
        }
    }

    /**
     * When the log is synced in the background.
     *
     * @param bytes {@link SegmentLog#needsFlush} asks for a flush after this many unsynced bytes; the stored index is
     *     updated in the same steps
     * @param records the same by offsets ({@code flush.messages}); {@code Long.MAX_VALUE} for no limit
     * @param ms longest time in ms that a write waits for a sync ({@code flush.ms}); {@code Long.MAX_VALUE} for no limit
     */
    public record Flush(long bytes, long records, long ms) {
        public Flush {
            check(bytes >= 1 && records >= 1 && ms >= 0);
        }
    }

    public LogSettings {
        check(maxMessageBytes >= 0 && producerIdExpirationMs >= 1);
    }

    private static void check(boolean inRange) {
        if (!inRange) {
            throw new IllegalArgumentException("a log setting is out of range");
        }
    }

    public LogSettings withSegment(int bytes, long ms) {
        return withSegments(new Segments(bytes, ms));
    }

    public LogSettings withSegments(Segments changed) {
        return new LogSettings(changed, retention, compaction, maxMessageBytes, index, disk, producerIdExpirationMs);
    }

    public LogSettings withRetention(long ms, long bytes) {
        return new LogSettings(
                segments, new Retention(ms, bytes), compaction, maxMessageBytes, index, disk, producerIdExpirationMs);
    }

    public LogSettings withCompaction(Compaction changed) {
        return new LogSettings(segments, retention, changed, maxMessageBytes, index, disk, producerIdExpirationMs);
    }

    public LogSettings withMaxMessageBytes(int bytes) {
        return new LogSettings(segments, retention, compaction, bytes, index, disk, producerIdExpirationMs);
    }

    public LogSettings withIndexSpacing(int memoryBytes, int storedBytes) {
        IndexSpacing spacing = new IndexSpacing(memoryBytes, storedBytes);
        return new LogSettings(segments, retention, compaction, maxMessageBytes, spacing, disk, producerIdExpirationMs);
    }

    public LogSettings withFlushBytes(long bytes) {
        return withFlush(new Flush(bytes, disk.flush().records(), disk.flush().ms()));
    }

    public LogSettings withFlush(Flush flush) {
        return with(new Disk(flush, disk.hotBytes(), disk.synced()));
    }

    public LogSettings withHotBytes(long bytes) {
        return with(new Disk(disk.flush(), bytes, disk.synced()));
    }

    public LogSettings withSynced(boolean value) {
        return with(new Disk(disk.flush(), disk.hotBytes(), value));
    }

    private LogSettings with(Disk changed) {
        return new LogSettings(
                segments, retention, compaction, maxMessageBytes, index, changed, producerIdExpirationMs);
    }

    public LogSettings withProducerIdExpiration(long ms) {
        return new LogSettings(segments, retention, compaction, maxMessageBytes, index, disk, ms);
    }
}
