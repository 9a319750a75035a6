package io.tidemark.broker.net.quota;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Turns the time for which a quota has held a client into a line of {@code /warnings}. Such a client gets no error, so
 * its owner sees only a slow cluster.
 *
 * @param ms of the last minute
 */
record HeldClient(Holder holder, Limit limit, int ms) {
    /** Further clients are only counted. */
    private static final int MOST_NAMED = 5;

    /** Returns a line for each client that was held for more than half of the last minute, the longest first. */
    static List<String> warnings(Stream<HeldClient> clients) {
        List<HeldClient> held = clients.filter(client -> client.ms > HeldTime.SECONDS * 1000 / 2)
                .sorted(Comparator.comparingInt(HeldClient::ms)
                        .reversed()
                        .thenComparing(HeldClient::holder, Holder.ORDER))
                .toList();
        List<String> lines = new ArrayList<>();
        held.stream().limit(MOST_NAMED).forEach(client -> lines.add(client.warning()));
        if (held.size() > MOST_NAMED) {
            lines.add("... and " + (held.size() - MOST_NAMED)
                    + " more that a quota held for over half of the last minute");
        }
        return lines;
    }

    private String warning() {
        return "the quota " + limit.name() + " held " + (limit.entity().hasDefault() ? holder.words() : "it") + " for "
                + Math.round(ms / 1e3)
                + " s of the last minute; raise the quota with 'tidemark kafka configs --alter', or "
                + limit.kind().remedy();
    }
}
