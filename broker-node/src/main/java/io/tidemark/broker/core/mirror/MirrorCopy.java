package io.tidemark.broker.core.mirror;

import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorProgress.Cause;
import io.tidemark.model.metadata.MirrorProgress.Stop;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.RackSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Decides how the leader of a mirrored partition copies its source: what it asks, what it appends, and when it stops. It reads
 * the {@link Replica} and never changes it. It lives for as long as one broker leads the partition.
 *
 * <pre>
 *   Records   --batches--------------------------------&gt; Records, at the new end (M9)
 *   Records   --the epoch changes inside a gap---------&gt; EpochEnd, then the same Records (M12)
 *   Records   --the logs diverge-----------------------&gt; EpochEnd until the offset is exact, then stopped (M16)
 *   Records   --a gap in a late copy-------------------&gt; Records, in turns with those of a {@link Doubt} (M20)
 *   Records   --damage, or a missed tombstone----------&gt; stopped
 *   Records   --OFFSET_OUT_OF_RANGE--------------------&gt; Bounds
 *   Bounds    --the source starts above this log-------&gt; Records, at that start once it is believed (M13)
 *   Bounds    --the source ends below this log---------&gt; stopped
 *   stopped   --time-----------------------------------&gt; Records; a sound answer ends the stop (M17)
 * </pre>
 */
public final class MirrorCopy {
    /** The pause before a question is repeated whose last answer has changed nothing. */
    private static final long REPEAT_MS = 500;
    /** Followers that never reach the leader's end would leave the ISR, so the leader waits for them after this time. */
    private static final long AHEAD_MS = 1_000;
    /** The most offsets that one response may add. The fillers for them take 2 MB. */
    private static final long LONGEST_STEP = 1L << 46;

    private final Replica replica;
    private final CopyLimits limits;
    private final SourceStart start;
    private final SourceEpochs epochs = new SourceEpochs();
    private final SourceDelay delay = new SourceDelay();
    private final SourceGap gap = new SourceGap();
    private final Doubt doubt = new Doubt();
    private final OpenStretch openStretch;
    private final BooleanSupplier hasOpenTransaction;
    private CopyTerms terms;

    /** The question that comes before the next fetch, or null. */
    private SourceQuestion question;
    /** True if {@link #question} looks for the offset at which the logs diverge. */
    private boolean diverging;
    /**
     * True once the source has accepted a fetch at the end of this log. A divergence that an earlier leader has found
     * is then out of date.
     */
    private boolean continued;

    private long notBeforeMs = Long.MIN_VALUE;
    private long contactMs = Long.MIN_VALUE;
    private Stop stop;
    /** The problem that the fetcher has reported, or null. */
    private Stop trouble;
    /** The source's log start offset, if the next fetch may begin there and skip the offsets below; else 0. */
    private long skipTo;
    /** The offset up to which the copy last skipped deleted records. The log start offset rises to it at once. */
    private long skipped;

    private long lostOffsets;
    /** A log end offset whose epoch the source cannot compare, or -1. */
    private long incomparable = -1;
    /** The epoch of a batch that had to wait for a higher leader epoch, or -1 (M11). */
    private int awaitedEpoch = -1;
    /** The time at which that batch is fetched again in any case, because its epoch may have been damaged. */
    private long awaitedUntilMs;
    /** The bytes appended since the high watermark was last at the log end offset, and the times of the first and the last. */
    private long aheadBytes;

    private long aheadFromMs;
    private long aheadToMs;

    /** @param hasOpenTransaction tells whether the log has one at its end */
    public MirrorCopy(
            Replica replica, BooleanSupplier hasOpenTransaction, CopyLimits limits, CopyTerms terms, long wallMs) {
        this.hasOpenTransaction = hasOpenTransaction;
        this.replica = replica;
        this.limits = limits;
        this.terms = terms;
        this.lostOffsets = terms.earlier().lostOffsets();
        this.start = new SourceStart(limits.believeStartMs());
        this.openStretch = new OpenStretch(wallMs);
        long noted = Math.max(replica.logStart(), terms.caughtUpEnd());
        if (terms.late(wallMs) && replica.stagedEnd() > noted) {
            // Only a copy that has never caught up with records passes a gap inside a transaction.
            doubt.probe(noted, replica.stagedEnd(), terms.caughtUpEnd() > 0 ? Doubt.NEVER : noted);
        }
    }

