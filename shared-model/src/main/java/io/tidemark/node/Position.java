package io.tidemark.node;

import com.google.common.base.Ascii;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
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

    private static final DateTimeFormatter DAY_AND_TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    /** Where a time lies among the records of all partitions in question. */
    public enum Place {
        BEFORE,
        INSIDE,
        BEHIND;

        /** Each argument is true if the time has led to that end of every log. */
        public static Place of(boolean atStart, boolean atEnd) {
            return atEnd ? BEHIND : atStart ? BEFORE : INSIDE;
        }
    }

    /** @param refusal makes the exception for a text that is no position */
    public static Position parse(String text, ZoneId zone, Function<String, RuntimeException> refusal) {
        String number = Amounts.withoutCommas(text);
        return switch (Ascii.toLowerCase(text)) {
            case "start", "beginning", "earliest" -> START;
            case "end", "latest" -> END;
            default ->
                number.matches("\\d{1,18}|-[1-9]\\d{0,17}")
                        ? new Position(Long.parseLong(number), null)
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

    /** Says which moment this time is, and whether it misses the records. This position must be a time. */
    public String timeInWords(ZoneId zone, Place place) {
        String remark = switch (place) {
            case BEFORE -> ", and no record is older";
            case INSIDE -> "";
            case BEHIND -> ", after the newest record";
        };
        return "the time is "
                + DAY_AND_TIME.format(Instant.ofEpochMilli(time.timeMs()).atZone(zone)) + " (" + zone + ")"
                + (isInTheFuture() ? ", which lies in the future" : remark);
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
