package io.tidemark.broker.health;

import io.tidemark.model.MonoTime;
import java.util.Optional;

/**
 * Compares this broker's wall clock with the active controller's, which the answers to heartbeats contain. The
 * controller read its clock at some time between request and answer, so the error is at most the length of the round
 * trip. Between answers the monotonic clock is used, so that a jump of the wall clock is noticed at once. May be called
 * on any thread.
 */
public final class ClockWatch {
    /** If the clocks may differ by more than this, ms, no record is deleted for its age. */
    static final long MOST_MS = 60_000;

    /** The controller's wall clock showed {@code wallMs} at some monotonic time between {@code from} and {@code to}. */
    private record Told(long wallMs, MonoTime from, MonoTime to) {}

    /** Null before the first answer. */
    private volatile Told told;

    /**
     * Called when a heartbeat was answered.
     *
     * @param wallMs the active controller's wall clock; 0 if it does not send it, and then the clocks are not compared
     * @param sent when the heartbeat was sent
     * @param answered when its answer had arrived
     */
    public void told(long wallMs, MonoTime sent, MonoTime answered) {
        told = new Told(wallMs, sent, answered);
    }

    /**
     * True if this broker may judge the age of records by its wall clock, which shows {@code wallMs} at {@code now}:
     * the clock is certainly near the controller's, or the controller does not send its time. False before the first
     * answer.
     */
    public boolean isSound(long wallMs, MonoTime now) {
        Told last = told;
        return last != null
                && (last.wallMs == 0
                        || leastAhead(last, wallMs, now) >= -MOST_MS && mostAhead(last, wallMs, now) <= MOST_MS);
    }

    /** Returns the active controller's wall clock in its last answer; 0 if unknown. */
    public long controllerMs() {
        Told last = told;
        return last == null ? 0 : last.wallMs;
    }

    /** A warning if the clocks certainly differ by too much. */
    public Optional<String> warning(long wallMs, MonoTime now) {
        Told last = told;
        if (last == null || last.wallMs == 0) {
            return Optional.empty();
        }
        long ahead = leastAhead(last, wallMs, now);
        long behind = -mostAhead(last, wallMs, now);
        return Math.max(ahead, behind) <= MOST_MS
                ? Optional.empty()
                : Optional.of("the clock of this broker is " + Math.max(ahead, behind) / 1_000 + " s "
                        + (ahead > 0 ? "ahead of" : "behind")
                        + " the active controller's: this broker deletes no records for their age"
                        + " (retention.ms) until the difference is below a minute. Check the time"
                        + " synchronisation of both machines");
    }

    private static long leastAhead(Told last, long wallMs, MonoTime now) {
        return wallMs - last.wallMs - (now.ms() - last.from.ms());
    }

    private static long mostAhead(Told last, long wallMs, MonoTime now) {
        return wallMs - last.wallMs - (now.ms() - last.to.ms());
    }
}
