package io.tidemark.drill.soak.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.drill.soak.Lane;
import io.tidemark.drill.soak.Reading;
import io.tidemark.drill.soak.SoakTopic;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

            ConsumerRecords<byte[], byte[]> taken = Loop.takeShares(consumer, (partition, refused, logStart) -> {});

            Map.of(LONG, 100, SHORT, 7).forEach((partition, count) -> {
                assertThat(taken.records(partition)).hasSize(count);
                assertThat(taken.nextOffsets().get(partition).offset()).isEqualTo((long) count);
                assertThat(consumer.position(partition)).isEqualTo((long) count);
            });
        }
    }

    /** Retention by size may delete the first 824 of 2,000 records. */
    @ParameterizedTest
    @CsvSource({"0, 252, 252, 0", "0, 252, 260, 8", "252, 260, 260, 252", "0, 900, 900, 76"})
    void resultsMayLackOnlyTheInputThatRetentionIsProvedToHaveDeleted(
            long refused, long logStart, long firstResult, long lost) {
        Lane input = Lane.of(new SoakTopic("orders", 1, SoakTopic.Keeping.BY_SIZE, false))
                .get(0);
        Lane output = Lane.of(new SoakTopic("invoices", 1, SoakTopic.Keeping.BY_SIZE_IN_TRANSACTIONS, false))
                .get(0);
        input.sending(1_999, 0);
        output.sending(firstResult, 0);
        Breaches breaches = new Breaches(words -> {});
        try (MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("none")) {
            consumer.assign(List.of(LONG));
            consumer.updateBeginningOffsets(Map.of(LONG, logStart));
            consumer.setPollException(new OffsetOutOfRangeException(Map.of(LONG, refused)));

            assertThat(Loop.takeShares(consumer, new Loop("billing", List.of(input), List.of(output))::metStart))
                    .isEmpty();
            assertThat(consumer.position(LONG)).isEqualTo(logStart);
        }
        new Reading(output, "the reader", breaches).add(0, null, output.value(firstResult));

        assertThat(breaches.count(Breach.LOST)).isEqualTo(lost);
    }
}
