package io.tidemark.quorum.inspect;

import io.tidemark.node.Moment;
import java.time.Instant;
import java.time.ZoneId;

/**
 * A point in the log: an index (digits only), or a time such as 10:42, 12:03:04.120 (today), 2026-11-30T12:03:04Z,
 * 2026-11-30 or now-5m. A time without a zone is in the zone of this machine.
 *
 * @param index -1 for a time
 * @param timeMs wall clock, milliseconds; only for a time
 * @param endMs end of the minute, second or day that the time names; equal to {@code timeMs} if it is more exact
 */
record Point(long index, long timeMs, long endMs) {
    /** For people who see it in a message: examples of every format. */
    static final String FORMATS =
            "a time (10:42, 12:03:04.120, 2026-11-30T12:03:04, -5m for five minutes ago) or an index (1234)";

    static Point ofIndex(long index) {
        return new Point(index, -1, -1);
    }

    boolean isTime() {
        return index < 0;
    }

    /** The last moment that this point names: {@code --to 10:42} includes what happened in that minute. */
    Point end() {
        return new Point(index, endMs, endMs);
    }

    /** Throws IllegalArgumentException; the message lists the accepted formats. */
    static Point parse(String text, ZoneId zone, Instant now) {
        if (text.matches("\\d{1,18}")) {
            return ofIndex(Long.parseLong(text));
        }
        Moment moment = Moment.parse(
                text,
                zone,
                now,
                why -> new IllegalArgumentException(
                        "'" + text + "' is no point in the log" + why + "; give " + FORMATS));
        return new Point(-1, moment.timeMs(), moment.endMs());
    }
}
