package io.tidemark.broker.sim;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One fault of a {@link Schedule}. Its text is a sentence, such as {@code at 4.210 s: broker 2 pauses for 1.500 s}. A
 * value that the sentence of its fault does not name is 0 or empty.
 *
 * @param inTwin true if the fault hits the second cluster
 * @param other the node at the other end of a link
 * @param subject names a plot, for example
 */
record Step(int atMs, boolean inTwin, Fault fault, int broker, int other, int lastsMs, String subject) {
    private static final String SECONDS = "\\d+(?:\\.\\d{1,3})?";
    private static final Pattern LINE = Pattern.compile("at (" + SECONDS + ") s( in the twin)?: (.+)");

    /** Returns a step whose link and duration are drawn when it strikes, as in the seeds without a schedule. */
    static Step of(Fault fault, int broker) {
        return new Step(0, false, fault, broker, 0, 0, "");
    }

    static Step parse(String line) {
        Matcher parts = LINE.matcher(line);
        if (parts.matches()) {
            for (Fault fault : Fault.values()) {
                Matcher values = patternOf(fault).matcher(parts.group(3));
                if (values.matches()) {
                    return new Step(
                            millis(parts.group(1)),
                            parts.group(2) != null,
                            fault,
                            Integer.parseInt(value(fault, values, "broker", "0")),
                            Integer.parseInt(value(fault, values, "other", "0")),
                            millis(value(fault, values, "time", "0")),
                            value(fault, values, "subject", ""));
                }
            }
        }
        throw new IllegalArgumentException(Stream.of(Fault.values())
                .map(fault -> "\n    " + fault.sentence)
                .collect(Collectors.joining("", "no fault has the sentence \"" + line + "\"; these exist:", "")));
    }

    private static Pattern patternOf(Fault fault) {
        return Pattern.compile(fault.sentence
                .replace("{broker}", "(?<broker>\\d+)")
                .replace("{other}", "(?<other>\\d+)")
                .replace("{time}", "(?<time>" + SECONDS + ") s")
                .replace("{subject}", "(?<subject>.+)"));
    }

    private static String value(Fault fault, Matcher values, String name, String otherwise) {
        return fault.sentence.contains("{" + name + "}") ? values.group(name) : otherwise;
    }

    private static int millis(String seconds) {
        return new BigDecimal(seconds).movePointRight(3).intValueExact();
    }

    private static String seconds(int millis) {
        return BigDecimal.valueOf(millis, 3) + " s";
    }

    /** Returns the source of all that the sentence leaves open. It stays the same when other steps are removed. */
    Chance chance() {
        return new Chance(atMs * 0x9E3779B97F4A7C15L + fault.name().hashCode()).fork();
    }

    @Override
    public String toString() {
        return "at " + seconds(atMs) + (inTwin ? " in the twin: " : ": ")
                + fault.sentence
                        .replace("{broker}", String.valueOf(broker))
                        .replace("{other}", String.valueOf(other))
                        .replace("{time}", seconds(lastsMs))
                        .replace("{subject}", subject);
    }
}
