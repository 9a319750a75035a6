package io.tidemark.tool.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Terminal;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ReturnedBrokerTest {
    @Test
    void transactionsAreListedAfterABrokerHasReturned(@TempDir Path root) throws Exception {
        Terminal terminal = new Terminal(InputStream.nullInputStream(), System.out, System.err, Map.of(), false, false);
        try (BrokerCluster brokers = new BrokerCluster(root, 1, 2, Map.of())) {
            brokers.killAndAwaitFence(2);
            Awaitility.await()
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> brokers.imageOf(1).broker(2).fenced());
            Map<String, String> settings = Map.of(Cluster.SERVERS, brokers.bootstrap());
            try (LiveMirrorCluster source =
                    new LiveMirrorCluster(Cluster.connect(settings, "", BrokerCluster.PATIENCE, terminal))) {
                brokers.start(2);
                brokers.awaitSameMetadata();

                assertThat(source.transactions(Set.of("orders"))).isEmpty();
            }
        }
    }
}