    /** Takes the current terms, and the time of the last response of a fetch session, which omits idle partitions. */
    public void review(CopyTerms current, long sessionContactMs, long nowMs) {
        terms = current;
        awaitedEpoch = nowMs < awaitedUntilMs ? awaitedEpoch : -1;
        contactMs = Math.max(contactMs, sessionContactMs);
        if (follows() && localObstacle() == null && replica.stagedEnd() >= delay.sourceHighWatermark()) {
            start.heldUntil(contactMs);
        }
        resumeDoubt();
    }

    // ---- questions ----

    /** Returns the next question; null during a pause. */
    public SourceQuestion next(long nowMs) {
        boolean ahead = replica.highWatermark() < replica.stagedEnd()
                && (aheadBytes >= limits.aheadBytes() || aheadToMs - aheadFromMs >= AHEAD_MS);
        boolean held = doubt.missed() || doubt.stretch() != null;
        return ahead || held || nowMs < notBeforeMs || localObstacle() != null ? null : open();
    }

    /** Returns the only question whose answer counts now. */
    private SourceQuestion open() {
        long end = replica.stagedEnd();
        if (question != null) {
            return question;
        } else if (doubt.question() != null) {
            return doubt.question();
        }
        return skipTo > end
                ? new SourceQuestion.Records(skipTo, -1)
                : new SourceQuestion.Records(end, end == incomparable ? -1 : lastEpoch());
    }

    /**
     * Returns the lowest epoch that a leader of the source may have. An earlier leader is out of date, and would take the
     * batches that it lacks for a divergence (M16).
     */
    public int lowestSourceEpoch() {
        return Math.max(lastEpoch(), terms.takeoverEpoch());
    }

    /** Returns the leader epoch of the last batch; -1 if the log has none above its start (M16). */
    private int lastEpoch() {
        return replica.stagedEnd() > replica.logStart() ? replica.epochs().latestEpoch() : -1;
    }

    private String localObstacle() {
        PartitionState state = replica.state();
        if (state.copy().cutAt() != CopyState.NO_TRUNCATION) {
            return "the controllers to note its rewind";
        } else if (state.underMinIsr()) {
            return "its ISR to reach "
                    + (state.isr().size() < state.minIsr() ? ClusterImage.MIN_ISR_KEY : RackSettings.MIN);
        }
        return awaitedEpoch >= state.leaderEpoch() ? "a leader epoch above that of the source" : null;
    }

    // ---- answers ----

    /** Returns false for an answer that is out of date. */
    private boolean accepts(SourceQuestion asked, long nowMs) {
        contactMs = nowMs;
        trouble = null;
        if (!asked.equals(open()) || doubt.missed() || doubt.stretch() != null) {
            return false;
        }
        question = null;
        return true;
    }

