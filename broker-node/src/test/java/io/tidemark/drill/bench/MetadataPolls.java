package io.tidemark.drill.bench;

import com.google.common.net.HostAndPort;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Polls one broker for the state of partitions, with plain Metadata requests. Kafka's clients index every answer, which
 * for tens of thousands of partitions would add much to the time of a failover.
 */
final class MetadataPolls implements Closeable {
    private static final int PATIENCE_S = 600;

    private final Socket socket;

    /** @param broker host:port */
    MetadataPolls(String broker) throws IOException {
        HostAndPort address = HostAndPort.fromString(broker);
        socket = new Socket(address.getHost(), address.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(PATIENCE_S * 1_000);
    }

    /** Waits for one topic after the other until all its partitions are as wanted. */
    void await(String what, List<String> topics, double pauseSeconds, Predicate<MetadataResponsePartition> wanted) {
        for (String topic : topics) {
            Waiting.until(what + " in topic " + topic, PATIENCE_S, () -> {
                List<MetadataResponsePartition> partitions = partitionsOf(topic);
                boolean reached = !partitions.isEmpty() && partitions.stream().allMatch(wanted);
                Waiting.seconds(reached ? 0 : pauseSeconds);
                return reached;
            });
        }
    }

    private List<MetadataResponsePartition> partitionsOf(String topic) {
        MetadataRequest request = new MetadataRequest.Builder(List.of(topic), false).build();
        RequestHeader header = new RequestHeader(ApiKeys.METADATA, request.version(), "bench", 0);
        ByteBuffer body = request.serializeWithHeader(header);
        try {
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + body.remaining())
                            .putInt(body.remaining())
                            .put(body)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            MetadataResponse response = (MetadataResponse)
                    AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
            return response.data().topics().find(topic).partitions();
        } catch (IOException e) {
            throw new DrillException("cannot read the metadata of topic " + topic + ": " + e, e);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
