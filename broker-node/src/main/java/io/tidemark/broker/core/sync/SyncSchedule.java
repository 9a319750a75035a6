package io.tidemark.broker.core.sync;

import io.tidemark.model.Check;
import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * Decides which log of one event loop and one disk is synced when, so that no write stays unsynced for longer than a
 * bound (G2.9). Times are monotonic milliseconds.
 *
 * <pre>
 *   writes     x  x x   x    x  x              x
 *   syncs    |------------S------------S------------S-------------
 *                         |&lt;- period -&gt;|                         no write, no sync
 * </pre>
 *
 * A period is four fifths of the bound, which leaves a fifth for the sync itself. Each log has a fixed place in the
 * period, so logs that are written together do not load the disk together.
 *
 * <p>Two limits come before the bound: the syncs that begin in a second, and those in progress. With too many logs or
 * a slow disk the logs wait in the order in which they were due, so the time grows and the cost does not.
 *
 * @param <L> stands for a log
 */
public final class SyncSchedule<L> {
    /** The most syncs that begin in a second, on one disk and on one loop. */
    static final int MOST_PER_SECOND = 250;

    /** Syncs that run at once share the commits of the file system's journal. More would only wait for a thread. */
    static final int MOST_RUNNING = 4;

    /** The places in a period. The logs of one place share a wake-up of the loop. */
    private static final int PLACES = 40;

    /** Syncs that the rate holds back begin at multiples of this time, for the same reason. */
    private static final long BATCH_MS = 100;

    /** The rate that was not used is saved for this long, because the places have unequal numbers of logs. */
    private static final long SAVED_MS = 1_000;

    /** The golden section of 2^32, which spreads consecutive keys evenly. */
    private static final int GOLDEN = 0x9E3779B9;

    private record Waiting<L>(L log, long dueMs) {}

    private final PriorityQueue<Waiting<L>> waiting = new PriorityQueue<>(Comparator.comparingLong(Waiting::dueMs));
    private final long periodMs;
    private final long placeMs;
    /** The time between two syncs at the highest rate. */
    private final long gapMs;

    /** The time from which the rate allows the next sync. */
    private long allowedMs = Long.MIN_VALUE / 2;

    private int running;

    /**
     * @param boundMs the longest time from a write to the end of its sync
     * @param loops the event loops of the broker, which share the rate of the disk
     * @param disks the disks of the broker, which share the rate of the loop
     */
    public SyncSchedule(long boundMs, int loops, int disks) {
        Check.that(boundMs > 0, "the bound for unsynced writes is positive");
        this.periodMs = Math.max(1, boundMs * 4 / 5);
        this.placeMs = Math.max(1, periodMs / PLACES);
        this.gapMs = 1_000L * Math.max(loops, disks) / MOST_PER_SECOND;
    }

    /**
     * Adds a log, until {@link #take} returns it.
     *
     * @param key chooses the log's place in the period
     * @param writtenMs the time of its oldest unsynced write
     */
    public void add(L log, int key, long writtenMs) {
        long place = (Integer.toUnsignedLong(key * GOLDEN) * (periodMs / placeMs)) >>> Integer.SIZE;
        waiting.add(new Waiting<>(log, writtenMs + periodMs - Math.floorMod(writtenMs - place * placeMs, periodMs)));
    }

    /** Returns when the next sync may begin; {@link Long#MAX_VALUE} if no log waits, or if a sync must end first. */
    public long nextDeadlineMs() {
        if (waiting.isEmpty() || running >= MOST_RUNNING) {
            return Long.MAX_VALUE;
        }
        long dueMs = waiting.element().dueMs();
        return allowedMs <= dueMs ? dueMs : allowedMs + Math.floorMod(-allowedMs, BATCH_MS);
    }

    /** Removes and returns a log whose sync may begin now, or null. Only {@link #began} counts for the limits. */
    public L take(long nowMs) {
        return nextDeadlineMs() <= nowMs ? waiting.remove().log() : null;
    }

    /** Counts a sync that has begun. {@link #ended} must follow, whatever its outcome. */
    public void began(long nowMs) {
        running++;
        allowedMs = Math.max(allowedMs, nowMs - SAVED_MS) + gapMs;
    }

    public void ended() {
        running--;
    }
}
