package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each part of an encoded response costs a system call. Small file regions need no part, and arrive as the same bytes. */
@Tag("core")
class SmallRegionsTest {
    private static final short VERSION = 12;
    private static final int FILE_BYTES = 300_000;

    private record Region(FileChannel channel, long position, int length, AtomicInteger releases)
            implements RegionSource {
        @Override
        public void release() {
            releases.incrementAndGet();
        }
    }

    /** The last row reaches beyond the end of the file, as after a truncation. */
    @ParameterizedTest
    @CsvSource({
        "NONE, 1, 400, 0, 3",
        "FOR_CLIENT, 1, 400, 0, 1",
        "FOR_CLIENT, 48, 400, 0, 1",
        "FOR_CLIENT, 1, 8192, 3, 1",
        "FOR_CLIENT, 1, 8193, 3, 3",
        "FOR_CLIENT, 9, 8000, 0, 3",
        "FOR_FOLLOWER, 15, 16384, 0, 1",
        "FOR_FOLLOWER, 16, 16384, 0, 3",
        "FOR_FOLLOWER, 1, 32769, 0, 3",
        "FOR_CLIENT, 2, 400, 299500, 3"
    })
    void responseHasSoManyPartsAndReleasesEachRegionOnce(
            MessageEncoder.Copies copies, int partitions, int bytes, int from, int expected, @TempDir Path folder)
            throws IOException {
        byte[] log = new byte[2 * FILE_BYTES];
        new Random(1).nextBytes(log);
        AtomicInteger releases = new AtomicInteger();
        try (FileChannel file = FileChannel.open(Files.write(folder.resolve("log"), Arrays.copyOf(log, FILE_BYTES)))) {
            List<Object> parts = encode(
                    copies,
                    partitions,
                    i -> RegionRecords.of(new Region(file, from + (long) i * bytes, bytes, releases)));

            assertThat(parts).hasSize(expected);
            assertThat(sent(parts, log))
                    .isEqualTo(sent(
                            encode(
                                    copies,
                                    partitions,
                                    i -> MemoryRecords.readableRecords(
                                            ByteBuffer.wrap(log).slice(from + i * bytes, bytes))),
                            log));
            assertThat(releases).hasValue(partitions);
        }
    }

    private static List<Object> encode(MessageEncoder.Copies copies, int partitions, IntFunction<BaseRecords> records) {
        FetchResponseData.FetchableTopicResponse topic =
                new FetchResponseData.FetchableTopicResponse().setTopic("orders");
        IntStream.range(0, partitions)
                .forEach(i -> topic.partitions()
                        .add(new FetchResponseData.PartitionData()
                                .setPartitionIndex(i)
                                .setRecords(records.apply(i))));
        return MessageEncoder.encode(
                ByteBufAllocator.DEFAULT,
                new ResponseHeaderData(),
                (short) 1,
                new FetchResponseData().setResponses(List.of(topic)),
                VERSION,
                copies);
    }

    private static byte[] sent(List<Object> parts, byte[] log) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (Object part : parts) {
            if (part instanceof SliceRegion region) {
                bytes.write(log, (int) region.position(), (int) region.count());
            } else {
                bytes.writeBytes(ByteBufUtil.getBytes((ByteBuf) part));
            }
        }
        Responses.release(parts);
        return bytes.toByteArray();
    }
}
