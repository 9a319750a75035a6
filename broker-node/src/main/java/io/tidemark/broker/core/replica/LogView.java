package io.tidemark.broker.core.replica;

import io.tidemark.model.Check;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochGuesses;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.Settlement;

/**
 * Tracks the offsets of the log as the replica knows them. Invariant: storedStart <= logStart <= highWatermark <= end
 * <= writtenEnd <= stagedEnd (R1.4).
 */
final class LogView {
    /** First readable offset. */
    private long logStart;
    /** The records below this offset are deleted, or only in the cold tier. May be below the log start. */
    private long localFrom;
    /**
     * Durable log start: after any crash the log starts there or above. It is what a follower reports to its leader,
     * and what a leader counts for itself (R3.27).
     */
    private long storedStart;
    /** Log end offset: all below it has returned from write (B22), and is synced if the topic asks for that (B16). */
    private long end;

    /** End of the records that have returned from write. Followers read up to here. */
    private long writtenEnd;
    /** End of the staged records: the next offset to assign. */
    private long stagedEnd;

    private long highWatermark;
    /** A high watermark of the last run. It was never synced, so no reader relies on it (B27). */
    private long committedBefore;

    private EpochHistory epochs;

    private final LogFacts facts;
    /** The guesses by which {@link #epochs} was last corrected. */
    private EpochGuesses applied = EpochGuesses.NONE;

    /** While the log ends below this offset, it lacks records that compaction has removed for later ones (G1.37). */
    private long completeFrom;

    /** Of the present leader epoch. */
    private SettledBound bound = SettledBound.UNKNOWN;

    LogView(long logStart, long end, long highWatermark, EpochHistory epochs, LogFacts facts) {
        this.logStart = logStart;
        this.storedStart = logStart;
        this.end = end;
        this.writtenEnd = end;
        this.stagedEnd = end;
        this.epochs = epochs;
        this.highWatermark = clamp(highWatermark);
        this.facts = facts;
        this.completeFrom = facts.completeFrom();
        this.committedBefore = Math.min(facts.committedBefore(), end);
        localStart(facts.localStart());
    }

    long logStart() {
        return logStart;
    }

    /** The first offset that the segments serve. */
    long localStart() {
        return Math.max(logStart, localFrom);
    }

    /** Only committed records leave the segments, so the high watermark is never lower. */
    void localStart(long offset) {
        Check.that(offset <= end, "local start lies within the log", offset, end);
        localFrom = offset;
        highWatermark = Math.max(highWatermark, offset);
    }

    long storedStart() {
        return storedStart;
    }

    long end() {
        return end;
    }

    long writtenEnd() {
        return writtenEnd;
    }

    long stagedEnd() {
        return stagedEnd;
    }

    /** True if no record waits for its write or its sync. */
    boolean allCounts() {
        return stagedEnd == end;
    }

    long highWatermark() {
        return highWatermark;
    }

    /** The highest offset below which this replica has reason to believe that its records are committed. */
    long knownCommitted() {
        return Math.max(highWatermark, committedBefore);
    }

    /** T3.9: the last stable offset. Every transaction that begins below it has a marker below the high watermark. */
    long stableOffset() {
        return Math.max(logStart, Math.min(highWatermark, facts.firstUnstable().applyAsLong(highWatermark)));
    }

    /** T3.11: the offset up to which a consumer may read. */
    long visibleEnd(boolean committed) {
        return committed ? stableOffset() : highWatermark;
    }

    EpochHistory epochs() {
        EpochGuesses latest = facts.guesses().get();
        if (!latest.learned().isEmpty() && !latest.equals(applied)) {
            epochs = latest.correct(epochs);
            applied = latest;
        }
        return epochs;
    }

    EpochGuesses guesses() {
        return facts.guesses().get();
    }

    /** G3.15: true if only a guess could tell whether a log that ends with this epoch at that offset diverges. */
    boolean cannotCompare(int epoch, long offset) {
        OffsetRange guessed = guesses().hidingEndOf(epochs(), epoch, logStart);
        return guessed != null && offset > Math.max(guessed.from(), logStart);
    }

    /** Returns where an epoch ends (R6.20). If that is guessed, returns the latest end that is possible (G3.15). */
    EpochAndOffset endOfEpoch(int epoch) {
        OffsetRange guessed = guesses().hidingEndOf(epochs(), epoch, logStart);
        return guessed == null ? epochs().endOffsetFor(epoch, writtenEnd) : new EpochAndOffset(epoch, guessed.to());
    }

    /** Returns the offset at which the records of all epochs below this one end. */
    long endBefore(int epoch) {
        for (EpochAndOffset entry : epochs().entries()) {
            if (entry.epoch() >= epoch) {
                return entry.offset();
            }
        }
        return end;
    }

    long completeFrom() {
        return completeFrom;
    }

    void completeFrom(long offset) {
        completeFrom = offset;
    }

    Settlement settlement() {
        return facts.settlement().get();
    }

    SettledBound bound() {
        return bound;
    }

    void bound(SettledBound lowest) {
        bound = lowest;
    }

    boolean incomplete() {
        return end < completeFrom;
    }

    /** R3.10: brings an offset into the range localStart .. end. */
    long clamp(long offset) {
        return Math.max(localStart(), Math.min(offset, end));
    }

    void stage(long newStagedEnd) {
        stagedEnd = newStagedEnd;
    }

    void written(long newEnd) {
        Check.that(newEnd >= end && newEnd <= stagedEnd, "written end lies between end and staged end", newEnd, end);
        end = newEnd;
        writtenEnd = Math.max(writtenEnd, newEnd);
    }

    void unsynced(long newEnd) {
        Check.that(newEnd >= writtenEnd && newEnd <= stagedEnd, "only staged records are written", newEnd, writtenEnd);
        writtenEnd = newEnd;
    }

    void highWatermark(long mark) {
        Check.that(mark >= logStart && mark <= end, "high watermark lies within the log", mark, end);
        highWatermark = mark;
    }

    void epochs(EpochHistory history) {
        epochs = history;
    }

    void logStart(long start) {
        Check.that(start <= end, "log start lies within the log", start, end);
        logStart = Math.max(logStart, start);
        highWatermark = Math.max(highWatermark, logStart);
    }

    /** The log start is durable up to {@code start}: a crash cannot lower it below that any more. */
    void startStored(long start) {
        storedStart = Math.max(storedStart, Math.min(start, logStart));
    }

    /** R3.12: the high watermark goes down with the log end offset. */
    void truncated(long start, long newEnd, EpochHistory history) {
        logStart = start;
        // A log is cut only where it is complete.
        completeFrom = 0;
        storedStart = Math.min(storedStart, start);
        end = newEnd;
        writtenEnd = newEnd;
        stagedEnd = newEnd;
        epochs = history;
        committedBefore = Math.min(committedBefore, newEnd);
        highWatermark = Math.max(start, Math.min(highWatermark, newEnd));
    }
}
