package io.tidemark.tool.cli.latency;

import io.tidemark.common.json.Mappers;
import io.tidemark.model.LatencySummary;
import io.tidemark.node.Durations;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.LatencyText;
import io.tidemark.tool.cli.common.OwnCalls;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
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
        print(
                Mappers.lenient().convertValue(summary, Map.class),
                LatencyText.of(summary, topic != null || client != null));
    }

    /** Brokers keep only the start of a long client id, and no topic has so long a name. */
    private static String parameter(String name, String value) {
        return value == null
                ? ""
                : "&" + name + "="
                        + URLEncoder.encode(
                                value.substring(0, Math.min(LONGEST_NAME, value.length())), StandardCharsets.UTF_8);
    }
}
