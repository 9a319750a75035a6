package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.tidemark.broker.net.ConnectionSettings;
import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.broker.net.LogLines;
import io.tidemark.broker.net.RawClient;
import io.tidemark.config.ConfigException;
import io.tidemark.config.KnownKeys;
import io.tidemark.config.SecurityProtocol;
import io.tidemark.tls.Issued;
import io.tidemark.tls.KeyKind;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Handshakes, principals and renewals of a listener with TLS, on real sockets and with both engines. */
@Tag("long")
class TlsListenerTest {
    /** One key of each kind serves all tests, because an RSA key takes seconds to make. */
    private static final Map<KeyKind, KeyPair> KEYS = Maps.toMap(List.of(KeyKind.values()), KeyKind::generate);

    private static final String AUTH = "ssl.client.auth";
    private static final List<String> VERSIONS = List.of("TLSv1.3", "TLSv1.2");

    private TlsFiles files;

    @BeforeEach
    void writeFiles(@TempDir Path directory) throws IOException {
        files = new TlsFiles(directory);
    }

    private OneListener listen(String... more) throws IOException {
        return new OneListener(SecurityProtocol.SSL, files.server(more));
    }

    private void refused(OneListener listener, Issued own) throws IOException {
        try (RawClient client = files.connect(listener.port, own)) {
            assertThatThrownBy(() -> listener.seen(client)).isInstanceOf(IOException.class);
        }
    }

    /** U1.5. */
    @ParameterizedTest
    @ValueSource(strings = {"native", "jdk"})
    void certificateNamesTheClient(String engine) throws Exception {
        try (OneListener listener = listen("ssl.engine", engine, AUTH, "requested")) {
            assertThat(listener.principal(files.client(TlsFiles.CLIENTS.issue("alice"))))
                    .isEqualTo("User:CN=alice");
            assertThat(listener.principal(files.client(null))).isEqualTo("User:ANONYMOUS");
            assertThat(listener.calls).allMatch(call -> call.encrypted() && call.peerBroker() == -1);
            assertThat(listener.metric("successful-authentication-total")).isPositive();
            assertThat(listener.metric("expires-seconds")).isPositive();
        }
    }

    /** U1.3, U1.5. */
    @ParameterizedTest
    @ValueSource(strings = {"required", "requested"})
    void certificateWithAnyKindOfKeyNamesTheClient(String auth) throws IOException {
        try (OneListener listener = listen(AUTH, auth)) {
            for (KeyKind kind : KeyKind.values()) {
                Issued own = TlsFiles.CLIENTS.issue(KEYS.get(kind), kind.name());
                for (String version : VERSIONS) {
                    try (SSLSocket socket = files.socket(listener.port, own)) {
                        socket.setEnabledProtocols(new String[] {version});
                        assertThat(listener.seen(new RawClient(socket)).principal())
                                .as(version)
                                .hasToString("User:CN=" + kind);
                    }
                }
            }
        }
    }

    /** U1.3, U1.6. */
    @Test
    void renewalMayBringAnyKindOfKey() throws IOException {
        try (OneListener listener = listen()) {
            for (KeyKind kind : KeyKind.values()) {
                Issued renewed = TlsFiles.SERVERS.issue(KEYS.get(kind), "broker-1", "127.0.0.1");
                renewed.writePem(files.key);

                for (String version : VERSIONS) {
                    await(kind + " with " + version).ignoreExceptions().until(() -> {
                        try (SSLSocket socket = files.socket(listener.port, null)) {
                            socket.setEnabledProtocols(new String[] {version});
                            listener.seen(new RawClient(socket));
                            return socket.getSession().getPeerCertificates()[0].equals(renewed.certificate());
                        }
                    });
                }
            }
            assertThat(listener.secured.warnings()).isEmpty();
        }
    }

