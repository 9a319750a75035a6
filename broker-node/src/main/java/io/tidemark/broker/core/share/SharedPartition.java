package io.tidemark.broker.core.share;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The records of one partition as one share group sees them, while one broker leads it without a break. This is
 * the part of a {@link ShareLeader} that chooses, locks and finishes records, and gets the events about them. Other
 * packages can only ask it questions.
 *
 * <pre>
 *   available  --acquired: one more delivery--------------------------&gt; held
 *   available  --the log has no record for the group there------------&gt; archived
 *   available  --the log starts above it------------------------------&gt; archived
 *   held       --accepted---------------------------------------------&gt; acknowledged
 *   held       --released, lock expired or session over---------------&gt; available; exhausted without a delivery left
 *   held       --rejected---------------------------------------------&gt; rejected
 *   held       --acknowledged as a gap--------------------------------&gt; archived
 *   rejected, exhausted  --dead letter written, or none is wanted-----&gt; archived
 * </pre>
 *
 * Without a delivery limit, a record that has failed often is available only after a pause ({@link Retries}).
 * Every change takes effect at once and is never taken back (Q4.9). Not thread-safe.
 */
public final class SharedPartition {
    /** At this number of ranges, members get only redeliveries (Q4.5). */
    public static final int MOST_RUNS = 10_000;

    private final Runs runs;
    private final StateWrites writes;
    private final PendingLetters letters;
    private final Retries retries;
    private final WaitingLine line;
    private final DeliveryLease lease;

    /** No lock ends earlier. */
    private long firstLockEndMs = Long.MAX_VALUE;

    private long expiredLocks;

    /** The log start offset; known only once the group has a start offset. */
    private long logStart = Long.MIN_VALUE;

    public SharedPartition(ShareMemory stored, ShareLimits limits) {
        this(stored, limits, new WaitingLine());
    }

    SharedPartition(ShareMemory stored, ShareLimits limits, WaitingLine line) {
        this.line = line;
        this.runs = new Runs(stored.start());
        this.writes = new StateWrites(stored.start());
        this.letters = new PendingLetters(runs, writes);
        this.retries = new Retries(runs);
        this.lease = new DeliveryLease(writes, line);
        for (ShareMemory.Stored run : stored.runs()) {
            RecordState state = RecordState.stored(run.state(), run.deliveries() >= limits.deliveries());
            Span origin = state == RecordState.AVAILABLE ? new Span(run.first(), run.last()) : null;
            if (run.last() >= runs.start()) {
                long first = Math.max(run.first(), runs.start());
                Run loaded = new Run(first, run.last(), state, run.deliveries(), origin, null, Run.NO_PAUSE, 0);
                runs.put(Retries.loaded(loaded, limits));
            }
        }
    }

    /** Notes when the state was loaded, and where the records of earlier leaders end (Q3.12). */
    void loaded(long epochStart, MonoTime now) {
        lease.loaded(epochStart, now.ms());
    }

    List<ShareEffect> step(MonoTime now, ShareLimits limits, ShareEvent event) {
        List<ShareEffect> effects = new ArrayList<>(2);
        if (event instanceof ShareEvent.Ended) {
            writes.refuseAll(effects);
            lease.end(effects);
            return effects;
        }
        retries.timeIs(now.ms());
        expireLocks(now.ms(), limits);
        archiveTrimmed();
        apply(now.ms(), limits, event, effects);
        archiveTrimmed();
        letters.proceed(limits.deadLetters(), now.ms(), effects);
        lease.proceed(now.ms(), effects);
        writes.proceed(runs, now.ms(), effects);
        return effects;
    }

    private void apply(long nowMs, ShareLimits limits, ShareEvent event, List<ShareEffect> effects) {
        if (event instanceof ShareEvent.Acquire acquire) {
            effects.add(new ShareEffect.Acquired(acquire(nowMs, limits, acquire)));
        } else if (event instanceof ShareEvent.Acknowledge acknowledge) {
            acknowledge(nowMs, limits, acknowledge, effects);
        } else if (event instanceof ShareEvent.Written written) {
            writes.written(written.confirmed(), nowMs);
            lease.written(written.confirmed(), nowMs);
        } else if (event instanceof ShareEvent.LeaseAsked asked) {
            lease.ask(asked, nowMs, limits.writeTimeoutMs());
        } else if (event instanceof ShareEvent.SessionOver over) {
            giveBack(run -> run.isHeldBy(over.member()), limits);
        } else if (event instanceof ShareEvent.StartChosen chosen && needsStart()) {
            runs.startAt(chosen.offset());
            writes.change();
        } else if (event instanceof ShareEvent.LogStartMoved moved && !needsStart()) {
            logStart = Math.max(logStart, moved.offset());
        } else if (event instanceof ShareEvent.LettersWritten written) {
            letters.written(written.below(), nowMs);
        } else if (event instanceof ShareEvent.LettersFailed) {
            letters.failed(nowMs);
        }
    }

