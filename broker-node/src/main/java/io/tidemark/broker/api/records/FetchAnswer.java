package io.tidemark.broker.api.records;

import io.tidemark.broker.api.SegmentRegion;
import io.tidemark.broker.core.replica.FetchSession;
import io.tidemark.broker.net.RegionRecords;
import io.tidemark.broker.partition.traffic.BaseField;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.node.KafkaIds;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Collects the response to one fetch, with a row for each partition that was read. Owns the records in its rows until
 * it is sent or discarded. Used on the connection's loop only.
 */
final class FetchAnswer {
    /** A response takes no further base once it has so many bytes of them. The follower asks again for the others. */
    private static final int MOST_BASE_BYTES = 1 << 20;

    /**
     * True if the request names all its partitions. Its response then has a row for each of them; R4.31 concerns
     * incremental requests.
     */
    private final boolean full;

    private final Map<FetchSession.Partition, FetchResponseData.PartitionData> rows = new LinkedHashMap<>();
    private int bytes;
    private int baseBytes;
    /** Null until there are records. */
    private FetchSession.Partition firstWithRecords;
    /** Rows for a replica that a reassignment adds. Empty unless there is such a replica. */
    private Set<FetchSession.Partition> forAdded = Set.of();

    FetchAnswer(boolean full) {
        this.full = full;
    }

    /** Creates a row without records. An unknown offset is -1. */
    static FetchResponseData.PartitionData row(
            FetchSession.Partition partition, Errors error, long highWatermark, long logStart) {
        return new FetchResponseData.PartitionData()
                .setPartitionIndex(partition.name.partition())
                .setErrorCode(error.code())
                .setHighWatermark(highWatermark)
                .setLogStartOffset(logStart);
    }

    /** Creates the response to a client that may not fetch as the follower that it names (X8). */
    static FetchResponse refused(FetchRequest request) {
        FetchResponseData response = new FetchResponseData();
        for (FetchRequestData.FetchTopic topic : request.data().topics()) {
            response.responses()
                    .add(new FetchResponseData.FetchableTopicResponse()
                            .setTopic(topic.topic())
                            .setTopicId(topic.topicId())
                            .setPartitions(topic.partitions().stream()
                                    .map(row -> FetchResponse.partitionResponse(
                                            row.partition(), Errors.TOPIC_AUTHORIZATION_FAILED))
                                    .toList()));
        }
        return FetchResponse.of(response);
    }

    /** True if the response needs a row for each partition. */
    boolean full() {
        return full;
    }

    int rows() {
        return rows.size();
    }

    /** Returns the bytes of records in all rows. */
    int bytes() {
        return bytes;
    }

    /** Returns the partition whose first batch may exceed the limits, also when it is read again (R4.24); or null. */
    FetchSession.Partition firstWithRecords() {
        return firstWithRecords;
    }

    /** Returns the bytes of records for a replica that a reassignment adds, which are part of {@link #bytes}. */
    int bytesForAdded() {
        int sum = 0;
        for (FetchSession.Partition partition : forAdded) {
            FetchResponseData.PartitionData row = rows.get(partition);
            sum += row == null ? 0 : row.records().sizeInBytes();
        }
        return sum;
    }

    /** Adds a row without records. */
    void put(FetchSession.Partition partition, FetchResponseData.PartitionData row) {
        rows.put(partition, row.setRecords(MemoryRecords.EMPTY));
    }

    void put(FetchSession.Partition partition, FetchResponseData.PartitionData row, FileSlice slice, boolean added) {
        RegionRecords records = SegmentRegion.records(slice.split());
        firstWithRecords = bytes == 0 ? partition : firstWithRecords;
        bytes += records.sizeInBytes();
        rows.put(partition, row.setRecords(records));
        if (added) {
            forAdded = forAdded.isEmpty() ? new HashSet<>() : forAdded;
            forAdded.add(partition);
        }
    }

    void addBase(FetchResponseData.PartitionData row, LogBase base) {
        if (baseBytes < MOST_BASE_BYTES) {
            baseBytes += BaseField.add(row, base);
        }
    }

    /** Removes the row that an earlier look has found, because the next look finds it again. */
    void forget(FetchSession.Partition partition) {
        FetchResponseData.PartitionData row = rows.remove(partition);
        if (row != null && row.records() instanceof RegionRecords records) {
            bytes -= records.sizeInBytes();
            records.release();
        }
    }

    /**
     * Removes the records of a throttled fetch (U5.5); the session's next fetch finds them again. The rows stay, since
     * a client discards its session if the response to a full request lacks them.
     */
    void withhold(FetchSession session) {
        rows.forEach((partition, row) -> {
            if (row.records() instanceof RegionRecords records) {
                records.release();
                row.setRecords(MemoryRecords.EMPTY).abortedTransactions().clear();
                session.keepDirty(partition);
            }
        });
        bytes = 0;
    }

    /** Creates the response, once, and records in the session what its reader learns from it. */
    FetchResponse take(FetchSession session) {
        FetchResponseData response = new FetchResponseData().setSessionId(session.id());
        for (Map.Entry<FetchSession.Partition, FetchResponseData.PartitionData> entry : rows.entrySet()) {
            FetchSession.Partition partition = entry.getKey();
            FetchResponseData.PartitionData row = entry.getValue();
            boolean error = row.errorCode() != Errors.NONE.code();
            boolean content = error
                    || row.divergingEpoch().epoch() >= 0
                    || row.preferredReadReplica() >= 0
                    || row.records().sizeInBytes() > 0;
            boolean news = partition.news(row.highWatermark(), row.lastStableOffset(), row.logStartOffset());
            if (!full && !content && !news) {
                continue;
            }
            if (content) {
                session.unread(partition);
            }
            if (error) {
                partition.sentError();
            } else {
                partition.sent(row.highWatermark(), row.lastStableOffset(), row.logStartOffset());
            }
            if (row.records().sizeInBytes() > 0) {
                partition.sentRecords();
            }
            addRow(response.responses(), partition.name, row);
        }
        rows.clear();
        return FetchResponse.of(response);
    }

    /** Kafka's own builder takes a hash table, which would need quadratic time for names that collide (X22). */
    private static void addRow(
            List<FetchableTopicResponse> topics, FetchSession.Name name, FetchResponseData.PartitionData row) {
        Uuid id = KafkaIds.uuid(name.topicId());
        FetchableTopicResponse last = topics.isEmpty() ? null : topics.getLast();
        if (last == null || !last.topicId().equals(id) || !last.topic().equals(name.topic())) {
            last = new FetchableTopicResponse().setTopicId(id).setTopic(name.topic());
            topics.add(last);
        }
        last.partitions().add(row.setPartitionIndex(name.partition()));
    }

    /**
     * Like {@link #take}, for a fetch whose client no longer waits for the rows. The session's next fetch must find
     * them again.
     */
    FetchResponse giveUp(FetchSession session) {
        rows.keySet().forEach(session::keepDirty);
        rows.values().forEach(row -> {
            if (row.records() instanceof RegionRecords records) {
                records.release();
            }
        });
        rows.clear();
        return FetchResponse.of(Errors.NONE, 0, session.id(), new LinkedHashMap<>(), List.of());
    }
}
