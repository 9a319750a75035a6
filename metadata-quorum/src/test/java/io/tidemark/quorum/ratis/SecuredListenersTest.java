package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.SecurityProtocol;
import io.tidemark.model.MonoTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.TestNodes;
import io.tidemark.quorum.core.ControllerSettings;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLServerSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** B5 with inter-broker listeners that have TLS or SASL (U4.6). No session ends within a test. */
@Tag("cluster")
class SecuredListenersTest {
    private static final AtomicLong JUMP_MS = new AtomicLong();

    private static Path folder;
    private static TestNodes nodes;
    private static QuorumHarness quorum;

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        nodes = new TestNodes(folder);
        Map<String, SecurityProtocol> listeners =
                Map.of("NODES", SecurityProtocol.SSL, "LOGINS", SecurityProtocol.SASL_SSL);
        quorum = new QuorumHarness(
                folder,
                1,
                id -> new CoreDecisions(new ControllerSettings(id, 1, 1), 3_600_000, 3 * FakeBroker.INTERVAL_MS),
                QuorumRpc.GRPC,
                new NodeClock() {
                    @Override
                    public WallTime wall() {
                        return NodeClock.SYSTEM.wall();
                    }

                    @Override
                    public MonoTime mono() {
                        return NodeClock.SYSTEM.mono().plus(JUMP_MS.get());
                    }
                },
                QuorumHarness.securing(
                        id -> new QuorumSettings.Security(Optional.of(nodes.controller(id)), listeners)));
    }

    @AfterAll
    static void stop() {
        quorum.close();
        nodes.close();
        assertThat(quorum.failures()).isEmpty();
    }

    private static ServerSocket listener(Certificates certificates) throws IOException {
        SSLServerSocket socket = (SSLServerSocket) certificates
                .context()
                .getServerSocketFactory()
                .createServerSocket(FreePorts.next(), 50, InetAddress.getLoopbackAddress());
        socket.setNeedClientAuth(true);
        return socket;
    }

    private static FakeBroker broker(int id, String incarnation, String name, ServerSocket listener)
            throws IOException {
        return new FakeBroker(quorum, id, incarnation, Optional.of(nodes.identity("broker-" + id)), name, listener)
                .answering();
    }

    private static FakeBroker running(int id, String name, Certificates certificates) throws IOException {
        FakeBroker broker = broker(id, "first", name, listener(certificates));
        assertThat(broker.register("directory-" + id).error()).isEqualTo(ErrorCode.NONE);
        await("a connection", () -> broker.connections() > 0);
        return broker;
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(QuorumHarness.PATIENCE).until(condition);
    }

    private static void assertStaysUnfenced(FakeBroker broker) throws IOException {
        int beats = broker.answeredBeats();
        await("more heartbeats", () -> broker.answeredBeats() > beats + 5);
        assertThat(quorum.leader().status().fastPathOff()).doesNotContainKey(broker.id);
        assertThat(broker.wasFenced()).isFalse();
    }

    private static void assertDeathIsNoticed(FakeBroker broker) {
        broker.kill();
        await("fenced", broker::wasFenced);
    }

    @Test
    void certifiedConnectionIsKeptAndShowsADeath() throws IOException {
        try (FakeBroker broker = running(1, "NODES", nodes.certificates("broker-1"))) {
            await("a question inside TLS", () -> broker.questions() == 1);
            assertStaysUnfenced(broker);
            JUMP_MS.addAndGet(60_000);
            assertStaysUnfenced(broker);
            assertThat(broker.connections()).isOne();
            assertDeathIsNoticed(broker);
        }
    }

    @Test
    void connectionWithoutALoginIsReplacedBeforeItsDeadlineAndAfterItsQuestion() throws IOException {
        try (FakeBroker broker = running(2, "LOGINS", nodes.certificates("broker-2"));
                FakeBroker copy = broker(2, "copy", "LOGINS", new ServerSocket(0))) {
            assertStaysUnfenced(broker);
            JUMP_MS.addAndGet(25_000);
            await("a successor", () -> broker.connections() == 2 && broker.openConnections() == 1);
            assertThat(broker.questions()).isZero();

            assertThat(copy.register("directory-2").error()).isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION);
            await("another one", () -> broker.questions() == 1 && broker.connections() == 3);

            broker.closeConnections();
            await("a new connection", () -> broker.connections() > 3);
            assertStaysUnfenced(broker);
            assertDeathIsNoticed(broker);
        }
    }

    @Test
    void failedHandshakeIsNoDeathAndHidesNone() throws IOException {
        Map<String, String> keys = nodes.keys("broker-3");
        keys.put(
                "ssl.truststore.location",
                new TestIssuer("other").writePem(folder.resolve("other")).toString());
        Certificates certificates = Certificates.open("NODES", keys);
        try (FakeBroker broker = running(3, "NODES", certificates)) {
            await("a silent connection", () -> broker.connections() > 2);
            assertThat(quorum.leader().listenerWarnings())
                    .singleElement()
                    .asString()
                    .contains("TLS with the listener NODES of broker 3 fails", "ssl.truststore.location");
            assertStaysUnfenced(broker);

            nodes.issuer().writePem(folder.resolve("other"));
            certificates.look();
            JUMP_MS.addAndGet(ListenerManners.RETRY_MS);
            await("the next handshake", () -> quorum.leader().listenerWarnings().isEmpty());
            assertThat(broker.questions()).isOne();
        }
        try (FakeBroker broker =
                running(4, "NODES", nodes.certificates(nodes.issuer().issue("broker-4", "other")))) {
            await("a silent connection", () -> broker.connections() > 2);
            assertStaysUnfenced(broker);
            assertThat(broker.questions())
                    .as("its certificate names another host")
                    .isZero();
            assertDeathIsNoticed(broker);
        }
    }
}