    /**
     * Takes a response without an error, and returns the ranges that the replica must append now.
     *
     * @param batches one range for each batch
     */
    public List<FetchedRange> fetched(
            SourceQuestion.Records asked,
            long highWatermark,
            long logStart,
            List<FetchedRange> batches,
            long nowMs,
            long wallMs) {
        if (!accepts(asked, nowMs) || !isPossible(logStart, highWatermark, nowMs)) {
            return List.of();
        } else if (doubt.question() != null) {
            readAgain(highWatermark, batches, nowMs);
            return List.of();
        } else if (knownDivergence() >= 0 && (asked.lastEpoch() < 0 || logStart >= asked.offset())) {
            // The source had no batch to compare the epoch with, so its answer does not prove that the logs agree.
            divergesAt(knownDivergence(), nowMs);
            return List.of();
        }
        continued = true;
        long end = replica.stagedEnd();
        boolean skips = asked.offset() > end;
        start.named(logStart, nowMs);
        if (skips && logStart < asked.offset()) {
            skipTo = 0;
            return List.of();
        }
        delay.named(highWatermark, replica.highWatermark(), nowMs);
        // A response that was too full for the partition says nothing about its next batch.
        if (!batches.isEmpty() || highWatermark <= asked.offset() || hasDiverged()) {
            stop = null;
        }
        if (localObstacle() != null || !inOrder(asked.offset(), highWatermark, batches, nowMs)) {
            return List.of();
        }
        if (terms.compacted()) {
            openStretch.beforeAppend(end, hasOpenTransaction.getAsBoolean(), terms.tombstonesMs(), wallMs);
        }
        List<FetchedRange> ranges = skips && highWatermark <= asked.offset() && batches.isEmpty()
                ? List.of(FetchedRange.filler(
                        end, asked.offset(), Math.max(0, replica.epochs().latestEpoch())))
                : admitted(asked.offset(), vouchedFor(batches, highWatermark), nowMs, wallMs);
        if (!ranges.isEmpty()) {
            if (skips) {
                lostOffsets += end == 0 ? 0 : asked.offset() - end;
                skipped = asked.offset();
            }
            countAhead(ranges, nowMs);
        }
        long nextEnd = ranges.isEmpty() ? end : ranges.getLast().to();
        if (doubt.exists() && follows() && question == null && nextEnd == highWatermark) {
            doubt.resume(replica.logStart(), nextEnd);
        }
        return ranges;
    }

    /**
     * Takes a response that had room for a batch and brought none, and returns the fillers to append. Only a compacted log
     * can end in a gap. Any other may be tiered, and then answers like this while its store is busy.
     */
    public List<FetchedRange> foundNothing(SourceQuestion.Records asked, int leaderEpoch, long nowMs, long wallMs) {
        long to = delay.sourceHighWatermark();
        boolean lasting = terms.compacted()
                && follows()
                && to > asked.offset()
                && gap.seenForMs(asked.offset(), to, leaderEpoch, nowMs) >= limits.believeStartMs();
        return lasting
                ? fetched(asked, to, start.latest(), List.of(FetchedRange.filler(to, to, leaderEpoch)), nowMs, wallMs)
                : List.of();
    }

    /** Returns false, and pauses, if no log that continues this one can have these bounds. */
    private boolean isPossible(long logStart, long highWatermark, long nowMs) {
        boolean possible = logStart <= highWatermark && highWatermark <= replica.stagedEnd() + LONGEST_STEP;
        if (!possible) {
            askAgain("the source names the impossible offsets " + logStart + " to " + highWatermark, nowMs);
        }
        return possible;
    }

    /** Leaves out a last batch whose offset or epoch jumps. The next response has it with its successor, which shows damage. */
    private static List<FetchedRange> vouchedFor(List<FetchedRange> batches, long highWatermark) {
        int last = batches.size() - 1;
        boolean doubtful = last > 0
                && batches.get(last).to() != highWatermark
                && (batches.get(last).from() > batches.get(last - 1).to()
                        || batches.get(last).epoch() > batches.get(last - 1).epoch());
        return doubtful ? batches.subList(0, last) : batches;
    }

    /**
     * Returns false, and stops the copy, if offsets or epochs are out of order. No checksum covers them, and damage
     * there must not pass for a gap.
     */
    private boolean inOrder(long offset, long highWatermark, List<FetchedRange> batches, long nowMs) {
        long end = offset;
        int epoch = replica.epochs().latestEpoch();
        for (FetchedRange batch : batches) {
            boolean overlaps = end == offset ? batch.to() <= end : batch.from() < end;
            if (overlaps || batch.epoch() < epoch || batch.from() > Math.max(end, highWatermark)) {
                damaged(end, "has an offset or a leader epoch that is out of order", nowMs);
                return false;
            }
            end = batch.to();
            epoch = batch.epoch();
        }
        return true;
    }

