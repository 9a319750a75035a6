package io.tidemark.broker.core.tier;

import io.tidemark.model.metadata.TierPointer;
import java.util.List;

/**
 * Chooses the steps of one partition's leader in one epoch. One step runs at a time, and none while a commit is pending.
 * The first is a sweep, whose listing shows whether the pointer can be trusted (H15). Times are monotonic.
 */
public final class TierSchedule {

    /** The kinds of work. */
    public enum Step {
        NONE,
        /** Lists the partition's files, and finds the dead and the missing ones. */
        SWEEP,
        /** Uploads segments, drops deleted objects, and commits a new manifest. */
        ROUND,
        /** Replaces objects that the store has lost by the records on the disk (H23). */
        REUPLOAD,
        /** Commits objects that compaction has written, or the end of its round (H21). */
        REPLACE,
        /** Commits the same manifest again, so that the files of a failed round may be deleted. Does not call the store. */
        COMMIT,
        /** Checks the objects whose records are due to leave the disks, and commits a higher local start (H25). */
        RELEASE
    }

    /**
     * The pause after a listing that contradicts the pointer is this many times the usual one. Such a state lasts until
     * an operator acts, and listings cost money.
     */
    private static final int CONTRADICTION_FACTOR = 12;
    /** The same factor for a sweep that has found files missing. These stop no upload. */
    private static final int MISSING_FACTOR = 120;

    private final TierLimits limits;
    /** The objects that the last sweep has missed. */
    private List<RetentionUnit> lost = List.of();

    private long missingTo;
    private boolean sweepsAfterCommit;
    private boolean trusted;
    private boolean replaces;
    private boolean contradicted;
    private boolean undecidedFiles;
    /** The last step that has failed since the last commit. */
    private Step lastFailed = Step.NONE;

    private long sweepAtMs = Long.MIN_VALUE;
    private long restUntilMs = Long.MIN_VALUE;

    public TierSchedule(TierLimits limits) {
        this.limits = limits;
    }

    /** @param storeBusy true if a step that calls the store would wait for those of other partitions */
    public Step next(LeaderView view, boolean storeBusy, long nowMs) {
        if (nowMs < restUntilMs || view.hasGap()) {
            return Step.NONE;
        } else if (!trusted) {
            return Step.SWEEP;
        }
        Step inStore = inStore(view, nowMs);
        // A round would commit the same, but uploads that fail or queue must not keep uploaded segments on the disks.
        boolean blocked = lastFailed != Step.NONE || storeBusy;
        if (undecidedFiles && (inStore == Step.NONE || blocked)) {
            return Step.COMMIT;
        }
        // A check that fails must not hold up the sweep that finds its cause, or new uploads.
        boolean first = inStore == Step.NONE || (blocked && lastFailed != Step.RELEASE);
        return first && needsRelease(view) ? Step.RELEASE : inStore;
    }

    public boolean needsRelease(LeaderView view) {
        return releasable(view, view.pointer().remoteEnd()) > view.pointer().localStart();
    }

    /** Returns the local start that a pointer with this remote end gets if its objects pass their check. */
    public long releasable(LeaderView view, long remoteEnd) {
        return spares(view) ? view.pointer().localStart() : view.localStart(remoteEnd);
    }

    /** True if local retention rests, because the store lacks an object whose records the disks may still have (H12). */
    public boolean spares(LeaderView view) {
        return missingTo > Math.max(view.pointer().localStart(), view.offsets().logStart());
    }

    /** Notes the end offset of the last object or page that a sweep has missed; 0 if there is none. */
    public void missingTo(long end) {
        missingTo = end;
    }

    private Step inStore(LeaderView view, long nowMs) {
        if (nowMs >= sweepAtMs) {
            return Step.SWEEP;
        } else if (lost.stream().anyMatch(view::canUploadAgain)) {
            return Step.REUPLOAD;
        }
        return replaces ? Step.REPLACE : needsRound(view) ? Step.ROUND : Step.NONE;
    }

    /** Notes the objects that a sweep has missed. */
    public void lost(List<RetentionUnit> objects) {
        lost = objects;
    }

    /**
     * Returns the objects for {@link Step#REUPLOAD}. Only the next sweep leads to another such step, so one that fails
     * holds up no new records.
     */
    public List<RetentionUnit> takeLost(LeaderView view) {
        List<RetentionUnit> taken = lost.stream()
                .filter(view::canUploadAgain)
                .limit(limits.roundSegments())
                .toList();
        lost = List.of();
        sweepsAfterCommit = true;
        return taken;
    }

    /** Notes whether compaction waits for a commit. */
    public void replaces(boolean waits) {
        replaces = waits;
    }

    public boolean needsRound(LeaderView view) {
        TierPointer pointer = view.pointer();
        return view.remoteStart(pointer.remoteEnd()) > pointer.remoteStart()
                || !view.uploads(limits).isEmpty();
    }

    /** True if the last listing has agreed with the pointer. */
    public boolean trusted() {
        return trusted;
    }

    /** Notes the listing of a sweep. Rounds may follow, even if the rest of the sweep fails. */
    public void listed(StoreListing listing) {
        contradicted = listing.contradiction().isPresent();
        trusted = !contradicted;
        undecidedFiles = listing.hasUndecided();
    }

    /** @param whole false if files are missing; the next sweep then comes soon, to see them return */
    public void swept(boolean whole, long nowMs) {
        sweepAtMs = nowMs + (whole ? limits.sweepMs() : Math.min(limits.sweepMs(), limits.retryMs() * MISSING_FACTOR));
    }

    /** A failed round may leave garbage, so a sweep follows. Further rounds come before it, also if the sweep has failed. */
    public void failed(Step step, long nowMs) {
        lastFailed = step;
        restUntilMs = nowMs + limits.retryMs() * (contradicted ? CONTRADICTION_FACTOR : 1);
        long soonMs = restUntilMs + limits.retryMs() + limits.lookMs();
        sweepsAfterCommit = false;
        // A sweep that has missed objects has set the time for the next one.
        if (step != Step.REUPLOAD) {
            sweepAtMs = step == Step.SWEEP ? soonMs : Math.min(sweepAtMs, soonMs);
        }
    }

    /** Notes that a check has failed. The next sweep tells a lost object from a failed call. */
    public void checkFailed(long nowMs) {
        sweepAtMs = Math.min(sweepAtMs, nowMs + limits.retryMs());
    }

    /** @param own false if this leader has not proposed the new pointer, and so does not know which files it drops */
    public void committed(boolean own) {
        if (!own || undecidedFiles || sweepsAfterCommit) {
            sweepAtMs = Long.MIN_VALUE;
            lost = List.of();
        }
        sweepsAfterCommit = false;
        undecidedFiles = false;
        lastFailed = Step.NONE;
        restUntilMs = Long.MIN_VALUE;
    }

    /** Returns the time at which the leader next checks its log, unless a step or a commit ends before. */
    public long nextLookMs(long nowMs) {
        long dueMs = restUntilMs > nowMs ? restUntilMs : sweepAtMs > nowMs ? sweepAtMs : Long.MAX_VALUE;
        return Math.min(dueMs, nowMs + limits.lookMs());
    }
}
