package io.tidemark.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.app.BrokerCluster;
import io.tidemark.config.HostPort;
import java.nio.file.Path;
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
}
