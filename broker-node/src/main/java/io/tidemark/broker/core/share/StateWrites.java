package io.tidemark.broker.core.share;

import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides when the state of a share partition is written, and when acknowledgements are answered (Q3.5, Q4.9). Changes are
 * numbered. A write holds all that are not confirmed, so the next one replaces a failed one.
 */
final class StateWrites {
    private static final long LONGEST_WAIT_MS = 500;

    private record Waiting(long token, long change, long deadlineMs) {}

    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final Attempts attempts = new Attempts(LONGEST_WAIT_MS);
    private long changes;
    private long sent;
    private long sentStart;
    private long confirmed;
    private long confirmedStart;

    StateWrites(long storedStart) {
        this.confirmedStart = storedStart;
    }

    /** Returns the number of a new change. */
    long change() {
        return ++changes;
    }

    boolean allConfirmed() {
        return confirmed == changes;
    }

    /** Negative until a start offset is known to be stored. */
    long confirmedStart() {
        return confirmedStart;
    }

    /** Answers once all changes so far are confirmed. */
    void await(long token, long deadlineMs) {
        waiting.add(new Waiting(token, changes, deadlineMs));
    }

    void written(boolean success, long nowMs) {
        attempts.ended(success, nowMs);
        if (success) {
            confirmed = sent;
            confirmedStart = sentStart;
        }
    }

    /** Adds the answers and the write that are due. */
    void proceed(Runs runs, long nowMs, List<ShareEffect> effects) {
        while (!waiting.isEmpty() && waiting.peek().change() <= confirmed) {
            effects.add(new ShareEffect.Answered(waiting.remove().token(), ErrorCode.NONE, null));
        }
        while (!waiting.isEmpty() && waiting.peek().deadlineMs() <= nowMs) {
            effects.add(new ShareEffect.Answered(
                    waiting.remove().token(),
                    ErrorCode.COORDINATOR_NOT_AVAILABLE,
                    "the acknowledgement is not stored yet; check the ISRs of __share_group_state"));
        }
        if (!allConfirmed() && attempts.begin(nowMs)) {
            effects.add(write(runs));
        }
    }

    private ShareEffect write(Runs runs) {
        sent = changes;
        sentStart = runs.start();
        List<ShareMemory.Stored> changed = new ArrayList<>();
        for (Run run : runs.all()) {
            if (run.change() > confirmed) {
                changed.add(run.stored());
            }
        }
        return new ShareEffect.Write(
                new ShareMemory(sentStart, changed),
                runs.count(RecordState.ACKNOWLEDGED) + runs.count(RecordState.ARCHIVED));
    }

    /** Q3.7. */
    void refuseAll(List<ShareEffect> effects) {
        while (!waiting.isEmpty()) {
            effects.add(new ShareEffect.Answered(
                    waiting.remove().token(),
                    ErrorCode.NOT_LEADER_OR_FOLLOWER,
                    "the leader or the offsets of the group have changed; the records may be delivered again"));
        }
    }

    long nextDeadlineMs() {
        return Math.min(
                allConfirmed() ? Long.MAX_VALUE : attempts.dueMs(),
                waiting.isEmpty() ? Long.MAX_VALUE : waiting.peek().deadlineMs());
    }
}
