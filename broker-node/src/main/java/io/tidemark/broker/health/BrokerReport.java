package io.tidemark.broker.health;

import io.tidemark.broker.health.charts.TrafficMeter;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.node.HealthFindings;
import io.tidemark.node.NodeFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The health, log sizes and traffic of one broker. The console of any broker fetches it with {@link #QUESTION}.
 *
 * @param problems and {@code warnings}: the lines of {@code /problems} and {@code /warnings}
 * @param ledBytes by topic, the size of the logs that this broker leads
 */
public record BrokerReport(
        NodeFacts facts,
        List<String> problems,
        List<String> warnings,
        Map<String, Long> ledBytes,
        Map<String, TrafficMeter.Traffic> rates) {
    public static final Question<String, BrokerReport> QUESTION =
            new Question<>(QuestionId.BROKER_REPORT, String.class, BrokerReport.class);

    /** A report looks at every partition on its loop, so all consoles share one for this time. */
    public static final long FRESH_MS = 5_000;

    private static final int MOST_LINES = 20;

    public static BrokerReport read(
            NodeFacts facts, HealthFindings findings, Partitions partitions, TrafficMeter traffic) {
        Map<String, Long> bytes = new HashMap<>();
        OnLoops.ask(partitions.loops(), BrokerReport::sizes, WarningsPage.PATIENCE_MS)
                .forEach(loop -> loop.forEach((topic, size) -> bytes.merge(topic, size, Long::sum)));
        return new BrokerReport(
                facts, some(findings.problemsText()), some(findings.warningsText()), bytes, traffic.rates());
    }

    private static Map<String, Long> sizes(PartitionLoop loop) {
        Map<String, Long> bytes = new HashMap<>();
        for (PartitionHost host : loop.hosts()) {
            if (host.replica() != null && host.replica().leads() && host.sizeInBytes() > 0) {
                bytes.merge(host.name().topic(), host.sizeInBytes(), Long::sum);
            }
        }
        return bytes;
    }

    private static List<String> some(String page) {
        long more = page.lines().count() - MOST_LINES;
        return Stream.concat(
                        page.lines().limit(MOST_LINES),
                        more > 0 ? Stream.of("... and " + more + " more") : Stream.empty())
                .toList();
    }
}
