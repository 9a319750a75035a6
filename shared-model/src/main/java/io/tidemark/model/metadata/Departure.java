package io.tidemark.model.metadata;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;

/**
 * Tells when and how a broker left the service, as the metadata log has it.
 *
 * @param timeMs wall clock of the entry
 * @param reason of the entry, as text
 */
public record Departure(int broker, How how, long timeMs, String reason) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");
    private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("yyyy-MM-dd");

    /** The ways in which a broker leaves the service. */
    public enum How {
        /** A controlled shutdown has begun. */
        SHUTTING_DOWN,
        /** A controlled shutdown is complete. */
        STOPPED,
        /** The process is gone, and did not shut down. */
        DIED,
        /** Fenced for any other reason, such as missing heartbeats. */
        FENCED,
        /** The process was started again, and the broker has not been unfenced since. */
        STARTED
    }

    /** Returns how a fence with that reason ended the service. */
    static How fenced(String reason) {
        if (FenceReasons.isOrderly(reason) && !reason.equals(FenceReasons.ASKED_FOR)) {
            return How.STOPPED;
        }
        return reason.equals(FenceReasons.PROCESS_GONE) ? How.DIED : How.FENCED;
    }

    /**
     * Returns the event without its subject: {@code stopped in order at 17:53:06}. The day is included unless it is that
     * of {@code nowMs}.
     */
    public String words(ZoneId zone, long nowMs) {
        String time = time(timeMs, zone, nowMs);
        return switch (how) {
            case SHUTTING_DOWN -> "began to shut down at " + time;
            case STOPPED -> "stopped in order at " + time;
            case DIED -> "was killed or crashed at " + time;
            case FENCED -> "was fenced at " + time + " (" + reason + ")";
            case STARTED -> "started at " + time + " and is not in service yet";
        };
    }

    /** Returns the time of day, behind the day unless that is the day of {@code nowMs}. */
    static String time(long timeMs, ZoneId zone, long nowMs) {
        Instant then = Instant.ofEpochMilli(timeMs);
        String day = DAY.format(then.atZone(zone));
        boolean today = day.equals(DAY.format(Instant.ofEpochMilli(nowMs).atZone(zone)));
        return (today ? "" : day + " ") + TIME.format(then.atZone(zone));
    }
}
