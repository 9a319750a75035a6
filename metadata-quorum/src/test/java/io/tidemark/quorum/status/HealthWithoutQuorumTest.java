package io.tidemark.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.HealthConfig;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.HealthServer;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSource;
import io.tidemark.node.Page;
import io.tidemark.node.Readiness;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.node.TestWaits;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The status of a cluster without controllers, as its brokers report it. */
@Tag("cluster")
class HealthWithoutQuorumTest {
    private static final HealthConfig ANY_PORT = new HealthConfig("127.0.0.1", 0, true);

    private static MetricSource broker(int leaders, int underReplicated) {
        return sink -> {
            sink.gauge(MetricName.of("kafka.server", "ReplicaManager", "LeaderCount"), leaders);
            sink.gauge(MetricName.of("kafka.server", "ReplicaManager", "UnderReplicatedPartitions"), underReplicated);
        };
    }

    /** The metrics of a partition on a broker that leads or follows it. */
    private static MetricSource partition(int number, int underReplicated, int atMinIsr) {
        return sink -> {
            sink.gauge(of("UnderReplicated", number), underReplicated);
            sink.gauge(of("AtMinIsr", number), atMinIsr);
        };
    }

    private static MetricName of(String name, int partition) {
        return MetricName.of("kafka.cluster", "Partition", name)
                .with("topic", "orders")
                .with("partition", partition);
    }

    @Test
    void brokersReportTheirPartitionsIfNoControllerAnswers() throws Exception {
        int nobody = FreePorts.next();
        // The first connection of a process loads gRPC, which on a busy machine outlasts the limit of the command.
        List<QuorumVoter> absent = QuorumVoter.parseList("101@127.0.0.1:" + nobody);
        assertThat(StatusProbe.ask(absent, Uuids.random(), QuorumRpc.GRPC, TestWaits.PATIENCE.toMillis()))
                .singleElement()
                .satisfies(result -> assertThat(result.problem()).doesNotContain("no answer within"));
        try (HealthServer one = HealthServer.start(ANY_PORT, "one");
                HealthServer two = HealthServer.start(ANY_PORT, "two")) {
            one.ready(() -> Readiness.of(true, "ready", Map.of()));
            one.add(broker(4, 1));
            one.add("/warnings", query -> Page.Answer.text(200, "orders-0: it is stuck\n"));
            two.add(broker(3, 2));
            one.add(partition(0, 1, 1));
            two.add(partition(0, 0, 0));
            // Fully replicated, with a min ISR that equals the number of replicas.
            two.add(partition(1, 0, 1));
            two.add(partition(2, 1, 0));
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            int status = StatusTool.run(
                    ResolvedCluster.of(
                            Uuids.random(),
                            QuorumRpc.GRPC,
                            QuorumVoter.parseList("101@127.0.0.1:" + nobody),
                            QuorumVoter.parseList("101@127.0.0.1:" + nobody + ",1@127.0.0.1:" + one.port()
                                    + ",2@127.0.0.1:" + two.port())),
                    new PrintStream(bytes, true, StandardCharsets.UTF_8),
                    "--health");
            assertThat(status).isEqualTo(1);
            assertThat(bytes.toString(StandardCharsets.UTF_8))
                    .contains("controller 101 (")
                    .contains("there is no active controller")
                    .contains("node 2 is not ready: {\"ready\":false,\"state\":\"starting\"}")
                    .doesNotContain("node 1 is")
                    .contains("warning: node 1: orders-0: it is stuck")
                    .contains("2 brokers answer and lead 7 partitions: 3 under-replicated, 1 at min ISR"
                            + System.lineSeparator());
        }
    }

    @Test
    void lateBrokersAreNamedAndNotCountedAsNone() throws Exception {
        // The kernel accepts connections for a process that gets no time to answer them.
        try (ServerSocket late = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                HealthServer starting = HealthServer.start(ANY_PORT, "starting");
                HealthServer quick = HealthServer.start(ANY_PORT, "quick")) {
            quick.add(broker(3, 0));
            String slow = "1@127.0.0.1:" + late.getLocalPort() + ",2@127.0.0.1:" + starting.port();

            assertThat(totals(slow + ",4@127.0.0.1:" + FreePorts.next()))
                    .isEqualTo("the state of the partitions is unknown: the nodes [1, 2] have not reported in time,"
                            + " and may be starting, overloaded or cut off");
            assertThat(totals(slow + ",3@127.0.0.1:" + quick.port()))
                    .startsWith("1 broker answers and leads 3 partitions; the nodes [1, 2] have not reported");
        }
    }

    private static String totals(String nodes) throws InterruptedException {
        return BrokerTotals.line(QuorumVoter.parseList(nodes), List.of(), 1_500);
    }
}
