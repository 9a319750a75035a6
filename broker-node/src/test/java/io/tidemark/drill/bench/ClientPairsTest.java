package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the benchmark's producer and consumer pairs move and count the requested bytes. */
@Tag("cluster")
class ClientPairsTest {
    @Test
    void pairsShareTheBytesAndCountOnlyTheirOwnRecords(@TempDir Path folder) {
        try (BrokerCluster cluster = new BrokerCluster(folder, 1, 1, Map.of());
                Topics topics = new Topics(cluster.bootstrap());
                KafkaConsumer<byte[], byte[]> consumer =
                        Consuming.open(cluster.bootstrap(), IsolationLevel.READ_UNCOMMITTED)) {
            topics.create("t", 3, 1, Map.of());
            try (ClientPairs one = new ClientPairs(cluster.bootstrap(), "t", 1)) {
                assertThat(one.move(1)).isEqualTo(60_000);
            }
            try (ClientPairs two = new ClientPairs(cluster.bootstrap(), "t", 2)) {
                assertThat(two.move(250_000)).isEqualTo(240_000);
            }
            List<TopicPartition> partitions = Consuming.partitions("t", 3);
            assertThat(partitions).map(consumer.endOffsets(partitions)::get).containsExactly(180L, 120L, 0L);
        }
    }
}
