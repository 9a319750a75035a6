package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker waits for the permission to shut down only while a controller can give it. */
@Tag("cluster")
class StopWithoutControllersTest {
    private static final int MAX_WAIT_MS = 600_000;

    @TempDir
    private Path root;

    @Test
    @Timeout(value = MAX_WAIT_MS / 4, unit = TimeUnit.MILLISECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shutdownDoesNotWaitForStoppedControllers() throws Exception {
        Map<String, String> patient = Map.of("controlled.shutdown.max.wait.ms", String.valueOf(MAX_WAIT_MS));
        try (BrokerCluster cluster = new BrokerCluster(root, 3, 2, patient)) {
            GroupClients.createTopic(cluster, "t", 2, 2);
            cluster.stop(1);
            Awaitility.await("the controllers gave it leave")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> cluster.image().broker(1).fenced());
            cluster.quorum().stop(101);
            cluster.quorum().stop(103);
            cluster.stop(2);
            assertThat(cluster.fatal()).isEmpty();
        }
    }
}
