package io.tidemark.broker.health.lag;

import io.tidemark.model.GroupPace;
import io.tidemark.model.GroupPace.State;

/**
 * Remembers enough of a group's samples in one partition to tell a stuck consumer from a slow one. {@link LagRound}
 * adds each sample with {@link #then}, and takes the verdict from {@link #pace}. Pure, and of constant size.
 *
 * <p>Only offsets count, so a repeated commit is no progress. Rates are taken between samples that show progress: the
 * time since the last commit would make a consumer that commits rarely look slow.
 *
 * @param span null until the group was seen to advance or to be caught up
 */
record OffsetTrail(Seen last, Standstill still, Rhythm rhythm, Span span) {
    /** No shorter standstill counts as stuck. */
    private static final long STUCK_MS = 60_000;
    /** Rates cover one to two times this, or the time between two commits if that is longer. */
    private static final long SPAN_MS = 60_000;

    private static final long SHORTEST_SPAN_MS = 10_000;
    /** A sample may show a commit that is an interval old, so a delay up to this means nothing. */
    private static final long BLUR_MS = LagSampler.INTERVAL_MS + 5_000;
    /** A group that reads this share of the writes keeps its distance. */
    private static final double KEEPS_UP = 0.98;

    /**
     * One sample.
     *
     * @param atMs on a monotonic clock
     * @param records and {@code held}: see {@link io.tidemark.model.Lag}
     * @param unfinished the records that a share group has yet to finish; Long.MAX_VALUE for other groups
     */
    record Seen(long atMs, long committed, long end, long records, long unfinished, boolean held, boolean members) {
        /** The number of offsets that the group is done with. */
        long done() {
            return end - records;
        }
    }

    /** The time without progress, which may have begun earlier than {@code since} if {@code atLeast} is true. */
    record Standstill(Seen since, boolean atLeast) {}

    /** The lengths of the last two standstills that ended in progress. One long one is an incident, two are a habit. */
    record Rhythm(long lastMs, long earlierMs) {
        boolean explains(long stillMs) {
            return stillMs <= Math.max(BLUR_MS, 2 * Math.min(lastMs, earlierMs));
        }

        boolean stuckAfter(long stillMs) {
            return stillMs >= STUCK_MS && !explains(stillMs);
        }
    }

    /** The samples between which rates are taken; {@code next} will replace {@code from}. */
    record Span(Seen from, Seen next, Seen to) {
        static Span at(Seen seen) {
            return new Span(seen, seen, seen);
        }

        Span until(Seen seen) {
            return seen.atMs - next.atMs >= SPAN_MS ? new Span(next, seen, seen) : new Span(from, next, seen);
        }

        long ms() {
            return to.atMs - from.atMs;
        }
    }

    static OffsetTrail of(Seen first) {
        return new OffsetTrail(
                first, new Standstill(first, true), new Rhythm(0, 0), first.records == 0 ? Span.at(first) : null);
    }

    OffsetTrail then(Seen now) {
        Standstill anew = new Standstill(now, now.atMs - last.atMs > 2 * BLUR_MS);
        if (now.committed < last.committed || now.end < last.end) {
            // The group was moved back, or the log was truncated.
            return new OffsetTrail(now, anew, rhythm, null);
        }
        // Operators move offsets while a group has no members, and that is not reading.
        Span kept = now.members == last.members ? span : null;
        boolean advanced = advancedIn(now);
        if (!advanced && now.records > 0) {
            boolean becameReadable = last.records == 0 || (last.held && !now.held);
            return new OffsetTrail(now, becameReadable ? anew : still, rhythm, kept);
        }
        long stillMs = now.atMs - still.since.atMs;
        Rhythm learned = advanced && last.records > 0 ? new Rhythm(stillMs, rhythm.lastMs) : rhythm;
        return new OffsetTrail(
                now, anew, learned, kept == null || learned.stuckAfter(stillMs) ? Span.at(now) : kept.until(now));
    }

    /**
     * A share group also advances if it finishes records behind its start offset. Its unfinished records are counted
     * before the end offset is read, so only the end offset of the sample before proves that.
     */
    private boolean advancedIn(Seen now) {
        return now.committed > last.committed || last.end - now.unfinished > still.since.done();
    }

    /** Returns the verdict at the time of the last sample. */
    GroupPace pace() {
        if (last.records == 0) {
            return new GroupPace(State.CAUGHT_UP, last.committed, 0, false, null, null);
        } else if (rhythm.stuckAfter(stillMs())) {
            return verdict(last.held ? State.HELD : last.members ? State.STUCK : State.STOPPED, null, null);
        } else if (!rhythm.explains(stillMs())
                || span == null
                || span.ms() < SHORTEST_SPAN_MS
                || span.to.done() <= span.from.done()) {
            return verdict(State.WAITING, null, null);
        }
        double read = 1e3 * (span.to.done() - span.from.done()) / span.ms();
        double written = 1e3 * (span.to.end - span.from.end) / span.ms();
        // A group that has read up to an open transaction could not have been faster.
        boolean slow =
                read < KEEPS_UP * written && span.to.records > Math.max(1, written * BLUR_MS / 1e3) && !last.held;
        return verdict(slow ? State.SLOW : State.READING, read, written);
    }

    private long stillMs() {
        return last.atMs - still.since.atMs;
    }

    private GroupPace verdict(State state, Double read, Double written) {
        return new GroupPace(state, last.committed, stillMs(), still.atLeast, read, written);
    }
}