    /** Archives the available records below the log start offset. The others may still need a dead letter (Q4.13). */
    private void archiveTrimmed() {
        while (runs.start() < logStart) {
            Run paused = runs.pausedFrom(runs.start());
            Run available = paused != null && paused.first() < logStart ? paused : runs.availableFrom(runs.start());
            if (available.first() >= logStart) {
                return;
            }
            change(available.within(available.first(), logStart - 1), RecordState.ARCHIVED);
        }
    }

    // ---- handing out ----

    /** Returns the offsets to read; null if nothing may be handed out (Q4.3). */
    Span offer(long visibleEnd) {
        return retries.offer(withoutRetries(visibleEnd), visibleEnd);
    }

    /** A retry that cannot be read, for example from the cold tier, must not hold up the other records (Q4.20). */
    void readInVain() {
        retries.passTurn(true);
    }

    private Span withoutRetries(long visibleEnd) {
        long next = runs.availableFrom(runs.start()).first();
        long end = isFull() ? Math.min(visibleEnd, runs.end()) : visibleEnd;
        return hasStarted() && next < end ? new Span(next, end - 1) : null;
    }

    /** Returns the waiting member that gets records next; null if none can get any (Q5.8). */
    String nextInLine(long visibleEnd, ShareLimits limits) {
        Span offer = offer(visibleEnd);
        return offer == null ? null : line.first(offer, member -> room(member, limits) > 0);
    }

    /** The records that a member may add to those that it holds (Q4.5, Q4.6). */
    long room(String member, ShareLimits limits) {
        return Math.min(limits.locks() - count(RecordState.HELD), fairRoom(member, limits));
    }

    private long fairRoom(String member, ShareLimits limits) {
        return line.fairShare(limits.locks()) - runs.heldBy(member);
    }

    private List<Run> acquire(long nowMs, ShareLimits limits, ShareEvent.Acquire event) {
        String member = event.member();
        Run due = retries.dueAt(event.read().first());
        Selection selection = due == null ? selectOthers(event, limits) : selectRetry(due, event, limits);
        selection.gaps().forEach(gap -> change(gap, RecordState.ARCHIVED));
        Run.Hold hold = new Run.Hold(member, nowMs, nowMs + limits.lockMs());
        List<Run> ranges = selection.ranges();
        ranges.replaceAll(range -> range.acquired(hold));
        ranges.forEach(this::hold);
        Run rest = selection.rest();
        if (rest != null) {
            runs.put(rest);
        }
        if (!ranges.isEmpty()) {
            line.stepsOut(member);
            retries.passTurn(due != null);
        }
        return ranges;
    }

    private Selection selectOthers(ShareEvent.Acquire event, ShareLimits limits) {
        String member = event.member();
        Selection selection = new Selection(
                runs::availableFrom,
                event.demand(),
                limits.deliveries(),
                room(member, limits),
                fairRoom(member, limits));
        Span offer = withoutRetries(event.read().last() + 1);
        if (offer != null) {
            selection.choose(event.read().first(), offer.last(), event.batches());
        }
        return selection;
    }

    private Selection selectRetry(Run due, ShareEvent.Acquire event, ShareLimits limits) {
        Run retry = due.from(new Span(due.first(), due.last()));
        long room = room(event.member(), limits);
        Selection selection = new Selection(
                offset -> offset <= retry.last() ? retry.within(offset, retry.last()) : runs.availableFrom(offset),
                retries.portionOf(event.demand()),
                ShareLimits.NO_LIMIT,
                room,
                room);
        selection.choose(retry.first(), Math.min(retry.last(), event.read().last()), event.batches());
        return selection;
    }

    private void hold(Run run) {
        runs.put(run);
        firstLockEndMs = Math.min(firstLockEndMs, run.hold().deadlineMs());
    }

    // ---- taking back ----

    private void acknowledge(long nowMs, ShareLimits limits, ShareEvent.Acknowledge event, List<ShareEffect> effects) {
        boolean onlyRenews = true;
        for (Acknowledgement one : event.acknowledgements()) {
            ShareEffect refusal = refusal(event, one, limits);
            if (refusal != null) {
                effects.add(refusal);
                return;
            }
            onlyRenews &= one.verdict() == Acknowledgement.Verdict.RENEW;
        }
        for (Acknowledgement one : event.acknowledgements()) {
            runs.within(one.first(), one.last()).forEach(run -> judge(run, one.verdict(), nowMs, limits));
        }
        if (onlyRenews) {
            effects.add(new ShareEffect.Answered(event.token(), ErrorCode.NONE, null));
        } else {
            // Records below the start offset wait, too: that offset may not be stored yet.
            long first = event.acknowledgements().get(0).first();
            writes.await(event.token(), lease.exclusiveFromMs(first), nowMs + limits.writeTimeoutMs());
        }
    }

