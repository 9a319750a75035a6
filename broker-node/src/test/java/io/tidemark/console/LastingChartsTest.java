package io.tidemark.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.health.charts.ChartFile;
import io.tidemark.server.AuthorizedCluster;
import io.tidemark.server.BrokerCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills and restarts the brokers of a secured cluster, and expects every point of their charts to stay. */
@Tag("long")
class LastingChartsTest {
    private static final String LAG = "groups/billing/charts";
    private static final List<String> CHARTS = List.of(
            "charts", "charts?of=produce", "charts?of=process", "charts?of=connections", "topics/orders/charts", LAG);

    private ConsoleCluster cluster;
    /** The broker that coordinates the group at first. */
    private int victim;
    /** The points of the victim before its death, by path. */
    private final Map<String, Map<Long, Double>> before = new HashMap<>();

    @Test
    void chartsOutliveTheirBrokerAndARestartOfAll(@TempDir Path root) throws Exception {
        try (ConsoleCluster started = new ConsoleCluster(root, true)) {
            cluster = started;
            BrokerCluster brokers = cluster.brokers;
            fill();
            victim = Groups.coordinatorIn(brokers.image(), "billing");
            int next = victim % 3 + 1;
            int last = next % 3 + 1;
            notePoints();

            // A keeper that has lost its copy gets the past again.
            brokers.stop(next);
            Files.writeString(brokers.directory(next).resolve(ChartFile.NAME), "another program's file");
            brokers.start(next);
            awaitTwoSamples();
            brokers.killAndAwaitFence(victim);
            showsThePoints(last);
            brokers.killAndAwaitFence(last);
            showsThePoints(next);

            // Only the keeper's file has the points now, and the group has no coordinator.
            brokers.kill(next);
            brokers.start(last);
            showsThePoints(last);
            assertThat(console(last, "alice").status(LAG)).isIn(403, 503);

            // A broker on its own has them from its own file.
            brokers.kill(last);
            brokers.start(victim);
            showsThePoints(victim);
        }
    }

    private void fill() throws Exception {
        cluster.addUser("admin");
        cluster.addUser(
                "alice", AuthorizedCluster.allow("alice", AclOperation.DESCRIBE, ResourceType.GROUP, "billing"));
        cluster.topic("orders", 3);
        cluster.fill("orders", 0, 300);
        cluster.commit("billing", "orders", 0, 1);
    }

    private ConsoleClient console(int broker, String user) throws Exception {
        return cluster.console(broker).logIn("{'user':'%s','password':'%s'}".formatted(user, user));
    }

    private void notePoints() throws Exception {
        ConsoleClient console = console(victim, "admin");
        for (String path : CHARTS) {
            console.await(path, chart -> assertThat(points(chart).values()).anyMatch(value -> value > 0));
            before.put(path, points(console.get(path)));
        }
    }

    private void awaitTwoSamples() throws Exception {
        long laterMs = System.currentTimeMillis() + 5_000;
        console(victim, "admin")
                .await("charts", chart -> assertThat(points(chart).keySet()).anyMatch(ms -> ms > laterMs));
    }

    private void showsThePoints(int broker) throws Exception {
        ConsoleClient console = console(broker, "admin");
        before.forEach((path, points) ->
                console.await(path, chart -> assertThat(points(chart)).containsAllEntriesOf(points)));
        assertThat(points(console.get("charts?period=24h")).values()).anyMatch(value -> value > 0);
    }

    /** Returns the victim's first line, by time. */
    private Map<Long, Double> points(JsonNode chart) {
        Map<Long, Double> points = new TreeMap<>();
        for (JsonNode series : chart.get("series")) {
            long ms = chart.get("startMs").asLong();
            for (JsonNode point : series.get("first")) {
                if (series.get("broker").asInt() == victim && !point.isNull()) {
                    points.put(ms, point.asDouble());
                }
                ms += chart.get("stepMs").asLong();
            }
        }
        return points;
    }
}