    /** U1.5, U1.10. */
    @ParameterizedTest
    @ValueSource(strings = {"native", "jdk"})
    void refusalsAreLoggedInClearWords(String engine) throws Exception {
        List<String> words =
                List.of("has no certificate", "of the issuer CN=strangers", "CN=bob", "security.protocol=SSL");
        for (String expected : words) {
            try (LogLines log = new LogLines();
                    OneListener listener = listen(
                            "ssl.engine",
                            engine,
                            AUTH,
                            "required",
                            "ssl.principal.mapping.rules",
                            "RULE:^CN=(a.*)$/$1/")) {
                switch (words.indexOf(expected)) {
                    case 0 -> refused(listener, null);
                    case 1 -> refused(listener, new TestIssuer("strangers").issue("alice"));
                    case 2 -> refused(listener, TlsFiles.CLIENTS.issue("bob"));
                    default -> {
                        try (RawClient plain = new RawClient(listener.port)) {
                            plain.send(OneListener.metadata());
                            assertThat(plain.closedByPeer()).isTrue();
                        }
                    }
                }
                await().untilAsserted(() -> assertThat(log.complaints())
                        .singleElement()
                        .asString()
                        .contains("127.0.0.1", OneListener.NAME, expected));
                assertThat(listener.metric("failed-authentication-total")).isEqualTo(1);
                assertThat(listener.calls).isEmpty();
                try (RawClient alice = files.connect(listener.port, TlsFiles.CLIENTS.issue("alice"))) {
                    assertThat(listener.seen(alice).principal().getName()).isEqualTo("alice");
                }
            }
        }
    }

    /** U1.4. */
    @ParameterizedTest
    @ValueSource(strings = {"auto", "jdk"})
    void olderTlsHasNoCbcAndNoRenegotiation(String engine) throws IOException {
        try (OneListener listener = listen("ssl.engine", engine);
                SSLSocket weak = files.socket(listener.port, null);
                SSLSocket older = files.socket(listener.port, null)) {
            weak.setEnabledProtocols(new String[] {"TLSv1.2"});
            weak.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA"});
            assertThatThrownBy(weak::startHandshake).isInstanceOf(IOException.class);

            older.setEnabledProtocols(new String[] {"TLSv1.2"});
            RawClient client = new RawClient(older);
            listener.seen(client);
            assertThatThrownBy(() -> {
                        older.startHandshake();
                        listener.seen(client);
                        listener.seen(client);
                    })
                    .isInstanceOf(IOException.class);
        }
    }

    /** U1.6, X17. */
    @ParameterizedTest
    @ValueSource(strings = {"native", "jdk"})
    void newTrustStoreLocksOutAStolenCertificate(String engine) throws IOException {
        Issued stolen = TlsFiles.CLIENTS.issue("alice");
        try (OneListener listener = listen("ssl.engine", engine, AUTH, "required");
                RawClient thief = files.connect(listener.port, stolen);
                RawClient other = files.connect(listener.port, TlsFiles.SERVERS.issue("bob"))) {
            listener.seen(thief);
            listener.seen(other);

            TlsFiles.SERVERS.writePem(files.trust);

            assertThat(thief.closedByPeer()).isTrue();
            refused(listener, stolen);
            assertThat(listener.seen(other).principal().getName()).isEqualTo("CN=bob");
        }
    }

    /** U1.6. */
    @ParameterizedTest
    @ValueSource(strings = {"auto", "jdk"})
    void renewedCertificateServesNewConnectionsAndOldOnesStay(String engine) throws IOException {
        try (OneListener listener = listen("ssl.engine", engine);
                RawClient earlier = files.connect(listener.port, null)) {
            listener.seen(earlier);
            Issued renewed = TlsFiles.SERVERS.issue("broker-1", "127.0.0.1");

            renewed.writePem(files.key);

            await().until(() -> {
                try (SSLSocket later = files.socket(listener.port, null)) {
                    return later.getSession().getPeerCertificates()[0].equals(renewed.certificate());
                }
            });
            listener.seen(earlier);
        }
    }

