package io.tidemark.broker.storage.scrub;

import io.tidemark.broker.storage.compaction.Cleaner;
import io.tidemark.broker.storage.compaction.Pace;
import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.broker.storage.io.LogChangedException;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.BatchReader;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SealedSegment;
import java.io.IOException;
import java.util.Comparator;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads every sealed segment of a broker once per interval, the one with the oldest check first (G3.1). The work is
 * spread evenly: each {@link #plan} grants the share of all bytes that belongs to the time since the last one. Runs on
 * the thread of the cleaner, except {@link #offer}.
 */
public final class Scrubber {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    /** A tour takes four fifths of the interval, which leaves time for pauses. */
    private static final double SPEED = 1.25;
    /** A segment is read at this rate at least, because its space cannot be freed meanwhile. */
    private static final double LEAST_BYTES_PER_MS = 4_000;

    private static final long YIELD_NANOS = 100_000_000;

    private record Offer(Scrubbable partition, SealedLog log) {}

    /** @param ageMs the time since the last check, or else since the last record */
    private record Turn(Offer offer, SealedSegment segment, long ageMs) {}

    private final Cleaner.Host host;
    private final BooleanSupplier compacting;
    private final Pace pace = new Pace();
    private final Map<LogName, Offer> offers = new TreeMap<>();
    private final Queue<Turn> waiting =
            new PriorityQueue<>(Comparator.comparingLong(Turn::ageMs).reversed());
    private final LongAdder bytesRead = new LongAdder();
    private long intervalMs;
    /** The time since damaged segments were last searched again. */
    private long tourMs;

    private double bytesPerMs;
    /** Bytes that may be read before the next plan; negative after a large segment. */
    private double credit;
    /** Both are null between two segments. */
    private Turn turn;

    private BatchReader reader;
    private long overdueAtNanos;

    /** @param compacting true while the cleaner has work, which comes first unless a segment is overdue */
    public Scrubber(Cleaner.Host host, BooleanSupplier compacting) {
        this.host = host;
        this.compacting = compacting;
    }

    /** Returns the time between two plans, ms. */
    public static long planEveryMs(long intervalMs) {
        return Math.min(600_000, intervalMs / 20);
    }

    /** Offers the present state of a log for the next plan. Any thread may call this. */
    public void offer(Scrubbable partition, SealedLog log) {
        host.after(0, () -> offers.put(partition.name(), new Offer(partition, log)));
    }

    /** Orders the segments that were offered, and reads as many as belong to {@code elapsedMs} of the interval. */
    public void plan(long newIntervalMs, long elapsedMs) {
        intervalMs = newIntervalMs;
        tourMs += elapsedMs;
        waiting.clear();
        long bytes = 0;
        for (Offer offer : offers.values()) {
            try {
                bytes += queue(offer);
            } catch (IOException e) {
                failed(offer, e);
            }
        }
        offers.clear();
        tourMs %= intervalMs;
        bytesPerMs = SPEED * bytes / intervalMs;
        credit += bytesPerMs * elapsedMs;
        if (turn == null) {
            next();
        }
    }

    private long queue(Offer offer) throws IOException {
        long nowMs = host.wallMs();
        long bytes = 0;
        LongSummaryStatistics checks = new LongSummaryStatistics();
        for (SealedSegment segment : offer.log.segments()) {
            long checkedMs = segment.checkedMs();
            bytes += segment.size();
            if (segment.damaged()) {
                if (checkedMs != 0) {
                    // A restart forgets damage. The segment is then the first to be read.
                    checked(offer, segment, 0);
                } else if (tourMs >= intervalMs) {
                    // Damage that stays may grow.
                    offer.partition.suspect(offer.log, segment);
                }
                continue;
            }
            if (checkedMs > 0) {
                checks.accept(checkedMs);
            }
            long sinceMs = checkedMs < 0 ? segment.agesFromMs() : checkedMs;
            // A time in the future must not keep a segment from being read.
            long ageMs = checkedMs == 0 ? Long.MAX_VALUE : Math.abs(nowMs - sinceMs);
            boolean beingRead =
                    turn != null && turn.offer.partition == offer.partition && turn.segment.base() == segment.base();
            if (ageMs >= intervalMs / 10 && !beingRead) {
                waiting.add(new Turn(offer, segment, ageMs));
            }
        }
        offer.partition.progress(new Scrubbable.Progress(
                offer.log.segments().size(), (int) checks.getCount(), checks.getCount() == 0 ? -1 : checks.getMin()));
        return bytes;
    }

    private void next() {
        if (waiting.isEmpty()) {
            credit = Math.min(0, credit);
        } else if (credit > 0 || waiting.element().ageMs == Long.MAX_VALUE) {
            turn = waiting.remove();
            credit -= turn.segment.size();
            overdueAtNanos = host.nanoTime()
                    + Math.max(0, Math.min(planEveryMs(intervalMs), (long) (intervalMs / SPEED) - turn.ageMs))
                            * 1_000_000;
            host.after(0, this::slice);
        }
    }

    private void slice() {
        long startNanos = host.nanoTime();
        if (compacting.getAsBoolean() && startNanos - overdueAtNanos < 0) {
            host.after(YIELD_NANOS, this::slice);
            return;
        }
        long before = bytesRead();
        boolean more = false;
        try {
            more = read();
        } catch (DamagedLogException | LogChangedException e) {
            turn.offer.partition.suspect(turn.offer.log, turn.segment);
        } catch (IOException e) {
            failed(turn.offer, e);
        }
        long leastNanos = (long) ((bytesRead() - before) * 1e6 / Math.max(LEAST_BYTES_PER_MS, 2 * bytesPerMs));
        long pause = pace.pauseAfter(
                host.nanoTime() - startNanos, host.loopsLate(), turn.ageMs > intervalMs / SPEED, leastNanos);
        host.after(
                pause,
                more
                        ? this::slice
                        : () -> {
                            close();
                            next();
                        });
    }

    /** Reads one slice; returns false at the end of the segment. */
    private boolean read() throws IOException {
        if (reader == null) {
            reader = turn.offer.log.readPastCache(turn.segment);
        }
        // Reading is cheaper than compacting, so a slice is larger.
        for (long left = 4L * host.limits().sliceBytes(); left > 0; ) {
            BatchHeader header = reader.next();
            if (header == null) {
                checked(turn.offer, turn.segment, host.wallMs());
                return false;
            }
            left -= header.sizeInBytes();
            bytesRead.add(header.sizeInBytes());
        }
        return true;
    }

    private static void checked(Offer offer, SealedSegment segment, long wallMs) {
        segment.noteCheck(wallMs);
        offer.partition.checked(offer.log, segment, wallMs);
    }

    private static void failed(Offer offer, IOException problem) {
        if (!(problem instanceof LogChangedException)) {
            LOG.warn(
                    "[{}] the search for damage failed and is repeated later: {}",
                    offer.partition.name(),
                    problem.toString());
        }
    }

    /** The bytes that were read since the start. Any thread may call this. */
    public long bytesRead() {
        return bytesRead.sum();
    }

    /** Releases the segment that is being read. Others may call this only after the thread has ended. */
    public void close() {
        try {
            if (reader != null) {
                reader.close();
            }
        } catch (IOException e) {
            failed(turn.offer, e);
        }
        reader = null;
        turn = null;
    }
}
