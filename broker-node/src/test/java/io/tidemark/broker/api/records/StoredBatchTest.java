package io.tidemark.broker.api.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The configuration of a topic changes the stored batch, and the response to its producer. */
@Tag("core")
class StoredBatchTest extends HandDrivenBroker {
    /** A few kilobytes of zstd once became 60 MB in a topic with a limit of 1 MB. */
    @ParameterizedTest
    @ValueSource(strings = {"uncompressed", "snappy"})
    void sizeLimitAppliesToTheStoredBatch(String compression) {
        TopicState topic = configured("compression.type", compression, "max.message.bytes", "20000");
        MemoryRecords swelling =
                MemoryRecords.withRecords(Compression.zstd().build(), new SimpleRecord(new byte[3_000_000]));
        assertThat(swelling.sizeInBytes()).isLessThan(20_000);
        PartitionProduceResponse refused = produce(topic, swelling);
        assertThat(Errors.forCode(refused.errorCode())).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(refused.errorMessage()).contains("t-0", "max.message.bytes", "20000");
        assertThat(produce(topic).baseOffset()).as("nothing was stored").isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "gzip, compression.gzip.level, 1, 9",
        "lz4, compression.lz4.level, 1, 17",
        "zstd, compression.zstd.level, 1, 19"
    })
    void higherLevelStoresASmallerBatch(String codec, String key, String low, String high) {
        TopicState topic = configured("compression.type", codec);
        StringBuilder text = new StringBuilder();
        Random random = new Random(1);
        for (int i = 0; i < 30_000; i++) {
            text.append(Integer.toString(random.nextInt(500), 36)).append(' ');
        }
        List<Long> sizes = new ArrayList<>();
        for (String level : List.of(low, high)) {
            configure(key, level);
            long before = loop.host(new PartitionId(topic.id(), 0)).sizeInBytes();
            produce(
                    topic,
                    MemoryRecords.withRecords(
                            Compression.NONE, new SimpleRecord(text.toString().getBytes(UTF_8))));
            sizes.add(loop.host(new PartitionId(topic.id(), 0)).sizeInBytes() - before);
        }
        assertThat(sizes.get(1)).isPositive().isLessThan(sizes.get(0));
    }

    /** Kafka's compressor refuses that level, which a broker's file or the metadata may hold. */
    @Test
    void gzipLevelOfZeroFailsNoWrite() {
        TopicState topic = configured("compression.type", "gzip", "compression.gzip.level", "0");
        assertThat(Errors.forCode(produce(topic).errorCode())).isEqualTo(Errors.NONE);
    }

    @Test
    void errorForADecompressionBombNamesTheSetting() {
        TopicState topic = configured();
        MemoryRecords bomb =
                MemoryRecords.withRecords(Compression.zstd().build(), new SimpleRecord(new byte[65 << 20]));
        PartitionProduceResponse refused = produce(topic, bomb);
        assertThat(Errors.forCode(refused.errorCode())).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(refused.errorMessage()).contains("t-0", "max.message.bytes", String.valueOf(64 << 20));
        configure("max.message.bytes", String.valueOf(66 << 20));
        assertThat(Errors.forCode(produce(topic, bomb).errorCode())).isEqualTo(Errors.NONE);
    }

    @Test
    void keyThatCompactionCannotReadIsRefused() {
        TopicState topic = configured();
        IntFunction<PartitionProduceResponse> withKey = bytes -> produce(
                topic,
                MemoryRecords.withRecords(Compression.zstd().build(), new SimpleRecord(new byte[bytes], new byte[1])));
        assertThat(Errors.forCode(withKey.apply(32 << 20).errorCode())).isEqualTo(Errors.NONE);
        PartitionProduceResponse refused = withKey.apply((32 << 20) + 1);
        assertThat(Errors.forCode(refused.errorCode())).isEqualTo(Errors.INVALID_RECORD);
        assertThat(refused.errorMessage()).contains("t-0", "a key has at most " + (32 << 20));
    }

    @Test
    void repeatedBatchIsAcknowledgedWithItsFirstAppendTime() {
        TopicState topic = configured("message.timestamp.type", "LogAppendTime");
        long before = System.currentTimeMillis();
        PartitionProduceResponse first = produce(topic, ofProducer(0));
        assertThat(first.logAppendTimeMs()).isGreaterThanOrEqualTo(before);
        produce(topic, ofProducer(1));
        PartitionProduceResponse again = produce(topic, ofProducer(0));
        assertThat(again.baseOffset()).isZero();
        assertThat(again.logAppendTimeMs()).isEqualTo(first.logAppendTimeMs());
    }

    @Test
    void repeatedBatchKeepsItsProducersTime() {
        TopicState topic = configured();
        for (int i = 0; i < 2; i++) {
            PartitionProduceResponse answer = produce(topic, ofProducer(0));
            assertThat(answer.baseOffset()).isZero();
            assertThat(answer.logAppendTimeMs()).isEqualTo(-1);
        }
    }

    private static MemoryRecords ofProducer(int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, 7, (short) 0, sequence, new SimpleRecord(1_000 + sequence, "v".getBytes()));
    }
}
