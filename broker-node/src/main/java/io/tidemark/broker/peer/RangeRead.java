package io.tidemark.broker.peer;

import io.tidemark.broker.loop.PartitionLoop;
import io.tidemark.broker.partition.FollowingPartition;
import io.tidemark.broker.replica.ReplicaEvent.FetchedBatch;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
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
 * Checks whether another replica has all records of a range without damage, by fetching them as a consumer does. The
 * records are discarded. Called on the partition loop only.
 */
final class RangeRead implements PeerCallback {
    private static final int SESSIONLESS_EPOCH = -1;

    private final PartitionLoop loop;
    private final PeerLink connection;
    private final PartitionId id;
    private final boolean compacted;
    private final OffsetRange range;
    private final int maxBytes;
    private final Consumer<Boolean> whole;
    private long next;

    /** @param whole receives the outcome once: true if the replica has the whole range */
    RangeRead(
            PartitionLoop loop,
            PeerLink connection,
            FollowingPartition partition,
            OffsetRange range,
            int maxBytes,
            Consumer<Boolean> whole) {
        this.loop = loop;
        this.connection = connection;
        this.id = partition.id();
        this.compacted = partition.compacted();
        this.range = range;
        this.maxBytes = maxBytes;
        this.whole = whole;
        this.next = range.from();
    }

    void ask() {
        FetchRequestData data = new FetchRequestData()
                .setMaxBytes(maxBytes)
                .setIsolationLevel(IsolationLevel.READ_UNCOMMITTED.id())
                .setSessionEpoch(SESSIONLESS_EPOCH)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopicId(new Uuid(id.topicId().high(), id.topicId().low()))
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setPartition(id.partition())
                                .setFetchOffset(next)
                                .setPartitionMaxBytes(maxBytes)))));
        connection.send(new FetchRequest(data, LeaderFetch.FETCH_VERSION), this);
    }

    @Override
    public void answered(PeerResponse response) {
        loop.refreshTime();
        FetchResponse body = (FetchResponse) response.body();
        long before = next;
        if (body.error() == Errors.NONE
                && body.data().responses().size() == 1
                && body.data().responses().get(0).partitions().size() == 1) {
            read(body.data().responses().get(0).partitions().get(0));
        }
        if (next >= range.to()) {
            done(true);
        } else if (next > before) {
            ask();
        } else {
            done(false);
        }
    }

    /** Advances over the batches that follow each other without a gap; the checksum of each was verified. */
    private void read(FetchResponseData.PartitionData row) {
        List<FetchedBatch> batches = new ArrayList<>();
        if (row.errorCode() == Errors.NONE.code()
                && row.records() instanceof MemoryRecords records
                && LeaderFetch.batchesOf(records.buffer(), compacted, batches)) {
            if (compacted && !batches.isEmpty()) {
                // An answer to a consumer leaves out the empty batches at its start (G1.23).
                next = Math.max(next, batches.get(0).baseOffset());
            }
            for (FetchedBatch batch : batches) {
                if (batch.baseOffset() > next) {
                    return;
                }
                next = Math.max(next, batch.lastOffset() + 1);
            }
        }
    }

    @Override
    public void failed(Throwable cause) {
        loop.refreshTime();
        whole.accept(false);
    }

    private void done(boolean all) {
        whole.accept(all);
        connection.close();
    }
}
