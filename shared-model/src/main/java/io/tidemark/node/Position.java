package io.tidemark.node;

import com.google.common.base.Ascii;
import java.time.Instant;
import java.time.ZoneId;
import java.util.function.Function;

/**
 * A position that a user gives for reading or seeking, and that applies to each partition: its start, its end, an
 * offset, or a time.
 *
 * @param offset counts from the end if it is negative
 * @param time null for an offset
 */
public record Position(long offset, Moment time) {
    public static final String FORMS =
            "start, end, an offset, -5 for five before the end, or a time such as -10m, 10:42 or 2026-11-30T12:03:04Z";
    public static final Position START = new Position(Long.MIN_VALUE, null);
    public static final Position END = new Position(Long.MAX_VALUE, null);

    /** @param refusal makes the exception for a text that is no position */
    public static Position parse(String text, ZoneId zone, Function<String, RuntimeException> refusal) {
        return switch (Ascii.toLowerCase(text)) {
            case "start", "beginning", "earliest" -> START;
            case "end", "latest" -> END;
            default ->
                text.matches("\\d{1,18}|-[1-9]\\d{0,17}")
                        ? new Position(Long.parseLong(text), null)
                        : new Position(
                                -1,
                                Moment.parse(
                                        text,
                                        zone,
                                        Instant.now(),
                                        why -> refusal.apply(
                                                "'" + text + "' is no position" + why + "; give " + FORMS)));
        };
    }

    public boolean isOffset() {
        return time == null && offset >= 0 && !equals(END);
    }

    public boolean isInTheFuture() {
        return time != null && time.timeMs() > System.currentTimeMillis();
    }

    /** Returns the first place behind a time: {@code --until 10:42} includes that minute. */
    public Position behind() {
        return time == null ? this : new Position(-1, new Moment(time.endMs() + 1, time.endMs() + 1));
    }

    /** Returns the nearest offset of a log with these bounds. This position must not be a time. */
    public long between(long start, long end) {
        return Math.max(start, offset < 0 ? end + offset : Math.min(offset, end));
    }
}
