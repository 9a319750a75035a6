package io.tidemark.broker.api.records;

import io.tidemark.broker.api.SegmentRegion;
import io.tidemark.broker.core.replica.FetchSession;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.RegionRecords;
import io.tidemark.broker.partition.traffic.BaseField;
import io.tidemark.broker.partition.traffic.CompactionFields;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.Tally;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.KafkaIds;
import io.tidemark.node.StoreWaits;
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
 * Collects the response to one fetch, with a row for each partition that was read, and knows when it is large enough. Owns the
 * records in its rows until it is sent or discarded. Used on the connection's loop only.
 */
final class FetchAnswer {
    /** A response takes no further base once it has so many bytes of them. The follower asks again for the others. */
    private static final int MOST_BASE_BYTES = 1 << 20;

    /**
     * True if the request names all its partitions. Its response then has a row for each of them; R4.31 concerns
     * incremental requests.
     */
    private final boolean full;

    private final FetchRequest request;

    /** Null if any record is enough for the client, as it is by default. */
    private final FetchRoom room;

    private final Map<FetchSession.Partition, FetchResponseData.PartitionData> rows = new LinkedHashMap<>();
    private int bytes;
    private int baseBytes;
    /** Null until there are records. */
    private FetchSession.Partition firstWithRecords;
    /** Rows for a replica that a reassignment adds. Empty unless there is such a replica. */
    private Set<FetchSession.Partition> forAdded = Set.of();

    /** True if the response is sent after the present look, however small it is. */
    private boolean urgent;

    /** True if the response's limit has held back records in the present look. */
    private boolean limitReached;

    /** True if a partition of the present look waits for the store. */
    private boolean awaitsStore;

    /** True if a row sends the reader to another leader. */
    private boolean misdirected;

    FetchAnswer(FetchRequest request, boolean full) {
        this.request = request;
        this.full = full;
        this.room = request.minBytes() > 1 ? new FetchRoom() : null;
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

    /** Returns the number of bytes that still fit into the response. */
    int left() {
        return Math.max(0, request.maxBytes() - bytes);
    }

    boolean limitReached() {
        return limitReached;
    }

    /** True if the response is empty only because of the store. Then even a fetch without a minimum waits. */
    boolean lacksColdRecords() {
        return awaitsStore && bytes == 0;
    }

    /** True if the response is urgent, is large enough, or cannot grow. {@code partitions} is the size of the session. */
    boolean isDue(int partitions) {
        return urgent
                || bytes >= request.minBytes() && !lacksColdRecords()
                || room != null && room.exhausted(bytes, Math.min(request.minBytes(), request.maxBytes()), partitions);
    }

    void waitNoLonger() {
        urgent = true;
    }

    void lookBegins() {
        awaitsStore = false;
        limitReached = false;
    }

    void awaitsStore() {
        awaitsStore = true;
    }

    /** Called before {@link #found} if later appends cannot add to the partition's row. */
    void settled() {
        if (room != null) {
            room.settled();
        }
    }

    /** Called before {@link #found} if the next batch of the partition exceeds the bytes that it was allowed. */
    void heldBack(FetchSession.Partition partition) {
        limitReached |= left() < partition.want().maxBytes();
    }

    /** Enters the result of a read. {@code slice} contains the records, or is null if there are none. */
    void found(
            FetchSession.Partition partition,
            FetchResponseData.PartitionData row,
            FileSlice slice,
            boolean more,
            boolean added) {
        int limit = Math.min(left(), partition.want().maxBytes());
        if (slice == null) {
            put(partition, row);
        } else {
            put(partition, row, slice, added);
        }
        int unused = limit - row.records().sizeInBytes();
        if (room != null && (more || unused < BatchHeader.SIZE)) {
            room.full(partition, unused);
        }
    }

    /** Enters an outcome that is sent at once, without waiting for more data. */
    void putUrgent(FetchSession.Partition partition, FetchResponseData.PartitionData row) {
        partition.notRecorded();
        urgent = true;
        put(partition, row);
    }

    /** Enters an error. The partition may not be watched then, so the next look requests that again. */
    void refused(FetchSession.Partition partition, FetchResponseData.PartitionData row) {
        partition.notWatched();
        misdirected |= LeaderHints.isDue(row);
        putUrgent(partition, row);
    }

    /** Enters the refusal of a follower that ends below the leader's segments, with their base (H10). */
    void startsOver(FetchSession.Partition partition, FetchResponseData.PartitionData row, LogBase base) {
        if (request.version() >= CompactionFields.FIRST_VERSION && baseBytes < MOST_BASE_BYTES) {
            baseBytes += BaseField.add(row, base);
        }
        partition.notWatched();
        putUrgent(partition, row);
    }

    /** U3.3: replaces the rows that were read before the fetch waited, if the client has lost the right since. */
    void withholdRevoked(SessionReader reader, FetchAccess access) {
        List<FetchSession.Partition> revoked = reader.revoked(access);
        for (int i = 0; i < revoked.size(); i++) {
            FetchSession.Partition partition = revoked.get(i);
            forget(partition);
            Errors missing = reader.find(partition, access);
            if (missing == Errors.NONE && !access.asBroker()) {
                reader.session().keepDirty(partition); // The name stands for a new topic, or the right has returned.
            } else {
                put(
                        partition,
                        row(partition, missing == Errors.NONE ? Errors.TOPIC_AUTHORIZATION_FAILED : missing, -1, -1));
            }
        }
    }

    /** Adds the bytes of this response to the loop's counters. Must be called before {@link #take}. */
    void count(Tally tally, boolean follower, ClusterImage image) {
        tally.add(Counted.REASSIGNMENT_BYTES_OUT, bytesForAdded());
        tally.add(follower ? Counted.REPLICATION_BYTES_OUT : Counted.BYTES_OUT, bytes);
        if (follower) {
            tally.racks().toFollower(image, request.replicaId(), bytes);
        } else {
            tally.racks().toConsumer(image, request.rackId(), bytes);
        }
    }

    /** Tells the reader that its records are still being loaded, and where the leaders are that it has missed. */
    void addHints(FetchResponse response, ClusterImage image, Call call) {
        if (lacksColdRecords() && StoreWaits.areAskedFor(request.data())) {
            response.maybeSetThrottleTimeMs(1);
        }
        if (misdirected) {
            LeaderHints.add(response.data(), request.version(), image, call.listenerName());
        }
    }

    /** Returns the bytes of records for a replica that a reassignment adds, which are part of {@link #bytes}. */
    private int bytesForAdded() {
        int sum = 0;
        for (FetchSession.Partition partition : forAdded) {
            FetchResponseData.PartitionData row = rows.get(partition);
            sum += row == null ? 0 : row.records().sizeInBytes();
        }
        return sum;
    }

    /** Adds a row without records. */
    private void put(FetchSession.Partition partition, FetchResponseData.PartitionData row) {
        rows.put(partition, row.setRecords(MemoryRecords.EMPTY));
    }

    private void put(
            FetchSession.Partition partition, FetchResponseData.PartitionData row, FileSlice slice, boolean added) {
        RegionRecords records = SegmentRegion.records(slice.split());
        firstWithRecords = bytes == 0 ? partition : firstWithRecords;
        bytes += records.sizeInBytes();
        rows.put(partition, row.setRecords(records));
        if (added) {
            forAdded = forAdded.isEmpty() ? new HashSet<>() : forAdded;
            forAdded.add(partition);
        }
    }

    /** Removes the row that an earlier look has found, because the next look finds it again. */
    void forget(FetchSession.Partition partition) {
        if (room != null) {
            room.forget(partition);
        }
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