    /** Returns the batches up to the first that must wait, with fillers between them. */
    private List<FetchedRange> admitted(long offset, List<FetchedRange> batches, long nowMs, long wallMs) {
        List<FetchedRange> ranges = new ArrayList<>(batches.size());
        long end = replica.stagedEnd();
        int epoch = replica.epochs().latestEpoch();
        for (FetchedRange batch : batches) {
            if (batch.epoch() >= replica.state().leaderEpoch()) {
                awaitedEpoch = batch.epoch();
                awaitedUntilMs = nowMs + limits.retryMs();
                break;
            }
            if ((batch.thinned() || batch.from() > Math.max(end, offset)) && !takesGap(end, nowMs, wallMs)) {
                break;
            }
            if (batch.from() > end) {
                question = epochs.fill(new EpochAndOffset(epoch, end), batch, start.latest(), ranges);
                if (question != null) {
                    break;
                }
            }
            if (batch.to() > batch.from()) {
                ranges.add(batch.restFrom(end));
            }
            end = batch.to();
            epoch = batch.epoch();
        }
        return ranges;
    }

    /**
     * Returns false, and stops, if the copy must not pass the offsets from {@code at} on, which the source has
     * compacted (M20). A missed tombstone or marker matters only to records of earlier responses, since one response
     * shows one state of the log.
     */
    private boolean takesGap(long at, long nowMs, long wallMs) {
        if (replica.stagedEnd() == replica.logStart() || !(terms.late(wallMs) || terms.hasLost(at))) {
            return true;
        }
        // A copy that has caught up may have readers, who would take a later marker for that of the open transaction.
        if (terms.hasLost(at) || (terms.caughtUpEnd() > 0 && hasOpenTransaction.getAsBoolean())) {
            stopAsLate(at, nowMs);
            return false;
        }
        doubt.raise(replica.stagedEnd(), openStretch.markersMayLackFrom());
        return true;
    }

    private void countAhead(List<FetchedRange> ranges, long nowMs) {
        if (replica.highWatermark() == replica.stagedEnd()) {
            aheadBytes = 0;
            aheadFromMs = nowMs;
        }
        aheadToMs = nowMs;
        for (FetchedRange range : ranges) {
            aheadBytes += range.size();
        }
    }

    /** Takes a response that names the source's last epoch at or below the asked one, and its end. */
    public void diverged(SourceQuestion.Records asked, EpochAndOffset sourceEnd, long logStart, long nowMs) {
        if (!accepts(asked, nowMs)) {
            return;
        }
        if (logStart >= asked.offset() && knownDivergence() < 0) {
            // The log may end with the fillers of a skip, whose epoch is a guess.
            incomparable = asked.offset();
        } else {
            compare(sourceEnd, logStart, nowMs);
        }
    }

    public void epochEnded(SourceQuestion.EpochEnd asked, EpochAndOffset sourceEnd, long nowMs) {
        if (!accepts(asked, nowMs)) {
            return;
        }
        if (diverging) {
            compare(sourceEnd, -1, nowMs);
        } else {
            epochs.answered(asked, sourceEnd);
        }
    }

    /**
     * Goes back to an epoch that both logs have. A follower would truncate at each of these steps (R6.30).
     *
     * @param sourceStart the log start offset in the same answer, or -1
     */
    private void compare(EpochAndOffset sourceEnd, long sourceStart, long nowMs) {
        EpochAndOffset ours = replica.epochs().endOffsetFor(sourceEnd.epoch(), replica.stagedEnd());
        long common = Math.min(ours.offset(), sourceEnd.offset());
        diverging = !ours.isUndefined() && ours.epoch() < sourceEnd.epoch();
        if (diverging) {
            question = new SourceQuestion.EpochEnd(ours.epoch());
        } else if (ours.isUndefined()) {
            askAgain("the source cannot tell where its log differs from the copy's", nowMs);
        } else if (sourceStart >= 0 && common > Math.max(sourceStart, replica.logStart())) {
            // This offset is exact. An earlier note may be lower: an election right after a forced switch can move it.
            stopAsDiverged(common, nowMs);
        } else {
            divergesAt(common, nowMs);
        }
    }

    public void outOfRange(SourceQuestion.Records asked, long nowMs) {
        if (accepts(asked, nowMs)) {
            skipTo = 0;
            doubt.pause();
            question = new SourceQuestion.Bounds();
        }
    }

