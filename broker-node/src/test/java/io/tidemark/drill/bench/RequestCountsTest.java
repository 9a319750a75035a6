package io.tidemark.drill.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.tidemark.junit.Tidemark;
import io.tidemark.junit.TidemarkCluster;
import io.tidemark.tool.cli.CliMain;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the requests of the commands that read the whole cluster: none may ask for one item after the other. */
@Tag("long")
@Tidemark(
        brokers = 3,
        settings = {
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS"
        })
class RequestCountsTest {
    private static final List<String> COMMANDS = List.of(
            "topic list",
            "topic list --json",
            "export",
            "group list",
            "group lag",
            "balance",
            "latency",
            "disk list",
            "loss list");
    private static final int FEW = 10;
    private static final int MANY = 400;

    /** Collects each client's own count of its requests. */
    public static final class Counter implements MetricsReporter {
        private static final Queue<KafkaMetric> TOTALS = new ConcurrentLinkedQueue<>();

        @Override
        public void metricChange(KafkaMetric metric) {
            if (metric.metricName().name().equals("request-total")
                    && !metric.metricName().tags().containsKey("node-id")) {
                TOTALS.add(metric);
            }
        }

        @Override
        public void init(List<KafkaMetric> metrics) {}

        @Override
        public void metricRemoval(KafkaMetric metric) {}

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    @Test
    void requestsDoNotGrowWithTheTopicsAndGroups(TidemarkCluster cluster) {
        Map<String, Double> few = requestsWith(cluster, FEW);
        Map<String, Double> many = requestsWith(cluster, MANY);

        // Connections to further brokers and repeated fetches make a count vary, but by far less than the items.
        assertThat(many)
                .allSatisfy((command, count) ->
                        assertThat(count).as(command).isPositive().isLessThan(few.get(command) + (MANY - FEW) / 10));
    }

    private static Map<String, Double> requestsWith(TidemarkCluster cluster, int items) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            new Population(items).grow(admin, cluster.bootstrapServers(), items);
        }
        return Maps.toMap(COMMANDS, command -> requestsOf(cluster, command));
    }

    private static double requestsOf(TidemarkCluster cluster, String command) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8);
        Terminal terminal = new Terminal(
                InputStream.nullInputStream(),
                out,
                out,
                Map.of("TIDEMARK_BOOTSTRAP", cluster.bootstrapServers()),
                false,
                false);
        Counter.TOTALS.clear();
        int status = CliMain.run(terminal, (command + " -X metric.reporters=" + Counter.class.getName()).split(" "));
        assertThat(status).as("%s: %s", command, printed).isZero();
        return Counter.TOTALS.stream()
                .mapToDouble(total -> (Double) total.metricValue())
                .sum();
    }
}
