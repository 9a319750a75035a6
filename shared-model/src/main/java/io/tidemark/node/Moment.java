package io.tidemark.node;

import com.google.common.base.Ascii;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A time as people type it: 9:30 or 12:03:04.120 (today), 2026-11-30T12:03:04Z, 2026-11-30, now, or -5m.
 *
 * @param endMs end of the minute, second or day that the time names; equal to {@code timeMs} if it is more exact
 */
public record Moment(long timeMs, long endMs) {
    /**
     * A minus and one of the {@link Durations}. A command line can turn it into {@code now-5m}, which no option
     * resembles.
     */
    private static final Pattern AGO = Pattern.compile("(?i)(?:now\\s*)?-\\s*([\\dp].*[a-z])");

    private static final Pattern DAY = Pattern.compile("(?i)(\\d{4})-(\\d\\d?)-(\\d\\d?)(?:(?:T|\\s+)(.+))?");
    private static final Pattern CLOCK = Pattern.compile("(?i)(?<hour>\\d\\d?):(?<minute>\\d\\d)"
            + "(?::(?<second>\\d\\d)(?:\\.(?<fraction>\\d{0,9}))?)?\\s*(?<half>[AP]M)?\\s*(?<zone>Z|UTC|[+-][\\d:]+)?");

    /** True for a text that has the form of a time before the present, such as {@code -5m}. */
    public static boolean isRelative(String text) {
        return AGO.matcher(text).matches();
    }

    /**
     * A time without a zone is in {@code zone}.
     *
     * @param refusal makes the exception for any other text. It gets the reason in parentheses behind a blank, or "" if
     *     the text does not resemble a time.
     */
    public static Moment parse(String text, ZoneId zone, Instant now, Function<String, RuntimeException> refusal) {
        Moment moment;
        try {
            moment = read(text.strip(), zone, now);
        } catch (DateTimeException | IllegalArgumentException e) {
            throw refusal.apply(" (" + e.getMessage() + ")");
        }
        if (moment == null) {
            throw refusal.apply("");
        }
        return moment;
    }

    /** Returns null if the text has none of the forms. */
    private static Moment read(String text, ZoneId zone, Instant now) {
        Matcher ago = AGO.matcher(text);
        Matcher day = DAY.matcher(text);
        if (Ascii.equalsIgnoreCase(text, "now")) {
            return of(now, ChronoUnit.MILLIS);
        } else if (ago.matches()) {
            return of(now.minus(Durations.parse(ago.group(1))), ChronoUnit.MILLIS);
        } else if (!day.matches()) {
            return at(text, zone, its -> now.atZone(its).toLocalDate());
        }
        LocalDate date = LocalDate.of(number(day.group(1)), number(day.group(2)), number(day.group(3)));
        return day.group(4) == null
                ? of(date.atStartOfDay(zone).toInstant(), ChronoUnit.DAYS)
                : at(day.group(4), zone, its -> date);
    }

    /** Reads a time of day, or returns null. {@code date} gives its day in the zone that applies. */
    private static Moment at(String text, ZoneId usual, Function<ZoneId, LocalDate> date) {
        Matcher clock = CLOCK.matcher(text);
        if (!clock.matches()) {
            return null;
        }
        ZoneId zone = clock.group("zone") == null ? usual : ZoneId.of(Ascii.toUpperCase(clock.group("zone")));
        String fraction = Objects.requireNonNullElse(clock.group("fraction"), "");
        LocalTime time = LocalTime.of(
                hour(number(clock.group("hour")), clock.group("half")),
                number(clock.group("minute")),
                number(clock.group("second")),
                number(fraction + "0".repeat(9 - fraction.length())));
        ChronoUnit precision = clock.group("fraction") != null
                ? ChronoUnit.MILLIS
                : clock.group("second") != null ? ChronoUnit.SECONDS : ChronoUnit.MINUTES;
        return of(time.atDate(date.apply(zone)).atZone(zone).toInstant(), precision);
    }

    /** @param half AM, PM or null */
    private static int hour(int hour, String half) {
        if (half == null) {
            return hour;
        } else if (hour < 1 || hour > 12) {
            throw new DateTimeException("with " + half + ", the hour must be 1 to 12");
        }
        return hour % 12 + (Ascii.equalsIgnoreCase(half, "PM") ? 12 : 0);
    }

    private static int number(String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    private static Moment of(Instant from, ChronoUnit precision) {
        long ms = from.toEpochMilli();
        return new Moment(ms, ms + precision.getDuration().toMillis() - 1);
    }
}
