package io.tidemark.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

/**
 * A record that a search has found, as the console's API returns it. The offset is a string, because JavaScript rounds
 * large numbers.
 *
 * @param transaction "committed", "aborted", "undecided" behind the last stable offset, or null
 * @param moreHeaders the number of headers that are left out
 */
public record Shown(
        int partition,
        String offset,
        long timestampMs,
        String transaction,
        Field key,
        Field value,
        List<Header> headers,
        int moreHeaders) {
    public record Header(String name, Field value) {}

    static Shown of(Hits.Hit hit) {
        RecordStream.Parsed record = hit.record();
        List<Header> headers = record.headers().stream()
                .map(header -> new Header(
                        header.name() == null ? "" : new String(header.name().head(), UTF_8), Field.of(header.value())))
                .toList();
        return new Shown(
                hit.partition(),
                Long.toString(record.offset()),
                record.timestampMs(),
                hit.transaction(),
                Field.of(record.key()),
                Field.of(record.value()),
                headers,
                record.moreHeaders());
    }
}
