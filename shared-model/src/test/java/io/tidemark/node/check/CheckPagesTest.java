package io.tidemark.node.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.AllowedHosts;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.HealthConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.QuorumVoter;
import io.tidemark.config.SecurityConfig;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.HealthServer;
import io.tidemark.node.HttpProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pages of the check bound their load, and do only what the operator of the node's own cluster may ask for. */
@Tag("cluster")
class CheckPagesTest {
    private static HealthServer start(SecurityConfig security, int controllerPort) throws IOException {
        HealthServer server = HealthServer.start(
                new HealthConfig(
                        "127.0.0.1",
                        0,
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        security,
                        false,
                        AllowedHosts.of(Stream.empty())),
                "test");
        Map<String, String> file =
                Map.of("node.id", "1", "controller.quorum.voters", "101@127.0.0.1:" + controllerPort);
        CheckPages.add(server, NodeConfig.unchecked(new ConfigReader("test", file)), () -> ClusterImage.EMPTY);
        return server;
    }

    private static HttpProbe.Reply ask(HealthServer server, String path) {
        HttpProbe.Reply reply;
        do {
            reply = HttpProbe.askOne(new QuorumVoter(1, "127.0.0.1", server.port()), path, 60_000);
        } while (reply.status() == Trials.RUNNING);
        return reply;
    }

    private static ServerSocketChannel listener() throws IOException {
        ServerSocketChannel listener =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0));
        listener.configureBlocking(false);
        return listener;
    }

    @Test
    void nodeConnectsOnlyToAddressesOfItsCluster() throws IOException {
        try (ServerSocketChannel controller = listener();
                ServerSocketChannel stranger = listener();
                HealthServer server =
                        start(SecurityConfig.NONE, controller.socket().getLocalPort())) {
            String own = "127.0.0.1:" + controller.socket().getLocalPort();
            String foreign = "127.0.0.1:" + stranger.socket().getLocalPort();

            assertThat(ask(server, CheckPages.REACH + "?run=1&to=" + foreign + "," + own)
                            .body())
                    .contains("\"" + own + "\"", "\"problem\":\"\"")
                    .doesNotContain("\"" + foreign + "\"");
            assertThat(ask(server, CheckPages.SPEED + "?run=1&from=" + foreign).body())
                    .contains("not registered");
            assertThat(stranger.accept()).isNull();
        }
    }

    @Test
    void securedNodeWhoseHealthPortIsOpenGivesNoEvidence() throws IOException {
        SecurityConfig secured = new SecurityConfig(Map.of("sasl.enabled.mechanisms", "PLAIN"), Optional.empty());
        try (HealthServer server = start(secured, 1)) {
            assertThat(ask(server, "/metrics").status()).isEqualTo(200);
            assertThat(ask(server, CheckPages.EVIDENCE + "?name=threads.txt").problem())
                    .contains("set health.token.file");
            assertThat(ask(server, CheckPages.DISKS + "?run=1").denied()).isTrue();
        }
    }

    @Test
    void wrongParametersAreRefused() throws IOException {
        try (HealthServer server = start(SecurityConfig.NONE, 1)) {
            assertThat(ask(server, CheckPages.DISKS).status()).isEqualTo(400);
            assertThat(ask(server, CheckPages.REACH + "?run=1&to=nothing").status())
                    .isEqualTo(400);
            assertThat(ask(server, CheckPages.BYTES + "?count=9999999").status())
                    .isEqualTo(400);
        }
    }

    @Test
    void trialRunsOnceHoweverOftenItIsAskedAndNoSecondOneRunsBesideIt() {
        CompletableFuture<Object> end = new CompletableFuture<>();
        AtomicInteger runs = new AtomicInteger();
        Trials trials = new Trials(query -> runs.incrementAndGet() + " " + end.join());

        assertThat(trials.answer(Map.of("run", "a")).status()).isEqualTo(Trials.RUNNING);
        assertThat(trials.answer(Map.of("run", "b")).status()).isEqualTo(Trials.BUSY);
        end.complete("done");
        assertThat(trials.answer(Map.of("run", "a")).body()).contains("1 done");
        assertThat(trials.answer(Map.of("run", "b")).body()).contains("2 done");
    }
}
