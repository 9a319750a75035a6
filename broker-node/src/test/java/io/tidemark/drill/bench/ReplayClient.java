package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Sends the same prepared Produce request again and again, with {@code acks=all}. It builds no batch while it runs, so
 * the brokers limit the speed, and each request has the same size at any speed. A request has one batch for each
 * partition that its broker leads. One thread serves all connections.
 */
final class ReplayClient implements SlicedLoad {
    static final int FULL_SPEED = 0;

    private static final int CONNECTIONS_TO_A_BROKER = 4;
    private static final int IN_FLIGHT = 2;
    private static final int TIMEOUT_MS = 30_000;
    private static final RequestHeader HEADER = new RequestHeader(ApiKeys.PRODUCE, (short) 9, "replay", 0);

    private final Selector selector;
    private final List<Line> lines = new ArrayList<>();
    private final int requestsPerSecond;
    private int next;
    private int unanswered;

    /**
     * @param batch the records that each partition gets in each request
     * @param requestsPerSecond for all brokers together, or {@link #FULL_SPEED}
     */
    ReplayClient(TopicDescription topic, List<SimpleRecord> batch, int requestsPerSecond) {
        this.requestsPerSecond = requestsPerSecond;
        try {
            selector = Selector.open();
            for (int i = 0; i < CONNECTIONS_TO_A_BROKER; i++) {
                for (List<TopicPartitionInfo> led : topic.partitions().stream()
                        .collect(Collectors.groupingBy(TopicPartitionInfo::leader))
                        .values()) {
                    long bytes = (long) led.size()
                            * batch.stream()
                                    .mapToInt(record -> record.value().remaining())
                                    .sum();
                    lines.add(new Line(led.get(0).leader(), frame(topic.name(), led, batch), bytes));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ByteBuffer frame(String topic, List<TopicPartitionInfo> partitions, List<SimpleRecord> batch) {
        ProduceRequestData.TopicProduceData rows = new ProduceRequestData.TopicProduceData().setName(topic);
        for (TopicPartitionInfo partition : partitions) {
            rows.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(partition.partition())
                            .setRecords(
                                    MemoryRecords.withRecords(Compression.NONE, batch.toArray(SimpleRecord[]::new))));
        }
        ProduceRequestData data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        data.topicData().add(rows);
        ByteBuffer request = new ProduceRequest(data, HEADER.apiVersion()).serializeWithHeader(HEADER);
        return ByteBuffer.allocateDirect(Integer.BYTES + request.remaining())
                .putInt(request.remaining())
                .put(request);
    }

    @Override
    public long write(long nanos) {
        long start = System.nanoTime();
        long bytes = 0;
        long sent = 0;
        try {
            for (long passed = 0; passed < nanos; passed = System.nanoTime() - start) {
                long due = requestsPerSecond == FULL_SPEED
                        ? Long.MAX_VALUE
                        : 1 + passed * requestsPerSecond / TimeUnit.SECONDS.toNanos(1);
                for (Line line = nextFree(sent < due); line != null; line = nextFree(++sent < due)) {
                    line.send();
                    bytes += line.valueBytes;
                }
                serve(sent < due ? TIMEOUT_MS : 1);
            }
            while (unanswered > 0) {
                serve(TIMEOUT_MS);
            }
        } catch (IOException e) {
            throw new DrillException("a connection of the replaying client has failed: " + e.getMessage(), e);
        }
        return bytes;
    }

    /** Returns the next connection that can take a request; null if none can, or if no request is due. */
    private Line nextFree(boolean due) {
        for (int tried = 0; due && tried < lines.size(); tried++) {
            Line line = lines.get(next);
            next = (next + 1) % lines.size();
            if (line.inFlight < IN_FLIGHT && !line.request.hasRemaining()) {
                return line;
            }
        }
        return null;
    }

    private void serve(int waitMs) throws IOException {
        if (selector.select(waitMs) == 0 && waitMs == TIMEOUT_MS) {
            throw new DrillException("no broker has answered the replaying client for " + TIMEOUT_MS + " ms");
        }
        for (SelectionKey key : selector.selectedKeys()) {
            Line line = (Line) key.attachment();
            if (key.isReadable()) {
                line.read();
            }
            if (key.isWritable()) {
                line.writeRest();
            }
        }
        selector.selectedKeys().clear();
    }

    @Override
    public void close() {
        try (selector) {
            for (Line line : lines) {
                line.channel.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** One connection, with its request. */
    private final class Line {
        private final SocketChannel channel;
        private final SelectionKey key;
        /** Has bytes left only while it is being sent. */
        private final ByteBuffer request;

        private final long valueBytes;
        private final ByteBuffer responses = ByteBuffer.allocate(64 << 10);
        private int inFlight;

        Line(Node broker, ByteBuffer request, long valueBytes) throws IOException {
            this.request = request;
            this.valueBytes = valueBytes;
            channel = SocketChannel.open(new InetSocketAddress(broker.host(), broker.port()));
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
            key = channel.register(selector, SelectionKey.OP_READ, this);
        }

        void send() throws IOException {
            inFlight++;
            unanswered++;
            request.rewind();
            writeRest();
        }

        void writeRest() throws IOException {
            channel.write(request);
            key.interestOps(SelectionKey.OP_READ | (request.hasRemaining() ? SelectionKey.OP_WRITE : 0));
        }

        void read() throws IOException {
            if (channel.read(responses) < 0) {
                throw new IOException("the broker has closed it");
            }
            responses.flip();
            while (responses.remaining() >= Integer.BYTES
                    && responses.remaining() - Integer.BYTES >= responses.getInt(responses.position())) {
                int length = responses.getInt();
                check(AbstractResponse.parseResponse(responses.slice(responses.position(), length), HEADER));
                responses.position(responses.position() + length);
                inFlight--;
                unanswered--;
            }
            responses.compact();
        }

        private void check(AbstractResponse response) {
            for (Errors error : response.errorCounts().keySet()) {
                if (error != Errors.NONE) {
                    throw new DrillException("a replayed batch was not acknowledged: " + error);
                }
            }
        }
    }
}
