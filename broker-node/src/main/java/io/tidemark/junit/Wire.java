package io.tidemark.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Encodes the lines between the tests and their child JVM. It is no API. A request is a number, a cluster, a method and its
 * arguments; the answer is that number, {@link #OK} or another word, and a text.
 */
public final class Wire {
    public static final String OK = "ok";
    /** Tells these lines from whatever else the JVM prints. */
    private static final String MARK = "tidemark ";

    private Wire() {}

    public static String line(List<String> words) {
        return words.stream().map(word -> URLEncoder.encode(word, UTF_8)).collect(Collectors.joining(" ", MARK, ""));
    }

    /** Returns no word for a foreign line. */
    public static List<String> words(String line) {
        return line.startsWith(MARK)
                ? Stream.of(line.split(" ", -1))
                        .skip(1)
                        .map(word -> URLDecoder.decode(word, UTF_8))
                        .toList()
                : List.of();
    }
}