    /** U1.6. */
    @Test
    void connectionEndsWithItsCertificate() throws IOException {
        try (OneListener listener = listen(AUTH, "required");
                RawClient warm = files.connect(listener.port, TlsFiles.CLIENTS.issue("bob"))) {
            listener.seen(warm);
            try (RawClient client = files.connect(
                    listener.port, TlsFiles.CLIENTS.issue("alice", Instant.now().plusSeconds(4)))) {
                listener.seen(client);

                assertThat(client.closedByPeer()).isTrue();
            }
        }
    }

    /** U4.5, U4.6. */
    @Test
    void certificatesNameRolesOnTheInterBrokerListenerOnly() throws IOException {
        Issued broker = TlsFiles.SERVERS.issue("broker-7");
        try (OneListener inner = new OneListener(
                        SecurityProtocol.SSL, files.server(AUTH, "required"), true, OneListener.NO_DEADLINES);
                OneListener outer = listen(AUTH, "required");
                RawClient peer = files.connect(inner.port, broker);
                RawClient client = files.connect(outer.port, broker);
                RawClient controller = files.connect(inner.port, TlsFiles.SERVERS.issue("controller-101"))) {
            assertThat(inner.seen(peer).peerBroker()).isEqualTo(7);
            assertThat(inner.seen(peer).principal()).hasToString("User:broker-7");
            assertThat(outer.seen(client).peerBroker()).isEqualTo(-1);

            controller.call(new ApiVersionsRequest.Builder().build());
            controller.send(OneListener.metadata());
            assertThat(controller.closedByPeer()).isTrue();
        }
    }

    /** U4.1, U4.5: on a listener that brokers share with clients. */
    @Test
    void clientsIssuerCannotNameABroker(@TempDir Path directory) throws IOException {
        Map<String, String> keys = files.server(AUTH, "required");
        keys.putAll(TestIssuer.keys(
                "listener.name.controller.", files.key, TlsFiles.SERVERS.writePem(directory.resolve("nodes.pem"))));
        try (OneListener shared = new OneListener(SecurityProtocol.SSL, keys, true, OneListener.NO_DEADLINES);
                RawClient peer = files.connect(shared.port, TlsFiles.SERVERS.issue("broker-7"));
                RawClient client = files.connect(shared.port, TlsFiles.CLIENTS.issue("broker-7"))) {
            assertThat(shared.seen(peer).peerBroker()).isEqualTo(7);
            assertThat(shared.seen(client).peerBroker()).isEqualTo(-1);
            assertThat(shared.seen(client).principal()).hasToString("User:CN=broker-7");
        }
    }

    /** U1.7, X5: clients that stall take no slot for handshakes. */
    @ParameterizedTest
    @ValueSource(strings = {"auto", "jdk"})
    void stalledAndMalformedHandshakesHoldNobodyUp(String engine) throws IOException {
        List<RawClient> attackers = new ArrayList<>();
        try (OneListener listener = listen("ssl.engine", engine)) {
            Random random = new Random(5);
            for (int i = 0; i < 400; i++) {
                byte[] hello = new byte[5 + 200];
                random.nextBytes(hello);
                System.arraycopy(new byte[] {0x16, 3, 1, 0, (byte) 200, 1, 0, 0, (byte) 196}, 0, hello, 0, 9);
                switch (i % 4) {
                    case 0 -> hello = Arrays.copyOf(hello, 1 + i % 100); // stops in the first record
                    case 1 -> hello[7] = 0x10; // stops after the first of several records
                    case 2 -> hello[6] = (byte) 0xFF; // claims 16 MB
                    default -> {} // is complete, but garbage
                }
                attackers.add(new RawClient(listener.port));
                attackers.get(i).send(hello);
            }
            try (RawClient good = files.connect(listener.port, null)) {
                listener.seen(good);
            }
            await("only those that stall remain").until(() -> listener.server.connectionCount() == 200);
        } finally {
            for (RawClient attacker : attackers) {
                attacker.close();
            }
        }
    }

