package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import io.tidemark.broker.net.LogLines;
import io.tidemark.broker.net.RawClient;
import io.tidemark.broker.net.RegionRecords;
import io.tidemark.broker.net.RegionSource;
import io.tidemark.config.SecurityProtocol;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * U1.8, X15: records cross TLS unchanged in both directions. Netty watches every buffer for leaks, and each file region
 * is overwritten as soon as it is released.
 */
@Tag("cluster")
class TlsDataTest {
    private static final short VERSION = 12;
    private static final FetchRequest FETCH = new FetchRequest(new FetchRequestData(), VERSION);
    private static final int[] SIZES = {1, 100, 16 << 10, 300_000, 7, 1 << 20, 256 << 10, 3 << 20, 50};

    private final ResourceLeakDetector.Level usual = ResourceLeakDetector.getLevel();
    private final LogLines log = new LogLines();
    private final Random random = new Random(15);
    private final AtomicInteger released = new AtomicInteger();

    private TlsFiles files;
    private FileChannel segment;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
        files = new TlsFiles(directory);
        segment = FileChannel.open(
                Files.createFile(directory.resolve("segment")), StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @AfterEach
    void noBufferHasLeaked() throws IOException {
        // Netty reports a leak at the next allocation after the buffer was collected.
        System.gc();
        ByteBufAllocator.DEFAULT.buffer(1).release();
        ResourceLeakDetector.setLevel(usual);
        log.close();
        segment.close();
        assertThat(log.all()).noneMatch(line -> line.contains("LEAK"));
    }

    private MemoryRecords batch(int bytes) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value));
    }

    private RegionSource stored(MemoryRecords batch) throws IOException {
        long position = segment.size();
        segment.write(batch.buffer().duplicate(), position);
        return new RegionSource() {
            @Override
            public FileChannel channel() {
                return segment;
            }

            @Override
            public long position() {
                return position;
            }

            @Override
            public int length() {
                return batch.sizeInBytes();
            }

            @Override
            public void release() {
                try {
                    segment.write(ByteBuffer.allocate(length()), position);
                    released.incrementAndGet();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    private static FetchResponse fetched(List<? extends BaseRecords> partitions) {
        FetchResponseData.FetchableTopicResponse topic = new FetchResponseData.FetchableTopicResponse().setTopic("t");
        partitions.forEach(
                records -> topic.partitions().add(new FetchResponseData.PartitionData().setRecords(records)));
        return FetchResponse.of(new FetchResponseData().setResponses(List.of(topic)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "jdk"})
    void regionsAndBuffersArriveUnchanged(String engine) throws IOException {
        List<MemoryRecords> batches = Arrays.stream(SIZES).mapToObj(this::batch).toList();
        List<FetchResponse> responses = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 3; i++) {
            List<BaseRecords> partitions = new ArrayList<>();
            for (MemoryRecords batch : batches) {
                partitions.add(partitions.size() % 3 == i ? batch : RegionRecords.of(stored(batch)));
            }
            responses.add(fetched(partitions));
        }
        try (OneListener listener = new OneListener(SecurityProtocol.SSL, files.server("ssl.engine", engine));
                RawClient client = files.connect(listener.port, null)) {
            listener.records = call -> call.respond(responses.remove(0));
            for (int i = 0; i < 3; i++) {
                client.send(FETCH);
            }
            for (int i = 0; i < 3; i++) {
                FetchResponse response = (FetchResponse) client.receive(FETCH, i);
                assertThat(response.data().responses().get(0).partitions())
                        .<BaseRecords>extracting(FetchResponseData.PartitionData::records)
                        .isEqualTo(batches);
            }
            assertThat(released).hasValue(2 * SIZES.length);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "jdk"})
    void pipelinedRequestsArriveUnchanged(String engine) throws IOException {
        List<Integer> sent = new ArrayList<>();
        List<Integer> received = new CopyOnWriteArrayList<>();
        try (OneListener listener = new OneListener(SecurityProtocol.SSL, files.server("ssl.engine", engine));
                RawClient client = files.connect(listener.port, null)) {
            listener.records = call -> {
                ProduceRequestData request = ((ProduceRequest) call.body()).data();
                MemoryRecords batch = (MemoryRecords) request.topicData()
                        .iterator()
                        .next()
                        .partitionData()
                        .get(0)
                        .records();
                received.add(batch.buffer().hashCode());
                call.respondEmpty();
            };
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            for (int i = 0; i < 3 * SIZES.length; i++) {
                MemoryRecords batch = batch(SIZES[random.nextInt(SIZES.length)]);
                sent.add(batch.buffer().hashCode());
                ProduceRequestData request = new ProduceRequestData();
                request.topicData()
                        .add(new ProduceRequestData.TopicProduceData()
                                .setName("t")
                                .setPartitionData(
                                        List.of(new ProduceRequestData.PartitionProduceData().setRecords(batch))));
                all.writeBytes(client.frame(new ProduceRequest(request, VERSION)));
            }
            client.send(all.toByteArray());

            await().untilAsserted(() -> assertThat(received).isEqualTo(sent));
        }
    }

    @Test
    void regionsAreReadOnlyAsFastAsTheClientReadsAndReleasedWhenItLeaves() throws IOException {
        List<RegionRecords> partitions = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            partitions.add(RegionRecords.of(stored(batch(1 << 20))));
        }
        try (OneListener listener = new OneListener(SecurityProtocol.SSL, files.server())) {
            listener.records = call -> call.respond(fetched(partitions));
            try (RawClient deaf = files.connect(listener.port, null);
                    RawClient other = files.connect(listener.port, null)) {
                deaf.send(FETCH);
                await().until(() -> listener.calls.size() == 1);
                listener.seen(other);
                assertThat(released).hasValueLessThan(partitions.size() / 2);
            }
            await().until(() -> released.get() == partitions.size());
        }
    }
}