    public void bounds(long earliest, long latest, long nowMs) {
        if (!accepts(new SourceQuestion.Bounds(), nowMs) || !isPossible(earliest, latest, nowMs)) {
            return;
        }
        long end = replica.stagedEnd();
        if (latest < end) {
            divergesAt(latest, nowMs);
        } else if (knownDivergence() >= 0) {
            divergesAt(knownDivergence(), nowMs);
        } else if (earliest > end) {
            start.named(earliest, nowMs);
            delay.named(latest, replica.highWatermark(), nowMs);
            overtaken(end, earliest, nowMs);
        } else if (!doubt.skipTo(earliest)) {
            // Converted batches have the epoch 0, and their source may have no history of epochs at all (M14).
            incomparable = lastEpoch() == 0 ? end : -1;
            askAgain(
                    "the source refuses to continue at offset " + end + " after the leader epoch " + lastEpoch(),
                    nowMs);
        }
    }

    /**
     * Handles a source that has deleted records beyond the end of the copy (M13). A new copy begins at the source's log
     * start offset at once. Any other waits until the source has kept that offset for a while, and then skips to it, or
     * stops if the topic is protected.
     */
    private void overtaken(long end, long earliest, long nowMs) {
        if (end > 0 && start.believed(terms) <= end) {
            notBeforeMs = nowMs + REPEAT_MS;
        } else if (end > 0 && terms.protectedTopic()) {
            String reason = "the source has deleted the offsets " + end + " to " + (earliest - 1)
                    + " before they were copied, and a topic with deletion.protection does not skip them;"
                    + " set that to false here to go on without them";
            stop(new Stop(Cause.OVERTAKEN, reason, -1, false), nowMs);
        } else {
            skipTo = earliest;
        }
    }

    // ---- the second reading (M20) ----

    /** Takes the answer to the question of the {@link Doubt}. New records of the source come first. */
    private void readAgain(long highWatermark, List<FetchedRange> batches, long nowMs) {
        delay.named(highWatermark, replica.highWatermark(), nowMs);
        doubt.pause();
        if (!batches.isEmpty()) {
            doubt.answered(batches, highWatermark);
        }
        resumeDoubt();
    }

    /** Gives the next fetch to the second reading, if one is due and the copy has all that the source has named. */
    public void resumeDoubt() {
        if (doubt.exists() && follows() && question == null && replica.stagedEnd() == delay.sourceHighWatermark()) {
            doubt.resume(replica.logStart(), replica.stagedEnd());
        }
    }

    /** Returns the offsets that must be compared with the last response before anything else is asked; or null. */
    public Doubt.Stretch stretch() {
        return doubt.stretch();
    }

    /** Takes the result for the {@link #stretch}; null if the copy could not be read. */
    public void compared(Doubt.Compared found, long nowMs) {
        if (doubt.compared(found)) {
            resumeDoubt();
        }
        if (doubt.missed()) {
            String reason = "the source has removed a tombstone or a transaction marker before it was copied,"
                    + " so the copy keeps records that the source has deleted";
            stop(new Stop(Cause.LATE, reason, -1, true), nowMs);
        }
    }

    /** True if a later {@link #stretch} may need the keys of the last one. */
    public boolean comparesKeys() {
        return doubt.isInPass();
    }

    /**
     * True while the copy may have missed a tombstone or a marker. It must not compact then, because that would remove
     * the records by which {@link Doubt} finds out.
     */
    public boolean isDoubted() {
        return doubt.exists();
    }

    // ---- stops ----

    private void stopAsLate(long end, long nowMs) {
        String reason = "the copy has "
                + (terms.hasLost(end) ? "lost records" : "been behind for longer than delete.retention.ms")
                + ", and the source has compacted the records from offset " + end
                + " on, so deleted keys could stay for ever";
        stop(new Stop(Cause.LATE, reason, -1, true), nowMs);
    }

    private void divergesAt(long offset, long nowMs) {
        // The source's answer rises with its log start offset.
        stopAsDiverged(knownDivergence() >= 0 ? Math.min(offset, knownDivergence()) : offset, nowMs);
    }

