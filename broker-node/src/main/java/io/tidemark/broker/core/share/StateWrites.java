package io.tidemark.broker.core.share;

import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides for a {@link SharedPartition} when its state is written, and holds back the answer to an acknowledgement
 * until it is stored or times out (Q4.9). Changes are numbered. One write runs at a time and has all unconfirmed
 * changes, so the next one replaces a failed one (Q3.5).
 */
final class StateWrites {
    private static final long LONGEST_WAIT_MS = 500;

    /** An acknowledgement whose answer waits until the change with this number is stored. */
    private record Waiting(long token, long change, long notBeforeMs, long deadlineMs) {}

    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final Attempts attempts = new Attempts(LONGEST_WAIT_MS);
    /** The number of the latest change. */
    private long changes;
    /** The number of the last change in the latest write, whose start offset is {@link #sentStart}. */
    private long sent;

    private long sentStart;
    private long sentMs;
    /** All changes up to this number are stored. */
    private long confirmed;

    private long confirmedStart;
    private long confirmedSentMs = Long.MIN_VALUE;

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

    /** The time at which the last successful write was sent; {@link Long#MIN_VALUE} before the first. */
    long confirmedSentMs() {
        return confirmedSentMs;
    }

    /** Answers once all changes so far are confirmed, but not before {@code notBeforeMs}. */
    void await(long token, long notBeforeMs, long deadlineMs) {
        waiting.add(new Waiting(token, changes, notBeforeMs, deadlineMs));
    }

    void written(boolean success, long nowMs) {
        attempts.ended(success, nowMs);
        if (success) {
            confirmed = sent;
            confirmedStart = sentStart;
            confirmedSentMs = sentMs;
        }
    }

    /** Adds the answers and the write that are due. */
    void proceed(Runs runs, long nowMs, List<ShareEffect> effects) {
        while (!waiting.isEmpty() && dueMs(waiting.peek()) <= nowMs) {
            effects.add(answer(waiting.remove()));
        }
        if (!allConfirmed() && attempts.begin(nowMs)) {
            sentMs = nowMs;
            effects.add(write(runs));
        }
    }

    private long dueMs(Waiting one) {
        return one.change() <= confirmed ? one.notBeforeMs() : one.deadlineMs();
    }

    private ShareEffect answer(Waiting one) {
        return one.change() <= confirmed
                ? new ShareEffect.Answered(one.token(), ErrorCode.NONE, null)
                : new ShareEffect.Answered(
                        one.token(),
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "the acknowledgement is not stored yet; check the ISRs of __share_group_state");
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

    /** Answers all waiting acknowledgements with NOT_LEADER_OR_FOLLOWER when the share partition ends (Q3.7). */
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
                waiting.isEmpty() ? Long.MAX_VALUE : dueMs(waiting.peek()));
    }
}
