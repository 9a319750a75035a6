package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The benchmark's own client reads the partitions of a real broker. */
@Tag("cluster")
class MetadataPollsTest {
    @Test
    void seesEveryPartition(@TempDir Path root) throws IOException {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of());
                Topics topics = new Topics(cluster.bootstrap());
                MetadataPolls polls = new MetadataPolls(cluster.bootstrap())) {
            topics.create("t", 3, 1, Map.of());
            Set<Integer> seen = new HashSet<>();
            polls.await("leaders", List.of("t"), 0, partition -> {
                seen.add(partition.partitionIndex());
                return partition.leaderId() == 1;
            });
            assertThat(seen).containsExactly(0, 1, 2);
        }
    }
}