    private void stopAsDiverged(long offset, long nowMs) {
        String reason = "the source lacks the records at the offsets " + offset + " to " + (replica.stagedEnd() - 1)
                + ", which the copy has";
        stop(new Stop(Cause.DIVERGED, reason, offset, false), nowMs);
    }

    /** Returns the offset at which this leader or an earlier one has seen the logs diverge, or -1. */
    private long knownDivergence() {
        if (hasDiverged()) {
            return stop.cutAt();
        }
        long noted = terms.earlier().divergedAt();
        return continued || noted >= replica.stagedEnd() ? -1 : noted;
    }

    private void askAgain(String reason, long nowMs) {
        notBeforeMs = nowMs + REPEAT_MS;
        trouble(Cause.SOURCE_FAILS, reason);
    }

    private boolean hasDiverged() {
        return stop != null && stop.cause() == Cause.DIVERGED;
    }

    /** Stops before a batch that cannot be stored. It is never skipped, because another replica of the source may have it whole. */
    public void damaged(long offset, String fault, long nowMs) {
        stop(new Stop(Cause.DAMAGED, "the source's batch at offset " + offset + " " + fault, -1, false), nowMs);
    }

    private void stop(Stop reason, long nowMs) {
        stop = reason;
        doubt.pause();
        notBeforeMs = nowMs + limits.retryMs();
    }

    /** Notes a problem that the fetcher has found and retries by itself. A null cause ends it, and so does any answer. */
    public void trouble(Cause cause, String reason) {
        trouble = cause == null ? null : new Stop(cause, reason, -1, cause != Cause.SOURCE_FAILS);
    }

    /**
     * Returns the reason why the partition is not copied, or null.
     *
     * @param lowestTruncation the log cannot be truncated below this offset, up to which it is compacted (G1.37) or
     *     tiered (H8)
     */
    public Stop obstacle(long lowestTruncation) {
        if (stop == null || (trouble != null && trouble.anew())) {
            return trouble;
        }
        return hasDiverged() && stop.cutAt() < lowestTruncation
                ? new Stop(stop.cause(), stop.reason(), stop.cutAt(), true)
                : stop;
    }

    private boolean follows() {
        return stop == null && trouble == null && !diverging;
    }

    // ---- deletion and progress ----

    /** Returns the event that raises the log start offset towards the source's; null if none is due (M13). */
    public ReplicaEvent dueDeletion() {
        long wanted = follows() && !terms.protectedTopic() ? Math.max(skipped, start.believed(terms)) : skipped;
        long target = Math.min(wanted, replica.highWatermark());
        return target > replica.logStart() ? new ReplicaEvent.SourceDeleted(target) : null;
    }

    /** Returns the offset below which the copy's own retention may delete. */
    public long retentionLimit() {
        return terms.protectedTopic() && follows() ? replica.highWatermark() : 0;
    }

    public long lostOffsets() {
        return lostOffsets;
    }

    /** @param lackingRoom the room that the copy waits for, in words; or null */
    public MirrorProgress.Source source(String lackingRoom, long sessionContactMs, long nowMs) {
        long lastContactMs = Math.max(contactMs, sessionContactMs);
        String waitsFor = lackingRoom != null ? lackingRoom : localObstacle();
        if (waitsFor == null && follows() && start.latest() > Math.max(skipTo, replica.stagedEnd())) {
            waitsFor = "the source to confirm that it has deleted the records below offset " + start.latest();
        }
        if (doubt.exists() && stop == null) {
            waitsFor = MirrorProgress.Source.withComparison(waitsFor);
        }
        return new MirrorProgress.Source(
                diverging || hasDiverged() ? -1 : delay.sourceHighWatermark(),
                start.latest() > replica.logStart() && !terms.protectedTopic() ? start.latest() : -1,
                delay.delayMs(replica.highWatermark(), nowMs),
                lastContactMs == Long.MIN_VALUE ? -1 : Math.max(0, nowMs - lastContactMs),
                lostOffsets,
                waitsFor);
    }
}
