package io.tidemark.broker.core.replica;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Tracks what a leader knows of one follower. Only accepted fetches to this leader change it (R1.1, R4.12, R4.15).
 *
 * <p>A follower that abandons a connection opens another, and the leader may read later what the follower sent on the
 * first: a fetch of the old session, or one that opens a session which the follower never continues. The offset in such
 * a fetch is old, and the session in use does not correct it, because an incremental fetch names only partitions whose
 * position has moved. Nor does the order in which the leader sees sessions open tell which one is in use. Therefore the
 * leader also keeps the last position from each other session of the same incarnation, and the session that fetched
 * last counts, whether that fetch named this partition or not (R4.10).
 */
final class FollowerProgress {
    static final long UNKNOWN = -1;
    /** A moment before all others, far enough from the ends of the range to allow arithmetic. */
    static final long NEVER = Long.MIN_VALUE / 4;

    final int id;
    /**
     * Offset of the last accepted fetch, which is the follower's log end offset; -1 if unknown. May go down (R4.14).
     */
    private long end = UNKNOWN;
    /** Log start that the follower last reported; -1 if unknown. */
    private long logStart = UNKNOWN;
    /** Settled offset that the follower last reported; 0 if unknown (G1.31). */
    private long settledTo;

    /** Leader's log end offset at the previous fetch; -1 if unknown. */
    private long leaderEndAtLastFetch = UNKNOWN;
    /** The leader's log end offset that overlapping fetches must reach next, or -1, and when the log ended there. */
    private long goal = UNKNOWN;

    private long goalMs;
    /** Receipt time of the last fetch that named this partition, monotonic milliseconds. */
    private long lastFetchMs = NEVER;
    /** Last moment at which the follower had caught up with the leader's log end offset, monotonic milliseconds. */
    private long lastCaughtUpMs = NEVER;
    /** Broker epoch of the last accepted fetch; -1 if the sender has none, or has not fetched yet. */
    private long brokerEpoch = -1;
    /** True if a fetch was accepted since the last reset: only then is {@link #brokerEpoch} known (R2.12d). */
    private boolean seen;

    private SessionClock session;

    /** Positions from other sessions of the same incarnation; mostly empty. */
    private final List<Said> elsewhere = new ArrayList<>(0);

    /** The last fetch of the session that counted, if that has left. Only a session that is heard later takes its place. */
    private long leftMs = Long.MAX_VALUE;

    /** True if another session has raised {@link #end} since the last {@link #reviewed}. */
    private boolean raised;

    /** The time of the last {@link #reviewed}. */
    private long reviewedMs = NEVER;

    /** Maximum number of other sessions to keep. */
    private static final int MOST_ELSEWHERE = 3;

    /** The time between two looks at whether a session with a higher position has fetched again. */
    private static final long REVIEW_MS = 50;

    private static final Comparator<Said> LEAST_LIKELY_IN_USE = Comparator.comparing(
                    (Said said) -> said.session.connected())
            .thenComparing(said -> said.session.continued())
            .thenComparingLong(said -> said.session.lastFetchMs());

    /** The last position of this partition in one session. */
    private record Said(SessionClock session, long end, long logStart, long settledTo, long leaderEnd, long fetchMs) {}

    FollowerProgress(int id) {
        this.id = id;
    }

    long end() {
        settle();
        return end;
    }

    long logStart() {
        settle();
        return logStart;
    }

    long settledTo() {
        settle();
        return settledTo;
    }

    /** Called after {@link #fetched}, with the settled offset of that fetch. */
    void settledTo(long offset) {
        settledTo = offset;
    }

    boolean seen() {
        return seen;
    }

    /** The session of the last recorded fetch; null if there was none, or the session has ended. */
    SessionClock session() {
        settle();
        return session;
    }

    /** False if the follower has not fetched from this leader, or the connection of its last fetch is closed. */
    boolean connected() {
        settle();
        return seen && (session == null || session.connected());
    }

    /** True if a later incarnation fetches on an open connection. After that one closes, a new session names all positions. */
    boolean fetchesAsLaterThan(long epoch) {
        return brokerEpoch > epoch
                && ((session != null && session.connected())
                        || elsewhere.stream().anyMatch(said -> said.session.connected()));
    }

    long lastFetchMs() {
        return lastFetchMs;
    }

    /** Broker epoch of the last accepted fetch; -1 if there was none, or the sender has none. */
    long brokerEpoch() {
        return brokerEpoch;
    }

    /**
     * R4.12: records an accepted fetch at {@code offset}, received at {@code nowMs} when the leader's log ended at
     * {@code leaderEnd}.
     */
    void fetched(long offset, long followerStart, long leaderEnd, long nowMs, SessionClock clock) {
        settle();
        if (session != clock) {
            turnTo(clock);
        }
        for (int i = 0; i < elsewhere.size(); i++) {
            // B14: in an idle partition, only the session in use shows that the follower is still caught up.
            if (elsewhere.get(i).end == leaderEnd) {
                lastCaughtUpMs =
                        Math.max(lastCaughtUpMs, elsewhere.get(i).session.lastFetchMs());
            }
        }
        if (offset >= leaderEnd) {
            lastCaughtUpMs = Math.max(lastCaughtUpMs, nowMs);
        } else if (leaderEndAtLastFetch >= 0 && offset >= leaderEndAtLastFetch) {
            lastCaughtUpMs = Math.max(lastCaughtUpMs, lastFetchMs);
        }
        end = offset;
        logStart = followerStart;
        leaderEndAtLastFetch = Math.max(leaderEnd, leaderEndAtLastFetch);
        lastFetchMs = nowMs;
        brokerEpoch = clock.brokerEpoch();
        session = clock;
        seen = true;
    }

