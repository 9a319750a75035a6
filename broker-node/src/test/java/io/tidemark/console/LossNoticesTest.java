package io.tidemark.console;

import static io.tidemark.server.AuthorizedCluster.allow;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.admin.LogLevels;
import io.tidemark.broker.net.LogLines;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.quorum.ratis.QuorumHarness;
import io.tidemark.quorum.status.StatusTool;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.cli.CliMain;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.logging.log4j.Level;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real brokers lose records. The health check, the console and the commands name them, until they are dismissed. */
@Tag("long")
class LossNoticesTest {
    private final LogLines log = new LogLines(Level.INFO);
    private ConsoleCluster cluster;

    @AfterEach
    void stop() {
        log.close();
        LogLevels.set(AuditLog.LOGGER, "WARN");
        if (cluster != null) {
            cluster.close();
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(BrokerCluster.PATIENCE);
    }

    private String run(int status, String command) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, UTF_8);
        Map<String, String> variables =
                Map.of("TIDEMARK_BOOTSTRAP", cluster.brokers.bootstrap(), "TIDEMARK_NAMED", "yes");
        Terminal terminal = new Terminal(InputStream.nullInputStream(), out, out, variables, false, false);
        assertThat(CliMain.run(terminal, command.split(" ")))
                .as("%s: %s", command, said)
                .isEqualTo(status);
        cluster.brokers.awaitSameMetadata();
        return said.toString(UTF_8);
    }

    /** Returns the output of a health check that has passed. */
    private String health() {
        QuorumHarness quorum = cluster.brokers.quorum();

        ByteArrayOutputStream said = new ByteArrayOutputStream();
        int status = StatusTool.run(quorum.resolved(), new PrintStream(said, true, UTF_8), "--health", "--wait=60s");
        assertThat(status).as("%s", said).isZero();
        return said.toString(UTF_8);
    }

    /** The only replica of "orders" loses all records, and broker 3 takes over "risky" with 10 of its 15. */
    private void loseRecords() throws Exception {
        BrokerCluster brokers = cluster.brokers;
        cluster.admin
                .createTopics(List.of(
                        new NewTopic("orders", Map.of(0, List.of(2))),
                        new NewTopic("unwritten", Map.of(0, List.of(2))),
                        new NewTopic("synced", Map.of(0, List.of(2))).configs(Map.of("flush.messages", "1")),
                        new NewTopic("risky", Map.of(0, List.of(2, 3)))
                                .configs(Map.of("unclean.leader.election.enable", "true"))))
                .all()
                .get();
        brokers.awaitSameMetadata();
        List.of("orders", "synced", "risky").forEach(topic -> cluster.fill(topic, 0, 10));
        AtomicLong known = new AtomicLong();
        await().until(() -> {
            brokers.onLoop(3, "risky", 0, host -> known.set(host.replica().highWatermark()));
            return known.get() == 10;
        });
        brokers.stop(3);
        brokers.awaitIsr("risky", 0, 1);
        cluster.fill("risky", 10, 15);
        cluster.cutPower(2, "orders-0");
        brokers.start(3);
        await().untilAsserted(() -> assertThat(PossibleLoss.in(brokers.image()))
                .map(loss -> loss.name() + "@" + loss.firstOffset())
                .containsExactly("risky-0@10"));
        brokers.start(2);
    }

    @Test
    void lossesAreNamedUntilAnOperatorDismissesThem(@TempDir Path root) throws Exception {
        LogLevels.set(AuditLog.LOGGER, "INFO");
        cluster = ConsoleCluster.withoutSyncs(root, true);
        loseRecords();
        String orders = "acknowledged records of orders-0 may be missing from offset 0 on";
        String risky = "acknowledged records of risky-0 may be missing from offset 10 on";
        assertThat(health()).contains("warning: " + orders, "warning: " + risky, "2 partitions of 2", "healthy: ");

        QuorumHarness quorum = cluster.brokers.quorum();
        int controller = quorum.leader().nodeId();
        quorum.takeSnapshots();
        quorum.kill(controller);
        quorum.startNode(controller);
        assertThat(health()).contains(orders, risky);

        ConsoleClient reader =
                cluster.addUser("reader", allow("reader", AclOperation.READ, ResourceType.TOPIC, "orders"));
        assertThat(reader.get("cluster").path("warnings").toString())
                .contains(orders)
                .doesNotContain("risky");
        assertThat(reader.get("losses").findValuesAsText("topic")).containsExactly("orders");
        assertThat(reader.get("topics/orders/partitions/0").toString()).contains(orders);
        String dismissal = "{'index':" + cluster.brokers.image().index() + ",'topic':'orders'}";
        assertThat(reader.call("DELETE", "losses", dismissal).status()).isEqualTo(403);
        ConsoleClient admin = cluster.addUser("admin");
        assertThat(admin.call("DELETE", "losses", "{}").status()).isEqualTo(400);
        assertThat(admin.call("DELETE", "losses", "{'index':-1}").status()).isEqualTo(400);
        admin.call("DELETE", "losses", dismissal).ok();
        await().untilAsserted(() -> assertThat(log.all())
                .anySatisfy(line -> assertThat(line)
                        .startsWith(AuditLog.LOGGER)
                        .contains("User:admin", "~loss", "dismiss", " orders", "\"ok\"")));

        assertThat(run(2, "loss dismiss")).contains("either a topic or --all");
        assertThat(run(1, "loss dismiss risk")).contains("did you mean risky");
        assertThat(run(1, "loss dismiss risky -p 1")).contains("has no partition 1");
        assertThat(run(0, "loss list --json")).contains("\"firstOffset\":10").doesNotContain("orders");
        assertThat(run(0, "loss dismiss --all"))
                .containsPattern("risky +0 +10 ")
                .contains("dismissed 1 notice");
        assertThat(run(0, "loss list")).contains("no notice");
        assertThat(health()).doesNotContain("may be missing");
    }
}
