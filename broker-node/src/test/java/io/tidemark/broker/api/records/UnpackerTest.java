package io.tidemark.broker.api.records;

import static io.tidemark.broker.api.records.SentBatches.unpacksLikeKafka;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdOutputStream;
import com.google.common.primitives.Bytes;
import com.sun.management.ThreadMXBean;
import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.storage.log.InflationGuard;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG.Bits;
import net.jpountz.xxhash.XXHashFactory;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;

/** The frames of producers are unpacked, and no frame is accepted unless Kafka's consumer reads the same bytes. */
@Tag("core")
class UnpackerTest {
    /** The kinds of frames that producers write. */
    enum Frame {
        GZIP(CompressionType.GZIP),
        SNAPPY(CompressionType.SNAPPY),
        SNAPPY_BLOCK(CompressionType.SNAPPY),
        LZ4(CompressionType.LZ4),
        LZ4_WITH_SIZE_AND_CHECKSUM(CompressionType.LZ4),
        ZSTD(CompressionType.ZSTD),
        ZSTD_WITH_SIZE(CompressionType.ZSTD),
        ZSTD_WITH_CHECKSUM(CompressionType.ZSTD);

        private final CompressionType codec;

        Frame(CompressionType codec) {
            this.codec = codec;
        }

        byte[] of(byte[] plain) throws IOException {
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            switch (this) {
                case SNAPPY_BLOCK -> packed.write(Snappy.compress(plain));
                case ZSTD_WITH_SIZE -> packed.write(Zstd.compress(plain));
                case ZSTD_WITH_CHECKSUM -> write(plain, new ZstdOutputStream(packed).setChecksum(true));
                case LZ4_WITH_SIZE_AND_CHECKSUM ->
                    write(
                            plain,
                            new LZ4FrameOutputStream(
                                    packed,
                                    BLOCKSIZE.SIZE_256KB,
                                    plain.length,
                                    Bits.BLOCK_INDEPENDENCE,
                                    Bits.CONTENT_SIZE,
                                    Bits.CONTENT_CHECKSUM));
                default -> packed.write(SentBatches.packed(Compression.of(codec).build(), plain));
            }
            return packed.toByteArray();
        }

        private static void write(byte[] plain, OutputStream out) throws IOException {
            try (out) {
                out.write(plain);
            }
        }
    }

    private static byte[] records(int count) {
        return Utils.toArray(SentBatches.body(SentBatches.json(CompressionType.NONE, count)));
    }

    private static byte[] noise(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @EnumSource
    void framesAreUnpackedUpToTheSizeOfTheBuffer(Frame frame) throws IOException {
        for (int size : new int[] {Unpacker.MAX_BYTES + 1, 3 * Unpacker.MAX_BYTES}) {
            assertThat(unpacksLikeKafka(frame.codec, frame.of(new byte[size]))).isFalse();
        }
        for (byte[] plain : List.of(
                records(1),
                records(50),
                records(1000),
                noise(7),
                noise(16 << 10),
                noise(200_000),
                new byte[Unpacker.MAX_BYTES])) {
            assertThat(unpacksLikeKafka(frame.codec, frame.of(plain)))
                    .as("%d bytes", plain.length)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void damagedFrameIsReadAsByKafkaOrNotAtAll(Frame frame) throws IOException {
        byte[] sound = frame.of(records(1));
        for (int bit = 0; bit < sound.length * Byte.SIZE; bit++) {
            byte[] damaged = sound.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            unpacksLikeKafka(frame.codec, damaged);
        }
        for (int size = 0; size < sound.length; size++) {
            unpacksLikeKafka(frame.codec, Arrays.copyOf(sound, size));
            assertThat(unpacksLikeKafka(frame.codec, sound))
                    .as("the next frame")
                    .isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void bytesAfterTheFrameAreLeftToKafka(Frame frame) throws IOException {
        byte[] sound = frame.of(records(1));
        for (byte[] more : List.of(new byte[1], new byte[4], sound)) {
            assertThat(unpacksLikeKafka(frame.codec, Bytes.concat(sound, more))).isFalse();
        }
    }

    @Test
    void lz4DescriptorMustBeOneThatKafkaReads() throws IOException {
        byte[] frame = Frame.LZ4.of(records(1));
        List<Integer> accepted = new ArrayList<>();
        for (int value = 0; value < 256; value++) {
            for (int descriptor : new int[] {value << 8 | 0x40, 0x6000 | value}) {
                ByteBuffer.wrap(frame).putShort(4, (short) descriptor);
                frame[6] = (byte) (XXHashFactory.safeInstance().hash32().hash(frame, 4, 2, 0) >> 8);
                if (unpacksLikeKafka(CompressionType.LZ4, frame)) {
                    accepted.add(descriptor);
                }
            }
        }
        assertThat(accepted).containsOnly(0x6040, 0x6050, 0x6060, 0x6070);
    }

    @Test
    void zstdWindowMustHoldTheContentAndBeAtMost8Mb() throws IOException {
        byte[] half = noise(256 << 10);
        byte[] frame = Frame.ZSTD.of(Bytes.concat(half, half));
        for (int log = 41; log >= 10; log--) {
            frame[5] = (byte) ((log - 10) << 3);
            assertThat(unpacksLikeKafka(CompressionType.ZSTD, frame))
                    .as("a window of 2^%d", log)
                    .isEqualTo(log >= 19 && log <= 23);
        }
    }

    @Test
    void zstdBlockAbove128KbIsLeftToKafka() throws IOException {
        for (int size : new int[] {128 << 10, (128 << 10) + 1}) {
            // One segment of that size, whose only block repeats a zero.
            ByteBuffer frame = ByteBuffer.allocate(13).order(ByteOrder.LITTLE_ENDIAN);
            frame.putInt(InflationGuard.ZSTD_MAGIC)
                    .put((byte) 0xA0)
                    .putInt(size)
                    .putInt(size << 3 | 3);
            assertThat(unpacksLikeKafka(CompressionType.ZSTD, frame.array())).isEqualTo(size == 128 << 10);
        }
    }

    @ParameterizedTest
    @EnumSource
    void validationAllocatesOnlyViewsOfTheBatch(CompressionType codec) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        TopicSettings settings = TopicSettings.defaults(LogSettings.DEFAULTS);
        for (int count : new int[] {1, 50, 1000}) {
            ByteBuffer sent = SentBatches.json(codec, count);
            ProducedBatch batch = ProducedBatch.of(
                    Time.SYSTEM,
                    new TopicPartition("t", 0),
                    MemoryRecords.readableRecords(sent),
                    FakeCall.ofProduce(),
                    (error, base, start, time, message, cause) -> {});
            long least = Long.MAX_VALUE; // The first call loads classes and creates the context.
            for (int i = 0; i < 3; i++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                batch.slowValidation(settings);
                batch.validated(settings, 0, 1);
                least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            }
            assertThat(least).as("bytes for %d records", count).isLessThan(300);
        }
    }
}
