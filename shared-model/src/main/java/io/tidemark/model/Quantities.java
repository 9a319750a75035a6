package io.tidemark.model;

import java.util.Locale;

/** Formats sizes, times and counts for people; unknown sizes and times, below 0, as a dash. */
public final class Quantities {
    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB"};
    private static final int STEP = 1024;

    private Quantities() {}

    /** {@code 512 B}, {@code 1.2 GiB}. */
    public static String bytes(long bytes) {
        if (bytes < 0) {
            return "-";
        }
        double value = bytes;
        int unit = 0;
        while (value >= STEP && unit < UNITS.length - 1) {
            value /= STEP;
            unit++;
        }
        return unit == 0 ? bytes + " B" : String.format(Locale.ROOT, "%.1f %s", value, UNITS[unit]);
    }

    /** {@code 12 s}, {@code 4 min}, {@code 2 h 5 min}, {@code 3 d 4 h}. */
    public static String time(long ms) {
        if (ms < 0) {
            return "-";
        }
        long seconds = ms / 1_000;
        long minutes = seconds / 60;
        long hours = minutes / 60;
        if (minutes == 0) {
            return seconds + " s";
        } else if (hours == 0) {
            return minutes + " min";
        }
        return hours < 24 ? hours + " h " + minutes % 60 + " min" : hours / 24 + " d " + hours % 24 + " h";
    }

    /** Like {@link #time}, and finer below an hour: {@code 250 ms}, {@code 3.2 s}, {@code 4 min 10 s}. */
    public static String exactTime(long ms) {
        if (ms < 1_000) {
            return ms + " ms";
        } else if (ms < 60_000) {
            return ms / 1_000 + "." + ms % 1_000 / 100 + " s";
        }
        return ms < 3_600_000 ? time(ms) + " " + time(ms % 60_000) : time(ms);
    }

    /** {@code 0.4 ms}, {@code 212 ms}, {@code 20.5 s}. */
    public static String millis(double ms) {
        return ms >= 10_000
                ? String.format(Locale.ROOT, "%.1f s", ms / 1_000)
                : String.format(Locale.ROOT, ms < 9.95 ? "%.1f ms" : "%.0f ms", ms);
    }

    /** {@code 1 broker}, {@code 9000 partitions}. */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Like {@link #count}, with commas between the thousands: {@code 9,000 partitions}. */
    public static String countWithCommas(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /** {@code 2 of 3 topics}, or {@code 3 topics} if none is lacking. */
    public static String part(long number, long all, String noun) {
        return number < all ? number + " of " + count(all, noun) : count(number, noun);
    }
}
