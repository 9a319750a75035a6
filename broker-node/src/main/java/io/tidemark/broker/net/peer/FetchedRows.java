package io.tidemark.broker.net.peer;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaEvent.FetchedBatch.Shape;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.TopicId;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Iterates over the partitions (rows) of a leader's Fetch response, and verifies their batches. It keeps the position,
 * so that a follower can spread a large response over several turns of its loop.
 */
final class FetchedRows implements Iterator<FetchResponseData.PartitionData> {
    private final PeerResponse response;
    private final Iterator<FetchResponseData.FetchableTopicResponse> topics;
    private Iterator<FetchResponseData.PartitionData> rows = Collections.emptyIterator();
    private TopicId topicId;

    FetchedRows(PeerResponse response) {
        this.response = response;
        this.topics = ((FetchResponse) response.body()).data().responses().iterator();
    }

    PeerResponse response() {
        return response;
    }

    @Override
    public boolean hasNext() {
        while (!rows.hasNext() && topics.hasNext()) {
            FetchResponseData.FetchableTopicResponse topic = topics.next();
            topicId = new TopicId(
                    topic.topicId().getMostSignificantBits(), topic.topicId().getLeastSignificantBits());
            rows = topic.partitions().iterator();
        }
        return rows.hasNext();
    }

    @Override
    public FetchResponseData.PartitionData next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return rows.next();
    }

    /** The topic of the row that {@link #next} has just returned. */
    TopicId topicId() {
        return topicId;
    }

    /**
     * Reads the batch headers and verifies every checksum again; returns false if the bytes are not sound batches. A
     * batch that is cut off at the end is ignored.
     */
    static boolean batchesOf(ByteBuffer records, boolean compacted, List<ReplicaEvent.FetchedBatch> batches) {
        int at = records.position();
        while (records.limit() - at >= BatchHeader.SIZE) {
            BatchHeader header = BatchHeader.read(records, at);
            if (!header.isPlausible()) {
                return false;
            }
            if (header.sizeInBytes() > records.limit() - at) {
                // The last batch did not fit into the response.
                return true;
            }
            if (!BatchHeader.checksumMatches(records, at, header.sizeInBytes())) {
                return false;
            }
            batches.add(new ReplicaEvent.FetchedBatch(
                    header.baseOffset(),
                    header.lastOffset(),
                    header.leaderEpoch(),
                    at,
                    at + header.sizeInBytes(),
                    header.isThinned() ? Shape.THINNED : compacted ? Shape.GATHERED : Shape.ORIGINAL));
            at += header.sizeInBytes();
        }
        return true;
    }
}
