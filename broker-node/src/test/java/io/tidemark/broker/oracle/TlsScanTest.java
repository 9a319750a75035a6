package io.tidemark.broker.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.tidemark.broker.TestSoftware;
import io.tidemark.broker.oracle.SecuredNodes.Port;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.TestIssuer;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks with sslscan that no port has an old version of TLS, a weak cipher suite or renegotiation (U1.4, U8.3). */
@Tag("long")
class TlsScanTest {
    private static final Pattern ENABLED = Pattern.compile("(?m)^(\\S+) +enabled$");
    private static final Pattern ACCEPTED = Pattern.compile("(?m)^(?:Preferred|Accepted) +\\S+ +\\d+ bits +(\\S+)");
    /** Authenticated encryption with forward secrecy, in OpenSSL's names. All suites of TLS 1.3 have both. */
    private static final String STRONG = "(TLS_(AES|CHACHA20)|(EC)?DHE-).*(GCM|POLY1305).*";

    @TempDir
    private static Path root;

    private static SecuredNodes nodes;
    private static Path operator;
    private static String runningEngine;

    @BeforeAll
    static void format() throws Exception {
        TestSoftware.require(TestSoftware.SSLSCAN);
        nodes = new SecuredNodes(root, "SASL_SSL");
        operator = nodes.nodeKey("operator-scan");
    }

    @AfterAll
    static void stop() {
        if (nodes != null) {
            nodes.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"native", "jdk"})
    void listenerOffersOnlyStrongTls(String engine) throws Exception {
        start(engine);
        examine(Port.CLIENTS);
    }

    @Test
    void quorumAndHealthPortsOfferOnlyStrongTls() throws Exception {
        if (runningEngine == null) {
            start("native");
        }
        for (Port port : List.of(Port.QUORUM, Port.CONTROLLER_HEALTH, Port.BROKER_HEALTH)) {
            examine(port);
        }
    }

    private static void start(String engine) throws IOException {
        if (!engine.equals(runningEngine)) {
            nodes.start(Map.of(
                    "ssl.engine", engine,
                    "sasl.enabled.mechanisms", "PLAIN",
                    "listener.name.clients.plain.sasl.jaas.config",
                            "org.apache.kafka.common.security.plain.PlainLoginModule required user_admin=admin;"));
            runningEngine = engine;
        }
    }

    private static void examine(Port port) throws Exception {
        String report = sslscan(port);
        List<String> versions = found(ENABLED, report);
        assertThat(versions).as("%s: %s", port, report).isNotEmpty().isSubsetOf("TLSv1.2", "TLSv1.3");
        assertThat(found(ACCEPTED, report))
                .as("%s: %s", port, report)
                .isNotEmpty()
                .allMatch(suite -> suite.matches(STRONG));
        assertThat(report).as("%s", port).doesNotContainIgnoringCase("insecure session renegotiation");
        if (versions.contains("TLSv1.2")) {
            refusesRenegotiation(port);
        }
    }

    private static String sslscan(Port port) throws Exception {
        Process scan = new ProcessBuilder(
                        TestSoftware.SSLSCAN.program("sslscan"),
                        "--no-colour",
                        "--no-heartbleed",
                        "--no-groups",
                        "--no-check-certificate",
                        "--timeout=20",
                        "--certs=" + operator,
                        "--pk=" + operator,
                        "127.0.0.1:" + nodes.port(port))
                .redirectErrorStream(true)
                .start();
        String report = new String(scan.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(scan.waitFor()).as(report).isZero();
        return report;
    }

    private static List<String> found(Pattern pattern, String report) {
        return pattern.matcher(report).results().map(match -> match.group(1)).toList();
    }

    /** Tries a renegotiation, because sslscan reports one as supported if the server only knows RFC 5746. */
    private static void refusesRenegotiation(Port port) throws Exception {
        Certificates certificates = Certificates.open("scan", TestIssuer.keys("", operator, nodes.trusted()));
        try (SSLSocket socket =
                (SSLSocket) certificates.context().getSocketFactory().createSocket("127.0.0.1", nodes.port(port))) {
            socket.setSoTimeout(8_000);
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            socket.startHandshake();
            socket.getSession().invalidate();
            // The second handshake goes on while the socket is read. If it succeeds, the read times out.
            assertThatIOException()
                    .as("a second handshake on %s", port)
                    .isThrownBy(() -> {
                        socket.startHandshake();
                        new DataInputStream(socket.getInputStream()).readFully(new byte[1 << 16]);
                    })
                    .isNotInstanceOf(SocketTimeoutException.class);
        }
    }
}
