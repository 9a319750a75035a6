package io.tidemark.broker.sim;

import io.tidemark.model.PartitionId;
import java.util.Optional;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * A consumer's connection to one broker, with an incremental fetch session. Kafka's own client code decides which
 * partitions a request names.
 */
final class ConsumerSession {
    private static final short VERSION = 13;
    private static final int MAX_WAIT_MS = 200;
    private static final int MAX_BYTES = 16 << 10;

    private final int broker;
    private final IsolationLevel isolation;
    private final FetchSessionHandler session;
    /** The process of the broker at the other end, and the loop there that the connection belongs to. */
    private Process peer;

    private int loop;
    /** True while a request is under way: the client's code allows one at a time. */
    private boolean asked;

    ConsumerSession(int broker) {
        this(broker, IsolationLevel.READ_UNCOMMITTED);
    }

    ConsumerSession(int broker, IsolationLevel isolation) {
        this.isolation = isolation;
        this.broker = broker;
        this.session = new FetchSessionHandler(new LogContext(), broker);
    }

    int broker() {
        return broker;
    }

    /**
     * Returns the next request, for this partition from that offset on. The request before must have been answered or
     * have failed.
     */
    FetchRequest request(String topic, PartitionId partition, long offset) {
        return request(topic, partition, offset, MAX_BYTES);
    }

    FetchRequest request(String topic, PartitionId partition, long offset, int maxBytes) {
        if (asked) {
            throw new IllegalStateException("two requests at a time in the session with broker " + broker);
        }
        asked = true;
        FetchSessionHandler.Builder wanted = session.newBuilder();
        wanted.add(
                new TopicPartition(topic, partition.partition()),
                new FetchRequest.PartitionData(
                        new Uuid(partition.topicId().high(), partition.topicId().low()),
                        offset,
                        0,
                        maxBytes,
                        Optional.empty()));
        FetchSessionHandler.FetchRequestData data = wanted.build();
        return FetchRequest.Builder.forConsumer(VERSION, MAX_WAIT_MS, 1, data.toSend())
                .isolationLevel(isolation)
                .metadata(data.metadata())
                .removed(data.toForget())
                .replaced(data.toReplace())
                .build(VERSION);
    }

    /**
     * Returns the only request of this connection, which opens no session: a session for each such request would fill
     * the broker's cache of sessions.
     */
    FetchRequest only(String topic, PartitionId partition, long offset, int maxBytes) {
        FetchRequest first = request(topic, partition, offset, maxBytes);
        return new FetchRequest(first.data().setSessionEpoch(FetchMetadata.FINAL_EPOCH), VERSION);
    }

    /** Returns the loop on which a request to this process arrives. */
    int loop(Process there) {
        if (there != peer) {
            peer = there;
            loop = there.anyLoop();
        }
        return loop;
    }

    /** Returns false if the response cannot be used; the next request then opens a new session. */
    boolean answered(FetchResponse response) {
        asked = false;
        return session.handleResponse(response, VERSION);
    }

    /** Records that a request got no response. */
    void failed() {
        asked = false;
        session.handleError(new DisconnectException());
    }
}