    /** U1.7, X5. */
    @Test
    void handshakeHasADeadline() throws IOException {
        try (LogLines log = new LogLines();
                OneListener listener = new OneListener(
                        SecurityProtocol.SSL, files.server(), false, new ListenerSecurity.Deadlines(100, 200));
                RawClient slow = new RawClient(listener.port)) {
            slow.send(new byte[] {0x16});

            assertThat(slow.closedByPeer()).isTrue();
            assertThat(log.complaints()).singleElement().asString().contains("within 100 ms");
        }
    }

    /** U1.7. */
    @Test
    void oldestStrangerMakesRoom() throws IOException {
        try (OneListener listener = listen();
                RawClient known = files.connect(listener.port, null)) {
            listener.seen(known);
            listener.server.limits(
                    new ConnectionSettings(8, 8, Map.of(), Integer.MAX_VALUE, Map.of(), Map.of(), -1, ""));
            try (RawClient oldest = new RawClient(listener.port);
                    RawClient second = new RawClient(listener.port);
                    RawClient good = files.connect(listener.port, null)) {
                listener.seen(good);

                assertThat(oldest.closedByPeer()).isTrue();
                await().until(() -> listener.server.connectionCount() == 3);
                listener.seen(known);
            }
        }
    }

    /** U1.2, U1.5. */
    @Test
    void plugInsAreHonoured() throws Exception {
        try (OneListener listener = listen(
                        "ssl.engine.factory.class", CountingFactory.class.getName(),
                        "principal.builder.class", ByListener.class.getName());
                OneListener plain = new OneListener(
                        SecurityProtocol.PLAINTEXT, Map.of("principal.builder.class", ByListener.class.getName()))) {
            assertThat(listener.principal(files.client(null))).isEqualTo("Own:OUTER SSL");
            assertThat(CountingFactory.ENGINES).hasPositiveValue();
            assertThat(plain.principal(Map.of())).isEqualTo("Own:OUTER PLAINTEXT");
        }
    }

    /** U1.1, U7.4. */
    @Test
    void keysThatCannotWorkStopTheStart() throws IOException {
        assertThatThrownBy(() -> new OneListener(SecurityProtocol.SSL, Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("the listener OUTER: ssl.keystore.location is missing");
        assertThatThrownBy(() -> listen(AUTH, "always")).hasMessageContaining(AUTH);
        assertThat(KnownKeys.contains(OneListener.PREFIX + "ssl.engine")).isTrue();
        assertThatThrownBy(() -> listen(OneListener.PREFIX + "ssl.engine", "fast"))
                .hasMessageContaining("ssl.engine: expected");
        assertThatThrownBy(() -> listen("ssl.engine", "native", "ssl.cipher.suites", "TLS_AES_256_GCM_SHA384"))
                .hasMessageContaining("set ssl.engine=auto");
        TlsFiles.CLIENTS.writePem(files.trust);
        assertThatThrownBy(() -> new OneListener(SecurityProtocol.SSL, files.server(), true, OneListener.NO_DEADLINES))
                .hasMessageContaining("add the issuer CN=servers");
    }

    /** Names a client by the listener and its protocol. */
    public static final class ByListener extends DefaultKafkaPrincipalBuilder {
        public ByListener() {
            super(null, null);
        }

        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            return new KafkaPrincipal("Own", context.listenerName() + " " + context.securityProtocol());
        }
    }

    /** Counts the engines that it creates. */
    public static final class CountingFactory extends DefaultSslEngineFactory {
        static final AtomicInteger ENGINES = new AtomicInteger();

        public CountingFactory() {}

        @Override
        public SSLEngine createServerSslEngine(String host, int port) {
            ENGINES.incrementAndGet();
            return super.createServerSslEngine(host, port);
        }
    }
}
