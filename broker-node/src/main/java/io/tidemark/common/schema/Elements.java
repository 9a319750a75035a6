package io.tidemark.common.schema;

import java.math.BigDecimal;
import java.math.BigInteger;

/** Counts the elements of one value while it is decoded, and refuses a value that would become too large as JSON. */
final class Elements {
    private static final int MOST_LEVELS = 100;
    private static final int MOST_ELEMENTS = 100_000;
    private static final int MOST_NAME_CHARS = 2 << 20;

    /** Printing a longer number takes more than linear time. */
    private static final int MOST_DIGITS = 1_000;

    private int count;
    private int nameChars;

    void add(int level) {
        Undecodable.unless(level <= MOST_LEVELS, "it has more than 100 levels");
        Undecodable.unless(++count <= MOST_ELEMENTS, "it has more than 100,000 elements");
    }

    /** Counts and returns a text that the schema supplies, because a few bytes can repeat it without end. */
    String name(String name) {
        nameChars += name.length();
        Undecodable.unless(nameChars <= MOST_NAME_CHARS, "its JSON is larger than 2 MB");
        return name;
    }

    String decimal(byte[] unscaled, long scale) {
        Undecodable.unless(
                unscaled.length <= MOST_DIGITS / 2 && scale >= -MOST_DIGITS && scale <= MOST_DIGITS,
                "it has a decimal of more than 1,000 digits");
        return name(new BigDecimal(unscaled.length == 0 ? BigInteger.ZERO : new BigInteger(unscaled), (int) scale)
                .toPlainString());
    }

    /** JSON has no number for NaN and the infinities. */
    static Object real(Number number) {
        return Double.isFinite(number.doubleValue()) ? number : number.toString();
    }
}
