package io.tidemark.broker.storage.compaction;

import com.google.common.math.LongMath;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.Removables;
import io.tidemark.broker.storage.log.Settling;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides for one round of compaction which tombstones and transaction markers {@link Sieve} removes (G1.11, G1.32). It
 * counts those that stay, to tell when another round is worthwhile. {@link Settling} explains the terms. Not
 * thread-safe.
 */
final class Purge {
    /** Some clients compute a record's time from the horizon in nanoseconds, which hold 292 years. */
    private static final long LONGEST_RETENTION_MS = TimeUnit.DAYS.toMillis(100 * 365);

    /** A round is due if it would remove this part of the log, as a divisor. */
    private static final int WORTH_A_ROUND = 20;

    /** Each round adds one horizon, but a client can write any. Further ones count as the latest. */
    private static final int MOST_HORIZONS = 64;

    /** Tombstones and markers that may go at the same time. The offset and the horizon are those of the first batch. */
    private record Group(long bytes, long offset, long horizonMs) {
        Group and(Group later) {
            return new Group(bytes + later.bytes, offset, horizonMs);
        }
    }

    private final Settling terms;
    private final long retentionMs;
    private final boolean keepsMarkers;
    private final long producerExpirationMs;

    /** The groups that stay, by the time from which they may go. */
    private final NavigableMap<Long, Group> left = new TreeMap<>();

    /** The same for the current segment, which is counted apart because it may be read twice. */
    private final NavigableMap<Long, Group> leftInSegment = new TreeMap<>();
    /** The base offset of the current segment; -1 if there is none. */
    private long segment = -1;

    private long purgedTo;

    /** Makes a round due for the markers that producers need, if nothing else does. */
    private Removables afterExpiry = Removables.NONE;

    Purge(Settling terms, LogSettings settings) {
        this.terms = terms;
        this.retentionMs = Math.min(settings.compaction().deleteRetentionMs(), LONGEST_RETENTION_MS);
        this.keepsMarkers = settings.compaction().keepsMarkers();
        this.producerExpirationMs = settings.producerIdExpirationMs();
    }

    /** Called before the batches of the segment with this base offset are counted, also if that happens again. */
    void enter(long base) {
        if (base != segment) {
            leftInSegment.forEach((fromMs, group) -> add(left, fromMs, group));
        }
        leftInSegment.clear();
        segment = base;
    }

    /**
     * True if all replicas are settled above this batch. A coordinator's tombstones of one batch depend on each other.
     */
    boolean covers(BatchHeader batch) {
        return batch.lastOffset() < terms.removableTo();
    }

    /** True if the tombstones or the marker of the batch go. */
    boolean takes(BatchHeader batch) {
        return covers(batch) && batch.hasHorizon() && terms.judgingMs() >= removableFromMs(batch);
    }

    /**
     * Returns the horizon that the batch has, or gets in this round. A tombstone that was copied with its horizon gets
     * a later one in the round that removes this log's values: a consumer may have read them a moment ago.
     */
    long horizonMs(BatchHeader batch) {
        long fromNowMs = terms.nowMs() + retentionMs;
        if (!batch.hasHorizon()) {
            return fromNowMs;
        }
        boolean settlesNow = terms.obstacle() < 0 && batch.lastOffset() >= terms.settledTo();
        return settlesNow && !batch.isControl() ? Math.max(batch.baseTimestamp(), fromNowMs) : batch.baseTimestamp();
    }

    private long removableFromMs(BatchHeader batch) {
        return batch.isControl() && !keepsMarkers ? 0 : horizonMs(batch);
    }

    void removed(long offset) {
        purgedTo = Math.max(purgedTo, offset + 1);
    }

    /** The offset behind the last tombstone, marker or aborted batch that was removed; 0 if none was. */
    long purgedTo() {
        return purgedTo;
    }

    /** Counts the tombstones or the marker of the batch, or the header of an aborted one. */
    void stays(BatchHeader batch, long bytes) {
        add(leftInSegment, removableFromMs(batch), new Group(bytes, batch.lastOffset(), horizonMs(batch)));
    }

    /** Notes a marker that is the last batch of its producer (G1.14). It never counts as overdue. */
    void staysForItsProducer(BatchHeader marker) {
        if (marker.baseOffset() < afterExpiry.offset()) {
            long expiredMs = LongMath.saturatedAdd(terms.nowMs(), producerExpirationMs);
            long dueMs = Math.max(expiredMs, removableFromMs(marker));
            afterExpiry = new Removables(0, marker.baseOffset(), Long.MAX_VALUE, dueMs);
        }
    }

    private static void add(NavigableMap<Long, Group> groups, long fromMs, Group group) {
        groups.merge(fromMs, group, Group::and);
        if (groups.size() > MOST_HORIZONS) {
            Group last = groups.pollLastEntry().getValue();
            groups.merge(groups.lastKey(), last, Group::and);
        }
    }

    /** Returns what stays after a round that has left {@code logBytes} below the offset {@code end}. */
    Removables left(long logBytes, long end) {
        enter(-1);
        if (left.isEmpty()) {
            // A follower's active segment may have settled batches of its leader.
            return end < terms.settledTo() ? Removables.unseenFrom(end) : afterExpiry;
        }
        Group first = left.firstEntry().getValue();
        long dueMs = LongMath.saturatedAdd(first.horizonMs, retentionMs);
        long bytes = 0;
        for (Map.Entry<Long, Group> group : left.entrySet()) {
            bytes += group.getValue().bytes;
            if (bytes >= logBytes / WORTH_A_ROUND) {
                dueMs = Math.min(dueMs, group.getKey());
            }
        }
        return new Removables(bytes, first.offset, first.horizonMs, Math.max(dueMs, left.firstKey()));
    }
}
