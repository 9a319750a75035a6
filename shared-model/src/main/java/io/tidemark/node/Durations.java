package io.tidemark.node;

import com.google.common.base.Ascii;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a length of time as people type it: 90s, 1h30m, 1.5h, 14D, 2 weeks, or PT5M as in Kafka's tools. Every option
 * with such a value uses this class.
 */
public final class Durations {
    private static final String NUMBER = "\\d{1,30}(?:\\.\\d{1,30})?";
    private static final Pattern PART = Pattern.compile("\\G\\s*(" + NUMBER + ")\\s*([a-zA-Z]+)");

    /** The milliseconds of this length can be added to any present time, or subtracted from it. */
    private static final Duration LONGEST = Duration.ofDays(999_999_999);

    /** A longer wait means "for ever", and its nanoseconds would overflow. */
    private static final Duration LONGEST_WAIT = Duration.ofDays(36_500);

    private static final int MOST_CHARACTERS = 100;
    private static final long HOUR_MS = 3_600_000;

    private Durations() {}

    /** Reads a length with units, to the millisecond. Throws IllegalArgumentException with a message for the user. */
    public static Duration parse(String text) {
        String plain = text.strip();
        if (plain.length() > MOST_CHARACTERS) {
            throw unreadable(plain.substring(0, MOST_CHARACTERS) + "...");
        } else if (plain.startsWith("-")) {
            throw wrong(text, "is negative; leave out the minus");
        } else if (plain.matches("\\d+,\\d.*")) {
            throw wrong(text, "has a comma; write a fraction with a point, such as 1.5h, and thousands without a mark");
        } else if (plain.matches(NUMBER)) {
            throw wrong(text, "has no unit; add s, m, h, d or w");
        }
        BigDecimal ms = plain.matches("[pP][\\w.]+") ? ofIso(plain) : sumOfParts(plain);
        if (ms.compareTo(BigDecimal.valueOf(LONGEST.toMillis())) > 0) {
            throw wrong(text, "is too long; the limit is " + LONGEST.toDays() + "d");
        }
        return Duration.ofMillis(ms.setScale(0, RoundingMode.CEILING).longValueExact());
    }

    /**
     * Reads the value of an option such as {@code --timeout}, in which a number without a unit means seconds.
     *
     * @param refusal makes the exception for a message
     */
    public static Duration timeout(String text, Function<String, RuntimeException> refusal) {
        try {
            Duration length = parse(text.strip().matches(NUMBER) ? text.strip() + "s" : text);
            return length.compareTo(LONGEST_WAIT) > 0 ? LONGEST_WAIT : length;
        } catch (IllegalArgumentException e) {
            throw refusal.apply(e.getMessage());
        }
    }

    private static BigDecimal ofIso(String text) {
        try {
            Duration length = Duration.parse(text);
            return BigDecimal.valueOf(length.toSeconds())
                    .movePointRight(3)
                    .add(BigDecimal.valueOf(length.toNanosPart(), 6));
        } catch (DateTimeParseException e) {
            throw unreadable(text);
        }
    }

    private static BigDecimal sumOfParts(String text) {
        BigDecimal sum = BigDecimal.ZERO;
        long unitMs = 0;
        int end = 0;
        for (Matcher part = PART.matcher(text); part.find(); end = part.end()) {
            // Only behind hours, as in 1H30M, is a capital M certain to mean minutes.
            if (part.group(2).equals("M") && unitMs != HOUR_MS) {
                throw wrong(text, "could mean minutes or months; write m for minutes, or days such as 30d");
            }
            unitMs = unitMs(part.group(2), text);
            sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitMs)));
        }
        if (end == 0 || end < text.length()) {
            throw unreadable(text);
        }
        return sum;
    }

    private static long unitMs(String unit, String text) {
        return switch (Ascii.toLowerCase(unit)) {
            case "ms" -> 1;
            case "s", "sec", "secs", "second", "seconds" -> 1_000;
            case "m", "min", "mins", "minute", "minutes" -> 60_000;
            case "h", "hr", "hrs", "hour", "hours" -> HOUR_MS;
            case "d", "day", "days" -> 24 * HOUR_MS;
            case "w", "week", "weeks" -> 7 * 24 * HOUR_MS;
            case "mo", "month", "months", "y", "yr", "year", "years" ->
                throw wrong(text, "has no fixed length; write days, such as 30d or 365d");
            default -> throw unreadable(text);
        };
    }

    private static IllegalArgumentException unreadable(String text) {
        return wrong(text, "is no length of time, such as 2m, 1h30m, 14d or 2w");
    }

    private static IllegalArgumentException wrong(String text, String words) {
        return new IllegalArgumentException("'" + text + "' " + words);
    }
}
