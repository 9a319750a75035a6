package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.net.LogLines;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.HealthConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.node.HealthServer;
import io.tidemark.node.HttpProbe;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The state that a broker reports before it serves clients. */
@Tag("cluster")
class BrokerHealthTest {
    private static BrokerConfig config() {
        return BrokerConfig.from(new ConfigReader(
                "test",
                Map.of(
                        "process.roles", "broker",
                        "node.id", "1",
                        "controller.quorum.voters", "101@127.0.0.1:19101",
                        "log.dirs", "/nowhere",
                        "listeners", "PLAINTEXT://127.0.0.1:9092")));
    }

    /** The broker has applied its registration and is unfenced, both for the controllers and in its own metadata. */
    @Test
    void brokerWithStaleMetadataIsNotReady() {
        ClusterImage image = ClusterImage.EMPTY.apply(
                7,
                new MetadataEntry(
                        -1,
                        0,
                        new MetadataEntry.Cause("test", -1, -1, "", ""),
                        List.of(
                                new MetadataRecord.BrokerRegistered(
                                        1, 7, "i", List.of("d"), List.of(), "", "", 1, 1, true),
                                new MetadataRecord.BrokerUnfenced(1, 7)),
                        new QuorumReply.Done()));
        BrokerHealth health = BrokerHealth.on(NodeConfig.of(config()), null);
        health.heartbeatAnswered(answer(7), new MonoTime(1_000), 7);
        assertThat(ready(health, image, 30_000)).as("nothing is newer").isTrue();
        health.heartbeatAnswered(answer(8), new MonoTime(31_000), 7);
        health.heartbeatAnswered(answer(9), new MonoTime(40_000), 7);
        assertThat(ready(health, image, 40_000)).as("it may be on its way").isTrue();
        assertThat(ready(health, image, 42_000)).as("8 did not come").isFalse();
        assertThat(health.readiness(image, 7, LeaderLease.endless(), new MonoTime(42_000))
                        .facts())
                .containsEntry("state", "catching up")
                .containsEntry("metadataBehindMs", 11_000L);
    }

    private static QuorumQuery.HeartbeatAnswer answer(long index) {
        return new QuorumQuery.HeartbeatAnswer(ErrorCode.NONE, 1, true, false, false, index, 0);
    }

    private static boolean ready(BrokerHealth health, ClusterImage image, long nowMs) {
        return health.readiness(image, 7, LeaderLease.endless(), new MonoTime(nowMs))
                .ready();
    }

    @Test
    void progressOfARecoveryIsReported() throws Exception {
        BrokerConfig config = config();
        assertThat(config.health())
                .usingRecursiveComparison()
                .ignoringFields("allowedHosts")
                .isEqualTo(new HealthConfig("127.0.0.1", 10_092, true));
        try (HealthServer server = HealthServer.start(new HealthConfig("127.0.0.1", 0, true), "test")) {
            BrokerHealth health = BrokerHealth.on(NodeConfig.of(config), server);
            health.recovery().found(3);
            health.recovery().oneRecovered();
            HttpProbe.Reply reply = Scrape.get(server.port(), "/readyz");
            assertThat(reply.status()).isEqualTo(503);
            assertThat(reply.body())
                    .contains("\"state\":\"recovering\"")
                    .contains("\"logs\":3")
                    .contains("\"recovered\":1");
            assertThat(Scrape.get(server.port(), "/livez").status()).isEqualTo(200);
        }
    }

    @Test
    void healthPortMustBeGivenIfItsDefaultIsTooHigh() {
        Map<String, String> properties = Map.of(
                "process.roles", "broker",
                "node.id", "1",
                "controller.quorum.voters", "101@127.0.0.1:19101",
                "log.dirs", "/nowhere",
                "listeners", "PLAINTEXT://127.0.0.1:65000");
        assertThat(catchThrowable(() -> BrokerConfig.from(new ConfigReader("test", properties))))
                .hasMessageContaining("health.port is missing");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failingMetricsAreAWarningOnlyUntilTheNodeStops(boolean portCloses) throws Exception {
        try (HealthServer server = HealthServer.start(new HealthConfig("127.0.0.1", 0, true), "test");
                LogLines log = new LogLines()) {
            BrokerHealth health = BrokerHealth.on(NodeConfig.of(config()), server);
            Thread test = Thread.currentThread();
            health.add(sink -> {
                if (Thread.currentThread().equals(test)) {
                    throw new RejectedExecutionException("the event loop has ended");
                }
            });
            server.page("/metrics", Map.of());
            Runnable stop = portCloses ? server::close : health::stops;
            stop.run();
            assertThat(server.page("/metrics", Map.of()).body()).contains("brokerstate");
            assertThat(log.all())
                    .filteredOn(line -> line.contains("cannot read some metrics"))
                    .hasSize(1);
        }
    }
}
