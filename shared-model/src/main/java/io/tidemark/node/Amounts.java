package io.tidemark.node;

import java.util.regex.Pattern;

/** Reads numbers, times and sizes in the forms in which the console and the commands print them. */
public final class Amounts {
    private static final Pattern WITH_COMMAS = Pattern.compile("-?[1-9]\\d{0,2}(,\\d{3})+");
    private static final Pattern WITH_UNIT = Pattern.compile("\\d[\\d.,]*\\s*[a-zA-Z].*");
    private static final Pattern PLAIN_BYTES = Pattern.compile("(\\d+) ?B(/s)?");

    private Amounts() {}

    /** Turns 1,500 into 1500, and leaves any other text as it is. */
    public static String withoutCommas(String text) {
        return WITH_COMMAS.matcher(text).matches() ? text.replace(",", "") : text;
    }

    /** Turns 1,500 and 500 B into plain numbers, and leaves any other text as it is. */
    static String plainBytes(String text) {
        return PLAIN_BYTES.matcher(text).matches() ? text.replaceAll("\\D", "") : withoutCommas(text);
    }

    /**
     * Returns the value of a topic's setting as Kafka's protocol takes it: 7d becomes milliseconds if the key counts
     * these, and 1GB becomes bytes. Throws IllegalArgumentException with a message for the user.
     *
     * @param typed may be null
     */
    public static String ofSetting(String key, String typed) {
        if (typed == null || !key.matches(".*\\.(ms|bytes|messages)")) {
            return typed;
        } else if (typed.strip().equals("no limit")) {
            return key.startsWith("retention.") ? "-1" : Long.toString(Long.MAX_VALUE);
        }
        String text = key.endsWith(".bytes") ? plainBytes(typed.strip()) : withoutCommas(typed.strip());
        if (key.endsWith(".messages") || !WITH_UNIT.matcher(text).matches()) {
            return text;
        }
        try {
            return Long.toString(key.endsWith(".ms") ? Durations.parse(text).toMillis() : Rates.parse(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
        }
    }
}
