package io.tidemark.node;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A time as people type it: 10:42 or 12:03:04.120 (today), 2026-11-30T12:03:04Z, 2026-11-30, now, or -5m.
 *
 * @param endMs end of the minute, second or day that the time names; equal to {@code timeMs} if it is more exact
 */
public record Moment(long timeMs, long endMs) {
    /** {@code -5m} or {@code -1h30m}. A command line can turn it into {@code now-5m}, which no option resembles. */
    private static final Pattern AGO = Pattern.compile("(?:now)?-((?:\\d{1,9}[smhd]){1,32})");

    private static final Pattern AMOUNT = Pattern.compile("(\\d+)([smhd])");

    /** True for a time that is relative to the present, such as {@code -5m}. */
    public static boolean isRelative(String text) {
        return AGO.matcher(text).matches();
    }

    /** Returns nothing for any other text. A time without a zone is in {@code zone}. */
    public static Optional<Moment> parse(String text, ZoneId zone, Instant now) {
        if (text.equals("now")) {
            return Optional.of(of(now, ChronoUnit.MILLIS));
        }
        Matcher ago = AGO.matcher(text);
        try {
            return Optional.of(
                    ago.matches()
                            ? of(now.minus(duration(ago.group(1))), ChronoUnit.MILLIS)
                            : time(text.replace(' ', 'T'), zone, now));
        } catch (DateTimeException | ArithmeticException e) {
            return Optional.empty();
        }
    }

    /** Reads a length of time such as {@code 4h} or {@code 1h30m}; nothing for any other text. */
    public static Optional<Duration> length(String text) {
        return AGO.matcher("-" + text).matches() ? Optional.of(duration(text)) : Optional.empty();
    }

    /** Reads the value of an option such as {@code --timeout}: seconds, or a {@link #length}. Throws IllegalArgumentException. */
    public static Duration timeout(String text) {
        return text.matches("-?\\d{1,18}")
                ? Duration.ofSeconds(Long.parseLong(text))
                : length(text)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "'" + text + "' is no length of time; give seconds, or a time such as 2m or 1h30m"));
    }

    private static Moment of(Instant from, ChronoUnit precision) {
        long ms = from.toEpochMilli();
        return new Moment(ms, ms + precision.getDuration().toMillis() - 1);
    }

    private static Duration duration(String text) {
        Duration sum = Duration.ZERO;
        Matcher amounts = AMOUNT.matcher(text);
        while (amounts.find()) {
            long amount = Long.parseLong(amounts.group(1));
            sum = switch (amounts.group(2)) {
                case "s" -> sum.plusSeconds(amount);
                case "m" -> sum.plusMinutes(amount);
                case "h" -> sum.plusHours(amount);
                default -> sum.plusDays(amount);
            };
        }
        return sum;
    }

    private static Moment time(String text, ZoneId zone, Instant now) {
        if (!text.contains("-")) {
            LocalDate today = now.atZone(zone).toLocalDate();
            return of(LocalTime.parse(text).atDate(today).atZone(zone).toInstant(), precision(text));
        }
        if (!text.contains("T")) {
            return of(LocalDate.parse(text).atStartOfDay(zone).toInstant(), ChronoUnit.DAYS);
        }
        String clock = text.substring(text.indexOf('T') + 1);
        boolean withZone = clock.endsWith("Z") || clock.matches(".*[+-].*");
        return of(
                withZone
                        ? OffsetDateTime.parse(text).toInstant()
                        : LocalDateTime.parse(text).atZone(zone).toInstant(),
                precision(clock.replaceFirst("(Z|[+-].*)$", "")));
    }

    private static ChronoUnit precision(String clock) {
        if (clock.contains(".")) {
            return ChronoUnit.MILLIS;
        }
        return clock.indexOf(':') == clock.lastIndexOf(':') ? ChronoUnit.MINUTES : ChronoUnit.SECONDS;
    }
}
