package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower can have news for its leader while a fetch waits there: it has synced the first record of an epoch, or has
 * just begun to follow. The news must not wait until that fetch expires.
 */
@Tag("cluster")
class FirstRecordTest {
    @Test
    void isAcknowledgedBeforeAWaitingFetchExpires(@TempDir Path root) throws Exception {
        // If the news waited for that fetch, the acknowledgement would come after the producer's timeout.
        Map<String, String> settings =
                Map.of("replica.fetch.wait.max.ms", "3600000", "replica.lag.time.max.ms", "7200000");
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, settings)) {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
                admin.createTopics(List.of(new NewTopic("first", 4, (short) 3)))
                        .all()
                        .get();
            }
            for (int partition = 0; partition < 4; partition++) {
                cluster.awaitIsr("first", partition, 3);
            }
            try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", cluster.bootstrap(), "acks", "all", "linger.ms", "0"),
                    new StringSerializer(),
                    new StringSerializer())) {
                for (int partition = 0; partition < 4; partition++) {
                    long offset = producer.send(new ProducerRecord<>("first", partition, null, "value"))
                            .get()
                            .offset();
                    assertThat(offset).isZero();
                }
            }
        }
    }
}
