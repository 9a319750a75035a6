package io.tidemark.broker.core.share;

import java.util.List;

/**
 * Keeps a leader that was replaced without its knowledge from handing out records that its successor has finished
 * (Q3.12). A leader hands out a record only if no successor can have loaded the state and had that record
 * {@link #LENGTH_MS} earlier. Either of two facts proves that:
 *
 * <ul>
 *   <li>A write of the state that was sent since has succeeded. A successor's load would have fenced it.
 *   <li>This leader has appended the record since. A successor that has it began to lead later.
 * </ul>
 *
 * Without either, the leader writes its state first. A successor lets that time pass after its load before it answers
 * acknowledgements of records that an earlier leader may have. Only the speed of the brokers' clocks must agree.
 */
final class DeliveryLease {
    static final long LENGTH_MS = 400;

    /** Longer than the lease, because clocks differ in speed. */
    static final long SUCCESSOR_WAIT_MS = 500;

    private final StateWrites writes;
    private final WaitingLine line;

    /** Earlier leaders may have the records below this offset, and hand them out until {@link #formerLeasesEndMs}. */
    private long inheritedEnd;

    private long formerLeasesEndMs;

    /** The request of the read under way; null if there is none, or if it is answered. */
    private ShareEvent.LeaseAsked asked;

    private long askedMs;
    private long deadlineMs;

    /** True from a refusal until a write succeeds. No read waits for the coordinator meanwhile. */
    private boolean refused;

    DeliveryLease(StateWrites writes, WaitingLine line) {
        this.writes = writes;
        this.line = line;
    }

    // ---- as a successor ----

    /** The first load has fenced all earlier leaders, which have no records from {@code epochStart} on. */
    void loaded(long epochStart, long nowMs) {
        inheritedEnd = epochStart;
        formerLeasesEndMs = nowMs + SUCCESSOR_WAIT_MS;
    }

    /** Returns the time from which no earlier leader hands out the records from that offset on. */
    long exclusiveFromMs(long offset) {
        return offset < inheritedEnd ? formerLeasesEndMs : Long.MIN_VALUE;
    }

    // ---- as a leader that may have a successor ----

    void ask(ShareEvent.LeaseAsked event, long nowMs, long timeoutMs) {
        asked = event;
        askedMs = nowMs;
        deadlineMs = refused ? nowMs : nowMs + timeoutMs;
    }

    void written(boolean success, long nowMs) {
        if (!success) {
            deadlineMs = nowMs;
        } else if (refused) {
            refused = false;
            line.renewOffers();
        }
    }

    /**
     * Adds the answer if it is due, and otherwise causes a write. The lease must cover the moment of the request and
     * not that of the answer, so that a coordinator that is slower than the lease does not stop the queue.
     */
    void proceed(long nowMs, List<ShareEffect> effects) {
        if (asked == null) {
            return;
        }
        boolean granted = Math.max(asked.appendedMs(), writes.confirmedSentMs()) > askedMs - LENGTH_MS;
        if (!granted && writes.allConfirmed()) {
            writes.change();
        }
        if (granted || nowMs >= deadlineMs) {
            answer(granted, effects);
        }
    }

    /** Refuses a waiting request when the share partition ends. */
    void end(List<ShareEffect> effects) {
        if (asked != null) {
            answer(false, effects);
        }
    }

    private void answer(boolean granted, List<ShareEffect> effects) {
        asked = null;
        refused |= !granted;
        effects.add(new ShareEffect.LeaseAnswered(granted));
    }

    long nextDeadlineMs() {
        return asked == null ? Long.MAX_VALUE : deadlineMs;
    }
}
