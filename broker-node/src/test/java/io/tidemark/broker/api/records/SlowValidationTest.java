package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.partition.ClientBatch;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.config.CompressionLevels;
import java.util.Arrays;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the choice of the thread that validates a batch (X22). */
@Tag("core")
class SlowValidationTest {
    @ParameterizedTest
    @CsvSource({
        "50000, 1,  false, producer, true",
        "50001, 1,  false, producer, false",
        "2000,  -1, false, producer, true",
        "2001,  -1, false, producer, false",
        "2000,  1,  true,  producer, true",
        "2001,  1,  true,  producer, false",
        "2000,  1,  false, lz4,      true",
        "2001,  1,  false, lz4,      false"
    })
    void loopGivesKafkasValidatorOnlyFewRecords(
            int count, long timestamp, boolean logAppendTime, String compression, boolean onLoop) {
        TopicSettings settings = new TopicSettings(
                LogSettings.DEFAULTS,
                compression,
                CompressionLevels.DEFAULTS,
                logAppendTime,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                1000,
                "delete");
        SimpleRecord[] records = new SimpleRecord[count];
        Arrays.fill(records, new SimpleRecord(timestamp, new byte[1]));
        FakeCall call = FakeCall.ofProduce();
        call.validators = Runnable::run;

        assertThat(batch(call, records).slowValidation(settings)).isSameAs(onLoop ? null : call.validators);
    }

    /** The choice must not fail: nothing would answer the batch, or release it. */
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
        ProducedBatch batch = batch(FakeCall.ofProduce(), new SimpleRecord(1, new byte[1]));

        assertThat(batch.slowValidation(settings)).isNull();
        assertThatThrownBy(() -> batch.validated(settings, 0, 0))
                .isInstanceOf(ClientBatch.RefusedException.class)
                .hasMessageContaining("level");
    }

    private static ProducedBatch batch(FakeCall call, SimpleRecord... records) {
        return ProducedBatch.of(
                Time.SYSTEM,
                new TopicPartition("t", 0),
                MemoryRecords.withRecords(Compression.NONE, records),
                call,
                (error, base, start, time, message, cause) -> {});
    }
}
