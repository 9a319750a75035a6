package io.tidemark.node;

import com.google.common.base.Ascii;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads bytes per second as people type them: 500K, 1.5G, 50Mi, 50 MiB or 50MB/s. Every unit is a power of 1,024,
 * however it is spelled. The methods throw IllegalArgumentException with a message for the user.
 */
public final class Rates {
    private static final Pattern RATE =
            Pattern.compile("(\\d{1,30}(?:\\.\\d{1,30})?)\\s*([KMGT])I?B?(?:/S|/SEC)?", Pattern.CASE_INSENSITIVE);

    /** The usual spellings of bits per second: Mbit, Mbps and Mb/s. */
    private static final Pattern BITS = Pattern.compile(".*((?i:bit|bps)|[KMGT]i?b/).*");

    private static final long LEAST = 1 << 10;
    private static final long MOST = 1L << 60;

    private Rates() {}

    /** Returns the bytes per second, at least 1,024. */
    public static long parse(String text) {
        String plain = text.strip();
        Matcher rate = RATE.matcher(plain);
        if (plain.startsWith("-")) {
            throw wrong(text, "is negative; leave out the minus");
        } else if (plain.matches("\\d+,\\d.*")) {
            throw wrong(text, "has a comma; write a fraction with a point, such as 1.5G, and thousands without a mark");
        } else if (BITS.matcher(plain).matches()) {
            throw wrong(text, "could mean bits; give bytes, such as 50M or 50MB/s");
        } else if (!rate.matches()) {
            throw wrong(text, "is no size with a unit, such as 500K, 50M or 1.5G");
        }
        int power = 1 + "KMGT".indexOf(Ascii.toUpperCase(rate.group(2)));
        BigDecimal bytes = new BigDecimal(rate.group(1)).multiply(BigDecimal.valueOf(1L << (10 * power)));
        if (bytes.compareTo(BigDecimal.valueOf(LEAST)) < 0) {
            throw wrong(text, "is too small; give at least 1K");
        } else if (bytes.compareTo(BigDecimal.valueOf(MOST)) > 0) {
            throw wrong(text, "is too large; give at most " + (MOST >> 40) + "T");
        }
        return bytes.setScale(0, RoundingMode.HALF_UP).longValueExact();
    }

    /** Reads the value of one of Kafka's quotas: a number, or a rate with a unit if the quota counts bytes. */
    public static double quota(String name, String text) {
        try {
            return new BigDecimal(Amounts.plainBytes(text.strip())).doubleValue();
        } catch (NumberFormatException e) {
            if (name.endsWith("_byte_rate")) {
                return (double) parse(text);
            }
            throw wrong(text, "is no number, which the quota " + name + " needs");
        }
    }

    private static IllegalArgumentException wrong(String text, String words) {
        return new IllegalArgumentException("'" + text + "' " + words);
    }
}
