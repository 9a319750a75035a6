package io.tidemark.console.api;

import io.tidemark.console.http.Request;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One page of a list in an API response. The server filters and pages, so a response stays small in a large cluster.
 *
 * @param total the number of rows that match the filter
 */
public record Rows<T>(int total, int offset, List<T> rows) {
    private static final int USUAL = 50;
    private static final int MOST = 500;

    /** Applies the parameters {@code offset} and {@code limit}. */
    static <T> Rows<T> of(Request request, List<T> all) {
        int from = (int) Math.min(all.size(), request.number("offset", 0, Integer.MAX_VALUE));
        int to = (int) Math.min(all.size(), from + request.number("limit", USUAL, MOST));
        return new Rows<>(all.size(), from, all.subList(from, to));
    }

    /** Also keeps only the rows whose text contains the parameter {@code q}, in any case. */
    static <T> Rows<T> matching(Request request, Stream<T> all, Function<T, String> text) {
        String wanted = request.text("q", "").toLowerCase(Locale.ROOT);
        return of(
                request,
                all.filter(row -> wanted.isEmpty()
                                || text.apply(row).toLowerCase(Locale.ROOT).contains(wanted))
                        .toList());
    }

    <R> Rows<R> map(Function<T, R> row) {
        return new Rows<>(total, offset, rows.stream().map(row).toList());
    }
}
