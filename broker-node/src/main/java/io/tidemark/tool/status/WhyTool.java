package io.tidemark.tool.status;

import io.tidemark.broker.health.WhyPage;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.Json;
import io.tidemark.node.HttpProbe;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Asks the brokers of a running cluster why a partition is in its state (B11). Needs no controller. */
@Command(
        name = "why",
        mixinStandardHelpOptions = true,
        description =
                "Asks every broker about a partition: what holds back its high watermark and its last stable offset, why a"
                        + " replica is not in the ISR, which change is pending, which was refused, and which members of"
                        + " share groups hold its records.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the leader answered", "1:no leader answered", "2:usage"})
public final class WhyTool implements Callable<Integer> {
    private static final List<String> ORDER =
            List.of("leader", "failed", "offline", "follower", "idle", "opening", "none", "unknown");

    @Option(names = "--json", description = "print JSON")
    private boolean json;

    @Parameters(index = "0", paramLabel = "TOPIC")
    private String topic;

    @Parameters(index = "1", paramLabel = "PARTITION")
    private int partition;

    private final List<QuorumVoter> brokers;
    private final PrintStream out;

    private WhyTool(List<QuorumVoter> brokers, PrintStream out) {
        this.brokers = brokers;
        this.out = out;
    }

    /** Asks these health ports, and returns the exit status. */
    public static int run(List<QuorumVoter> brokers, PrintStream out, String... arguments) {
        if (brokers.isEmpty()) {
            System.err.println("tidemark: why needs the brokers' ports for health and metrics, and no broker has one");
            return 1;
        }
        return new CommandLine(new WhyTool(brokers, out)).execute(arguments);
    }

    @Override
    public Integer call() throws InterruptedException {
        String path = WhyPage.PATH + "?topic=" + URLEncoder.encode(topic, StandardCharsets.UTF_8) + "&partition="
                + partition + (json ? "&format=json" : "");
        List<HttpProbe.Reply> replies = new ArrayList<>(HttpProbe.ask(brokers, path));
        replies.sort(Comparator.comparingInt(WhyTool::place));
        boolean led = replies.stream().anyMatch(reply -> role(reply).equals("leader"));
        if (json) {
            printJson(replies, led);
        } else {
            printText(replies, led);
        }
        return led ? 0 : 1;
    }

    private static String role(HttpProbe.Reply reply) {
        return reply.answered() ? reply.header(WhyPage.ROLE) : "";
    }

    private static int place(HttpProbe.Reply reply) {
        int place = ORDER.indexOf(role(reply));
        return place < 0 ? ORDER.size() : place;
    }

    private void printText(List<HttpProbe.Reply> replies, boolean led) {
        if (!led) {
            out.println("no broker answered as the leader of " + topic + "-" + partition);
        }
        for (HttpProbe.Reply reply : replies) {
            if (reply.answered()) {
                out.print(reply.body());
            } else {
                out.println("broker " + reply.node().id() + " does not answer: " + reply.problem());
            }
        }
    }

    private void printJson(List<HttpProbe.Reply> replies, boolean led) {
        record Answered(int id, boolean answered, Json.Raw why) implements Json.Output {}
        record Silent(int id, boolean answered, String problem) implements Json.Output {}
        record All(String topic, int partition, boolean leaderAnswered, List<Json.Output> brokers)
                implements Json.Output {}
        List<Json.Output> rows = replies.stream()
                .<Json.Output>map(reply -> reply.answered()
                        ? new Answered(
                                reply.node().id(),
                                true,
                                new Json.Raw(reply.body().strip()))
                        : new Silent(reply.node().id(), false, reply.problem()))
                .toList();
        out.println(Json.of(new All(topic, partition, led, rows)));
    }
}
