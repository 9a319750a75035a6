package io.tidemark.cli.latency;

import io.tidemark.cli.common.ClientCommand;
import io.tidemark.cli.common.Cluster;
import io.tidemark.cli.common.Failure;
import io.tidemark.cli.common.OwnCalls;
import io.tidemark.json.Mappers;
import io.tidemark.model.LatencySummary;
import io.tidemark.model.Quantities;
import io.tidemark.node.Durations;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs {@code tidemark latency}: prints the summary that one broker has joined from the slow requests of all. */
@Command(
        name = "latency",
        description = "Shows how long requests take, and what the slow ones have waited for.",
        footer = "%nA request is slow from request.slow.ms on (50). The shares are parts of the time of slow requests.")
public final class ShowLatency extends ClientCommand {
    private static final int LONGEST_NAME = 1_000;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "explains only the slow requests for this topic")
    private String topic;

    @Option(names = "--client", paramLabel = "ID", description = "explains only those with this client.id")
    private String client;

    @Option(names = "--since", paramLabel = "TIME", description = "looks back this far, such as 15m; at most 1h (1m)")
    private String since = "1m";

    /** Brokers of every release understand whole seconds. */
    private long seconds;

    @Override
    protected void checkUsage() {
        // Other commands write a time in the past with a minus.
        String length = since.replaceFirst("^-", "");
        String needs = "--since needs a time of up to 1h, such as 30s or 15m; ";
        try {
            seconds = Durations.parse(length).toSeconds();
        } catch (IllegalArgumentException e) {
            throw Failure.ofUsage(needs + e.getMessage());
        }
        if (seconds < 1 || seconds * 1_000 > LatencySummary.KEPT_MS) {
            throw Failure.ofUsage(needs + (seconds < 1 ? "give at least 1s" : "the console's charts go back a day"));
        }
    }

    @Override
    protected void run(Cluster cluster) throws IOException {
        LatencySummary summary = new OwnCalls(cluster)
                .latency("since=" + seconds + "s" + parameter("topic", topic) + parameter("client", client));
        print(Mappers.lenient().convertValue(summary, Map.class), lines(summary));
    }

    /** Brokers keep only the start of a long client id, and no topic has so long a name. */
    private static String parameter(String name, String value) {
        return value == null
                ? ""
                : "&" + name + "="
                        + URLEncoder.encode(
                                value.substring(0, Math.min(LONGEST_NAME, value.length())), StandardCharsets.UTF_8);
    }

    private List<String> lines(LatencySummary summary) {
        List<String> lines = new ArrayList<>(List.of(summary.verdict()));
        String period = summary.sinceMs() == 60_000
                ? "minute"
                : summary.sinceMs() % 60_000 == 0
                        ? summary.sinceMs() / 60_000 + " min"
                        : summary.sinceMs() / 1_000 + " s";
        for (LatencySummary.Kind kind : summary.kinds()) {
            lines.add(kind.request() + ", last " + period + ": " + figures(kind, summary.slowMs()));
            kind.causes().stream()
                    .filter(share -> share.percent() >= 0.5)
                    .forEach(share ->
                            lines.add(String.format(Locale.ROOT, "%4.0f %%  %s", share.percent(), share.text())));
            kind.slowest().stream().limit(1).map(ShowLatency::slowest).forEach(lines::add);
        }
        lines.addAll(summary.notes());
        return lines;
    }

    private String figures(LatencySummary.Kind kind, long slowMs) {
        String all = String.format(Locale.ROOT, "%,d request%s", kind.requests(), kind.requests() == 1 ? "" : "s");
        String slow = kind.slow() == 0
                ? "none slow"
                : String.format(Locale.ROOT, "%,d slow (%d ms or more)", kind.slow(), slowMs);
        boolean selects = topic != null || client != null;
        return all + (selects ? " of all topics and clients" : "") + ", median " + Quantities.millis(kind.medianMs())
                + ", p99 " + Quantities.millis(kind.p99Ms()) + (selects ? "; of the selected ones " : "; ") + slow;
    }

    private static String slowest(LatencySummary.Slow slow) {
        String time = DateTimeFormatter.ofPattern("HH:mm:ss.SSS")
                .format(Instant.ofEpochMilli(slow.timeMs()).atZone(ZoneId.systemDefault()));
        String partition = slow.topic() == null ? "" : " " + slow.topic() + "-" + slow.partition();
        return "  slowest: " + time + " " + slow.client() + partition + " at broker " + slow.broker() + ", "
                + slow.text();
    }
}
