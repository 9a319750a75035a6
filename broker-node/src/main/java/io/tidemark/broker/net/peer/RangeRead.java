package io.tidemark.broker.net.peer;

import io.tidemark.broker.core.replica.ReplicaEvent.FetchedBatch;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.traffic.CompactionFields;
import io.tidemark.broker.storage.scrub.Copy;
import io.tidemark.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Fetches batches for a repair from another replica, once, and then closes the connection. The fetch is that of a
 * consumer with the replica id -2. Called on the partition loop only.
 */
final class RangeRead implements PeerCallback {
    private static final int SESSIONLESS_EPOCH = -1;

    private final PartitionLoop loop;
    private final PeerLink connection;
    private final long offset;
    private final Consumer<Copy> then;

    /** @param then receives the outcome once: null if the replica cannot serve the offset now */
    RangeRead(PartitionLoop loop, PeerLink connection, long offset, Consumer<Copy> then) {
        this.loop = loop;
        this.connection = connection;
        this.offset = offset;
        this.then = then;
    }

    void ask(PartitionId id, int leaderEpoch, int maxBytes) {
        FetchRequestData.FetchPartition row = new FetchRequestData.FetchPartition()
                .setCurrentLeaderEpoch(leaderEpoch)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(maxBytes);
        connection.send(request(id, row), this);
    }

    /** Returns a fetch of one partition that does not wait, and does not count as the position of a replica. */
    static FetchRequest request(PartitionId id, FetchRequestData.FetchPartition row) {
        FetchRequestData data = new FetchRequestData()
                .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(FetchRequest.DEBUGGING_CONSUMER_ID))
                .setMaxBytes(row.partitionMaxBytes())
                .setIsolationLevel(IsolationLevel.READ_UNCOMMITTED.id())
                .setSessionEpoch(SESSIONLESS_EPOCH)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopicId(new Uuid(id.topicId().high(), id.topicId().low()))
                        .setPartitions(List.of(row.setPartition(id.partition())))));
        return new FetchRequest(data, LeaderFetch.FETCH_VERSION);
    }

    @Override
    public void answered(PeerResponse response) {
        loop.refreshTime();
        FetchResponse body = (FetchResponse) response.body();
        boolean oneRow = body.error() == Errors.NONE
                && body.data().responses().size() == 1
                && body.data().responses().get(0).partitions().size() == 1;
        then.accept(oneRow ? copyOf(body.data().responses().get(0).partitions().get(0)) : null);
        connection.close();
    }

    /** Returns the batches up to the first one that is damaged: the other disk may be wrong at another place. */
    private Copy copyOf(FetchResponseData.PartitionData row) {
        if (row.errorCode() == Errors.KAFKA_STORAGE_ERROR.code() || row.errorCode() == Errors.CORRUPT_MESSAGE.code()) {
            // A replica that is out of service names no high watermark, and says nothing about this offset.
            return row.highWatermark() < 0 ? null : Copy.NONE;
        }
        if (row.errorCode() != Errors.NONE.code()
                || !(row.records() instanceof MemoryRecords records)
                || records.sizeInBytes() == 0) {
            return null;
        }
        ByteBuffer bytes = records.buffer().slice();
        List<FetchedBatch> batches = new ArrayList<>();
        FetchedRows.batchesOf(bytes, false, batches);
        long next = offset;
        int size = 0;
        for (FetchedBatch batch : batches) {
            if (size == 0 ? batch.baseOffset() > next || batch.lastOffset() < next : batch.baseOffset() != next) {
                break;
            }
            next = batch.lastOffset() + 1;
            size = batch.to();
        }
        return size == 0
                ? Copy.NONE
                : new Copy(
                        ByteBuffer.allocate(size).put(bytes.limit(size)).flip(),
                        next,
                        row.lastStableOffset(),
                        CompactionFields.compactedTo(row).settlement());
    }

    @Override
    public void failed(Throwable cause) {
        loop.refreshTime();
        then.accept(null);
    }
}
