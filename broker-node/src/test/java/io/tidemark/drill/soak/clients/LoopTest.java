package io.tidemark.drill.soak.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class LoopTest {
    private static final TopicPartition LONG = new TopicPartition("orders", 0);
    private static final TopicPartition SHORT = new TopicPartition("orders", 1);

    @Test
    void backlogOfOnePartitionKeepsNoOtherOutOfATransaction() {
        try (MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("earliest")) {
            consumer.assign(List.of(LONG, SHORT));
            consumer.updateBeginningOffsets(Map.of(LONG, 0L, SHORT, 0L));
            Map.of(LONG, 400, SHORT, 7).forEach((partition, count) -> {
                for (long offset = 0; offset < count; offset++) {
                    consumer.addRecord(new ConsumerRecord<>("orders", partition.partition(), offset, null, null));
                }
            });

            ConsumerRecords<byte[], byte[]> taken = Loop.takeShares(consumer);

            Map.of(LONG, 100, SHORT, 7).forEach((partition, count) -> {
                assertThat(taken.records(partition)).hasSize(count);
                assertThat(taken.nextOffsets().get(partition).offset()).isEqualTo((long) count);
                assertThat(consumer.position(partition)).isEqualTo((long) count);
            });
        }
    }
}
