package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.partition.ClientBatch;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.config.CompressionLevels;
import java.nio.ByteBuffer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * {@code max.decompressed.message.bytes} limits each record of a compressed batch, as in Kafka, rather than their sum.
 */
@Tag("core")
class UnpackedRecordTest {
    private static final TopicSettings SETTINGS = new TopicSettings(
            LogSettings.DEFAULTS,
            "producer",
            CompressionLevels.DEFAULTS,
            false,
            Long.MAX_VALUE,
            Long.MAX_VALUE,
            1000,
            "delete");

    @ParameterizedTest
    @EnumSource(
            value = CompressionType.class,
            names = {"GZIP", "SNAPPY", "LZ4", "ZSTD"})
    void recordAboveTheLimitIsRefused(CompressionType codec) {
        assertThat(append(codec, 900, 900).remaining()).isPositive();
        assertThatThrownBy(() -> append(codec, 900, 1100))
                .isInstanceOf(ClientBatch.RefusedException.class)
                .hasMessageContaining("1000");
    }

    @Test
    void uncompressedRecordsAreNotLimited() {
        assertThat(append(CompressionType.NONE, 1100).remaining()).isPositive();
    }

    private static ByteBuffer append(CompressionType codec, int... sizes) {
        SimpleRecord[] records = new SimpleRecord[sizes.length];
        for (int i = 0; i < sizes.length; i++) {
            records[i] = new SimpleRecord(System.currentTimeMillis(), new byte[sizes[i]]);
        }
        ByteBuffer batch = MemoryRecords.withRecords(Compression.of(codec).build(), records)
                .buffer();
        return ProducedBatch.of(
                        Time.SYSTEM,
                        new TopicPartition("t", 0),
                        MemoryRecords.readableRecords(SentBatches.direct(batch)),
                        FakeCall.ofProduce(),
                        (error, base, start, time, message, cause) -> {})
                .validated(SETTINGS, 0, 1);
    }
}
