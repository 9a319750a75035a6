package io.tidemark.junit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application's test gets a cold tier through the settings of its cluster. */
@Tag("long")
@Tidemark(
        settings = {
            "remote.log.storage.url=file:///tmp",
            "remote.log.manager.task.interval.ms=100",
            "log.retention.check.interval.ms=100"
        })
class TieredTopicTest {
    @Test
    void recordsAreReadFromADirectory(TidemarkCluster cluster) throws Exception {
        Shell shell = new Shell(Map.of("bootstrap.servers", cluster.bootstrapServers()));
        cluster.createTopic("old:1 remote.storage.enable=true local.retention.ms=1");
        shell.run(0, "produce old", "a", "b");

        JsonNode status = Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () -> shell.run(0, "tier status --json").json(),
                        json -> json.at("/partitions/0/localStart").asLong() == 2);
        assertThat(shell.values("old")).containsExactly("a", "b");

        cluster.stop(1);
        assertThat(status.get("clusterId").asText()).matches("[\\w-]{22}");
        MoreFiles.deleteRecursively(
                Path.of("/tmp", status.get("clusterId").asText()), RecursiveDeleteOption.ALLOW_INSECURE);
    }
}
