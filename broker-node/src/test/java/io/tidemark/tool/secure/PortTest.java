package io.tidemark.tool.secure;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.HostPort;
import io.tidemark.server.Broker;
import io.tidemark.server.BrokerCluster;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class PortTest {
    /** Such a broker closes the connection of every login, which looked like a listener without logins. */
    @Test
    void brokerWithoutMetadataIsNotCalledOpen(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of())) {
            cluster.stop(1);
            Broker broker = cluster.create(1);
            HostPort address =
                    new HostPort("127.0.0.1", broker.endpoints().get(0).port());
            assertThat(problemBehindTls(Port.probe(address, null))).contains("has no metadata yet");
            broker.start();
            assertThat(problemBehindTls(Port.probe(address, null))).contains("neither a certificate nor a login");
        }
    }

    private static String problemBehindTls(Port plain) {
        X509Certificate any =
                Issuers.Generation.create(1, Issuers.Stage.SIGNING).certificate(Issuers.Kind.NODES);
        return SecurityStatus.problem(new Port(plain.service(), any, "TLSv1.3", null, plain.mechanisms()), null)
                .orElseThrow();
    }
}
