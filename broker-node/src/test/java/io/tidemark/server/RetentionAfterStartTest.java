package io.tidemark.server;

import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker that starts on a full disk cannot wait five minutes for the regular retention check. */
@Tag("cluster")
class RetentionAfterStartTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    @Test
    void expiredSegmentsAreDeletedSoonAfterAStart(@TempDir Path root) throws Exception {
        Map<String, String> settings = Map.of("log.segment.bytes", "1048576", "log.retention.bytes", "1048576");
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, settings)) {
            GroupClients.createTopic(cluster, PARTITION.topic(), 1, 1);
            write(cluster);
            cluster.stop(1);
            cluster.start(1);
            Awaitility.await().atMost(BrokerCluster.PATIENCE).until(() -> logStart(cluster) > 0);
        }
    }

    private static void write(BrokerCluster cluster) {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (int i = 0; i < 50; i++) {
                producer.send(new ProducerRecord<>(PARTITION.topic(), new byte[100_000]));
            }
        }
    }

    private static long logStart(BrokerCluster cluster) throws Exception {
        try (Admin admin = GroupClients.admin(cluster)) {
            return admin.listOffsets(Map.of(PARTITION, OffsetSpec.earliest()))
                    .partitionResult(PARTITION)
                    .get()
                    .offset();
        }
    }
}