    /** Returns null if the member may acknowledge these records (Q4.8). */
    private ShareEffect refusal(ShareEvent.Acknowledge event, Acknowledgement one, ShareLimits limits) {
        if (one.last() >= runs.end()) {
            ErrorCode error = runs.all().isEmpty() ? ErrorCode.INVALID_RECORD_STATE : ErrorCode.INVALID_REQUEST;
            return new ShareEffect.Answered(
                    event.token(), error, "this leader has not handed out offset " + one.last());
        }
        if (one.verdict() == Acknowledgement.Verdict.RENEW && !limits.renewable()) {
            return new ShareEffect.Answered(
                    event.token(),
                    ErrorCode.INVALID_RECORD_STATE,
                    "the group needs share.renew.acknowledge.enable=true to renew locks");
        }
        for (Run run : runs.within(one.first(), one.last())) {
            if (!run.isHeldBy(event.member())) {
                return new ShareEffect.Answered(
                        event.token(),
                        ErrorCode.INVALID_RECORD_STATE,
                        "the member does not hold offset " + run.first()
                                + "; if its lock has expired, raise share.record.lock.duration.ms");
            }
        }
        return null;
    }

    private void judge(Run run, Acknowledgement.Verdict verdict, long nowMs, ShareLimits limits) {
        switch (verdict) {
            case ACCEPT -> {
                retries.accepted(run);
                change(run, RecordState.ACKNOWLEDGED);
            }
            case RELEASE -> release(run, limits);
            case REJECT -> change(run, RecordState.REJECTED);
            case RENEW -> hold(run.renewed(nowMs + limits.lockMs()));
            default -> change(run, RecordState.ARCHIVED);
        }
    }

    /** Releases the records whose locks have reached their deadline (Q4.10). */
    private void expireLocks(long nowMs, ShareLimits limits) {
        if (nowMs >= firstLockEndMs) {
            long held = count(RecordState.HELD);
            giveBack(run -> run.hold().deadlineMs() <= nowMs, limits);
            expiredLocks += held - count(RecordState.HELD);
        }
    }

    private void giveBack(Predicate<Run> which, ShareLimits limits) {
        firstLockEndMs = Long.MAX_VALUE;
        for (Run run : runs()) {
            if (run.hold() != null && which.test(run)) {
                release(run, limits);
            } else if (run.hold() != null) {
                firstLockEndMs = Math.min(firstLockEndMs, run.hold().deadlineMs());
            }
        }
    }

    private void release(Run run, ShareLimits limits) {
        RecordState state = run.deliveries() < limits.deliveries() ? RecordState.AVAILABLE : RecordState.EXHAUSTED;
        runs.put(retries.failed(run.changedTo(state, writes.change()), limits));
    }

    private void change(Run run, RecordState state) {
        runs.put(run.changedTo(state, writes.change()));
    }

    // ---- questions ----

    /** The time for the next {@link ShareEvent.Tick}; {@link Long#MAX_VALUE} if nothing waits for time. */
    public long nextDeadlineMs() {
        return Math.min(
                Math.min(Math.min(firstLockEndMs, retries.nextDeadlineMs()), lease.nextDeadlineMs()),
                Math.min(writes.nextDeadlineMs(), letters.nextDeadlineMs()));
    }

    /** True until {@link ShareEvent.StartChosen} if the group is new to the partition. */
    public boolean needsStart() {
        return runs.start() < 0;
    }

    /** True once a start offset is stored (Q4.14). No record is handed out before. */
    public boolean hasStarted() {
        return writes.confirmedStart() >= 0;
    }

    /** The stored start offset is at least this, unless the offsets of the group were altered or deleted. */
    long confirmedStart() {
        return writes.confirmedStart();
    }

    /** True if the stored state says all that this one does, so that it can be dropped. */
    boolean isAtRest() {
        return count(RecordState.HELD) == 0
                && writes.allConfirmed()
                && letters.count() == 0
                && retries.nextDeadlineMs() == Long.MAX_VALUE;
    }

    public boolean isFull() {
        return runs.isFull();
    }

    public long start() {
        return runs.start();
    }

    /** No record from this offset on was handed out, as far as this leader knows. */
    public long end() {
        return runs.end();
    }

    public List<Run> runs() {
        return List.copyOf(runs.all());
    }

    public long count(RecordState state) {
        return runs.count(state);
    }

    public long pendingLetters() {
        return letters.count();
    }

    /** The records whose locks have expired since the load. */
    public long expiredLocks() {
        return expiredLocks;
    }
}
