package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.partition.ClientBatch;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.config.CompressionLevels;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The choice of the thread that validates a batch must not fail: nothing would answer the batch, or release it. */
@Tag("core")
class SlowValidationTest {
    @Test
    void levelThatGzipLacksIsLeftToTheValidation() {
        TopicSettings settings = new TopicSettings(
                LogSettings.DEFAULTS,
                "gzip",
                new CompressionLevels(10, 9, 3),
                false,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                1000,
                "delete");
        ProducedBatch batch = ProducedBatch.of(
                new TopicPartition("t", 0),
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[1])),
                FakeCall.ofProduce(),
                (error, base, start, time, message, cause) -> {});

        assertThat(batch.slowValidation(settings)).isNull();
        assertThatThrownBy(() -> batch.validated(settings, 0, 0))
                .isInstanceOf(ClientBatch.RefusedException.class)
                .hasMessageContaining("level");
    }
}