    /**
     * Also records a fetch that overlaps others (RK11) or a sync (B50). Under steady load its offset is old, and never reaches
     * the leader's end at the previous fetch. So an earlier end is kept until the follower has reached it.
     */
    void overlaps(long offset, long leaderEnd, long nowMs) {
        if (goal != UNKNOWN && offset >= goal) {
            lastCaughtUpMs = Math.max(lastCaughtUpMs, goalMs);
        }
        if (offset >= goal) {
            goal = leaderEnd;
            goalMs = nowMs;
        }
    }

    /** Keeps the position from the present session if the new one is of the same incarnation; otherwise drops all. */
    private void turnTo(SessionClock clock) {
        elsewhere.removeIf(said -> said.session == clock);
        if (clock.brokerEpoch() != brokerEpoch) {
            elsewhere.clear();
        } else if (session != null) {
            if (elsewhere.size() == MOST_ELSEWHERE) {
                elsewhere.remove(Collections.min(elsewhere, LEAST_LIKELY_IN_USE));
            }
            elsewhere.add(new Said(session, end, logStart, settledTo, leaderEndAtLastFetch, lastFetchMs));
        }
    }

    /** Makes the session that fetched last the one that counts. */
    private void settle() {
        if (elsewhere.isEmpty()) {
            return;
        }
        Said last = Collections.max(elsewhere, Comparator.comparingLong(said -> said.session.lastFetchMs()));
        if (last.session.lastFetchMs() > (session == null ? leftMs : session.lastFetchMs())) {
            elsewhere.remove(last);
            if (session != null) {
                elsewhere.add(new Said(session, end, logStart, settledTo, leaderEndAtLastFetch, lastFetchMs));
            }
            raised |= last.end > end;
            end = last.end;
            logStart = last.logStart;
            settledTo = last.settledTo;
            leaderEndAtLastFetch = last.leaderEnd;
            lastFetchMs = last.fetchMs;
            session = last.session;
        }
    }

    /**
     * Returns when the leader must look at this follower again; {@link Long#MAX_VALUE} if it need not. A late fetch may hide
     * a higher position of the session in use. That session's next fetch brings the position back, but does not name this
     * partition, and so causes no event here.
     */
    long reviewDeadlineMs() {
        boolean due = raised;
        for (int i = 0; i < elsewhere.size(); i++) {
            due |= elsewhere.get(i).end > end && elsewhere.get(i).session.connected();
        }
        return due ? Math.max(reviewedMs, lastFetchMs) + REVIEW_MS : Long.MAX_VALUE;
    }

    /** Called when the leader is about to compute the high watermark from the present position. */
    void reviewed(long nowMs) {
        settle();
        raised = false;
        reviewedMs = nowMs;
    }

    /**
     * B14: called before the leader's log end offset moves on from {@code leaderEnd}. A follower at that offset was
     * caught up when its session last fetched.
     */
    void leaderEndMoves(long leaderEnd) {
        settle();
        if (end == leaderEnd && session != null) {
            lastCaughtUpMs = Math.max(lastCaughtUpMs, session.lastFetchMs());
        }
    }

    /** True if the follower's session has fetched within the limit, whether or not it named this partition. */
    boolean heardWithin(long lagTimeMaxMs, long nowMs) {
        settle();
        return session != null && nowMs - session.lastFetchMs() <= lagTimeMaxMs;
    }

    /** The session no longer includes this partition, so its fetches say nothing about it any more. */
    void left(SessionClock clock) {
        elsewhere.removeIf(said -> said.session == clock);
        if (session == clock) {
            session = null;
            leftMs = clock.lastFetchMs();
        }
    }

    /**
     * The follower joined the ISR: like the members at the start of a leader epoch (R4.15) it may lag for one lag limit
     * from now on.
     */
    void joined(long nowMs) {
        lastCaughtUpMs = Math.max(lastCaughtUpMs, nowMs);
    }

    /** R4.13: true if the follower is at the leader's log end offset, or was within the lag limit. */
    boolean caughtUp(long leaderEnd, long nowMs, long lagTimeMaxMs) {
        settle();
        return end == leaderEnd || nowMs - lastCaughtUpMs <= lagTimeMaxMs;
    }

    /** When the follower stops being caught up unless it fetches; meaningful only while it is behind. */
    long lagDeadlineMs(long lagTimeMaxMs) {
        return lastCaughtUpMs + lagTimeMaxMs;
    }

    long lastCaughtUpMs() {
        return lastCaughtUpMs;
    }

    /** R4.15: forgets everything, because this broker did not lead in the previous leader epoch (B20). */
    void reset(boolean inIsr, long nowMs) {
        end = UNKNOWN;
        logStart = UNKNOWN;
        settledTo = 0;
        leaderEndAtLastFetch = UNKNOWN;
        goal = UNKNOWN;
        lastFetchMs = NEVER;
        lastCaughtUpMs = inIsr ? nowMs : NEVER;
        brokerEpoch = -1;
        seen = false;
        session = null;
        elsewhere.clear();
    }

    /** R4.15: re-elected in the very next leader epoch: offsets stay valid, times start again. */
    void reelected(boolean inIsr, long leaderEnd, long nowMs) {
        leaderEndAtLastFetch = leaderEnd;
        lastFetchMs = inIsr ? nowMs : NEVER;
        lastCaughtUpMs = inIsr ? nowMs : NEVER;
        session = null;
        elsewhere.clear();
    }
}
