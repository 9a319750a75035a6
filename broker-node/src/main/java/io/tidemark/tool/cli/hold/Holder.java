package io.tidemark.tool.cli.hold;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command that holds a cluster, or wants to. Commands of different versions read each other's {@link #word}, so new
 * fields belong at its end.
 *
 * @param sinceMs by the clock of its own machine; decides only who gives way if two commands begin together
 */
record Holder(long sinceMs, String user, String machine, String process, String command) {
    static final Comparator<Holder> EARLIEST_FIRST =
            Comparator.comparingLong(Holder::sinceMs).thenComparing(Holder::word);

    /** Returns all fields as one word without blanks or quotes. */
    String word() {
        return Stream.of(String.valueOf(sinceMs), user, machine, process, command)
                .map(field -> URLEncoder.encode(field, UTF_8))
                .collect(Collectors.joining(","));
    }

    static Holder parse(String word) {
        List<String> fields = Splitter.on(',')
                .splitToStream(word)
                .map(field -> URLDecoder.decode(field, UTF_8))
                .toList();
        return new Holder(Long.parseLong(fields.get(0)), fields.get(1), fields.get(2), fields.get(3), fields.get(4));
    }

    String sentence() {
        return user + " on " + machine + " holds the cluster for \"" + command + "\" since "
                + Instant.ofEpochMilli(sinceMs).truncatedTo(ChronoUnit.SECONDS) + " (process " + process + ")";
    }
}
