package io.tidemark.broker.net.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.LegacyRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** M14. */
@Tag("core")
class OldFormatsTest {
    /** Returns records at these offsets, of which the second is a tombstone. */
    static byte[] batch(int magic, Compression codec, TimestampType time, long... offsets) {
        MemoryRecordsBuilder builder =
                MemoryRecords.builder(ByteBuffer.allocate(512), (byte) magic, codec, time, offsets[0], 77);
        for (int i = 0; i < offsets.length; i++) {
            builder.appendWithOffset(
                    offsets[i], 9_000 - i, Utils.utf8("k" + offsets[i]), i == 1 ? null : Utils.utf8("v"));
        }
        return Utils.toArray(builder.build().buffer());
    }

    static List<String> records(Iterable<? extends RecordBatch> batches) {
        List<String> all = new ArrayList<>();
        batches.forEach(batch -> batch.forEach(one -> all.add(one.offset() + " " + one.timestamp() + " "
                + Utils.utf8(one.key()) + " " + one.valueSize() + " " + batch.compressionType())));
        return all;
    }

    private static List<String> records(ByteBuffer bytes) {
        return records(MemoryRecords.readableRecords(bytes).batches());
    }

    @ParameterizedTest
    @CsvSource({
        "0,none,CREATE_TIME",
        "0,gzip,CREATE_TIME",
        "0,lz4,CREATE_TIME",
        "1,none,LOG_APPEND_TIME",
        "1,snappy,CREATE_TIME",
        "1,lz4,LOG_APPEND_TIME"
    })
    void recordsKeepTheirOffsetsAndTimes(int magic, String codec, TimestampType time) {
        byte[] modern = batch(2, Compression.NONE, time, 1, 2);
        byte[] cutOff = Arrays.copyOf(batch(magic, Compression.NONE, time, 20), 20);
        byte[] all = Bytes.concat(modern, batch(magic, Compression.of(codec).build(), time, 5, 6, 11), cutOff);
        ByteBuffer fetched = ByteBuffer.allocateDirect(all.length).put(all).flip();
        assertThat(OldFormats.occurIn(fetched)).isTrue();

        ByteBuffer converted = OldFormats.convert(fetched);

        assertThat(OldFormats.occurIn(converted)).isFalse();
        assertThat(converted.array()).startsWith(modern);
        assertThat(records(converted)).hasSize(5).isEqualTo(records(fetched));
    }

    @Test
    void damagedBatchGetsNoNewChecksum() {
        byte[] sound = batch(1, Compression.NONE, TimestampType.CREATE_TIME, 0);
        byte[] damaged = batch(1, Compression.NONE, TimestampType.CREATE_TIME, 1);
        damaged[damaged.length - 1]++;
        assertThat(records(OldFormats.convert(ByteBuffer.wrap(Bytes.concat(sound, damaged, sound)))))
                .hasSize(1);
        assertThatThrownBy(() -> OldFormats.convert(ByteBuffer.wrap(damaged))).isInstanceOf(KafkaException.class);
    }

    /** Kafka's reader allocates the size that a record announces, and holds all records of a batch at once. */
    @ParameterizedTest
    @CsvSource({"gzip, 1, 2000000000", "lz4, 1, 2000000000", "snappy, 1, 2000000000", "lz4, 400000, 22"})
    void batchThatWouldFillTheHeapIsRefused(String name, int count, int announced) throws IOException {
        byte[] inner =
                Utils.toArray(MemoryRecords.withRecords((byte) 1, Compression.NONE, new SimpleRecord(new byte[0]))
                        .buffer());
        ByteBuffer.wrap(inner).putInt(8, announced);
        Compression codec = Compression.of(name).build();
        ByteBufferOutputStream packed = new ByteBufferOutputStream(512);
        try (OutputStream out = codec.wrapForOutput(packed, (byte) 1)) {
            for (int i = 0; i < count; i++) {
                out.write(inner);
            }
        }
        ByteBuffer wrapper = LegacyRecord.create(
                        (byte) 1,
                        0,
                        null,
                        Utils.toArray(packed.buffer().flip()),
                        codec.type(),
                        TimestampType.CREATE_TIME)
                .buffer();
        ByteBuffer fetched = ByteBuffer.allocate(12 + wrapper.remaining())
                .putLong(count)
                .putInt(wrapper.remaining())
                .put(wrapper)
                .flip();

        assertThatThrownBy(() -> OldFormats.convert(fetched)).hasMessageContaining("decompresses to more than");
    }

    @Test
    void firstBatchThatIsCutOffIsDamage() {
        byte[] whole = batch(1, Compression.NONE, TimestampType.CREATE_TIME, 0);
        assertThatThrownBy(() -> OldFormats.convert(ByteBuffer.wrap(whole, 0, 30)))
                .hasMessageContaining("cut off");
    }
}
