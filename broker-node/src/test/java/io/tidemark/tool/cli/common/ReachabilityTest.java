package io.tidemark.tool.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.net.LogLines;
import io.tidemark.config.HostPort;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tls.TestIssuer;
import io.tidemark.tool.secure.SecureTool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ReachabilityTest {
    @Test
    void aBrokerWithoutMetadataIsNotTakenForOneThatWantsALogin(@TempDir Path root) {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of())) {
            HostPort address = HostPort.parse(cluster.bootstrap());
            cluster.stop(1);
            cluster.create(1);

            assertThat(Reachability.mismatch(address, "PLAINTEXT")).isEmpty();
            assertThat(Reachability.mismatch(address, "SSL").orElseThrow()).contains("does not speak TLS");
        }
    }

    @Test
    void probesOfAClientWithTheRightProtocolLeaveNoWarning(@TempDir Path root) throws IOException {
        TestIssuer issuer = new TestIssuer("brokers");
        List<Integer> ports = FreePorts.next(2);
        HostPort plain = new HostPort("127.0.0.1", ports.get(0));
        HostPort secured = new HostPort("127.0.0.1", ports.get(1));
        String listeners = "PLAINTEXT://" + plain + ",SSL://" + secured;
        Map<String, String> keys = new HashMap<>(TestIssuer.keys(
                "",
                issuer.issue("broker", "127.0.0.1").writePem(root.resolve("key.pem")),
                issuer.writePem(root.resolve("ca.pem"))));
        keys.putAll(Map.of("listeners", listeners, "advertised.listeners", listeners));
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of(), broker -> keys);
                LogLines log = new LogLines()) {
            assertThat(Reachability.mismatch(plain, "PLAINTEXT")).isEmpty();
            assertThat(Reachability.mismatch(secured, "SSL")).isEmpty();
            PrintStream out = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);
            assertThat(SecureTool.run(
                            out,
                            out,
                            "--directory",
                            root.toString(),
                            "--reload-ms=1000",
                            "--secret=" + root.resolve("secret"),
                            "--cluster-id=",
                            "--package=" + root.resolve("package"),
                            "--node",
                            "broker-1@127.0.0.1," + listeners,
                            "check",
                            plain.toString()))
                    .isZero();
            assertThat(log.complaints()).noneMatch(line -> line.contains("closing connection"));

            await().until(() ->
                    Reachability.mismatch(secured, "PLAINTEXT").orElse("").contains("speaks TLS"));
        }
    }
}
