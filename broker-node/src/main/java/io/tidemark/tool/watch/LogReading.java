package io.tidemark.tool.watch;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.tidemark.common.client.Leaders;
import io.tidemark.common.client.NotYet;
import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting;
import io.tidemark.tool.watch.judge.Contents;
import io.tidemark.tool.watch.judge.Evidence;
import io.tidemark.tool.watch.judge.StoredLog;
import io.tidemark.tool.watch.judge.StoredLog.Batch;
import io.tidemark.tool.watch.judge.StoredLog.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/** Reads back what was written during a watch. It fetches batches, because a consumer hides their producers and markers. */
final class LogReading {
    /** The last version of Fetch that names topics. */
    private static final short BY_NAME_VERSION = 12;

    private static final int WAIT_MS = 100;
    private static final int PARTITION_BYTES = 1 << 20;
    private static final int RESPONSE_BYTES = 16 << 20;

    /** Each takes 8 bytes, and as much again while they are compared. */
    private static final long MOST_IDENTITIES = 5_000_000;

    private final Evidence evidence;
    private final RecordId id;
    private final Set<String> withRefusals;
    private final Map<TopicPartition, Long> starts = new HashMap<>();
    private final Map<TopicPartition, List<Batch>> batches = new HashMap<>();
    private final Map<TopicPartition, Long> highWatermarks = new HashMap<>();
    private final Map<TopicPartition, Long> logEnds = new HashMap<>();
    private long identities;

    /** @param ends of the partitions when the watch began; a newer one is missing */
    LogReading(Evidence evidence, Map<TopicPartition, Long> ends, RecordId id) {
        this.evidence = evidence;
        this.id = id;
        this.withRefusals =
                evidence.refused().stream().map(write -> write.place().topic()).collect(Collectors.toSet());
        for (Place place : evidence.written()) {
            TopicPartition partition = new TopicPartition(place.topic(), place.partition());
            starts.put(partition, ends.getOrDefault(partition, 0L));
            batches.put(partition, new ArrayList<>());
        }
    }

    /** Reads on from where an earlier call has failed. Throws RetriableException. */
    Contents read(Leaders leaders) {
        // A client may have written to a partition that does not exist, or no longer.
        starts.keySet()
                .removeIf(partition -> !leaders.layout().containsKey(partition.topic())
                        || partition.partition() < 0
                        || partition.partition()
                                >= leaders.layout()
                                        .get(partition.topic())
                                        .leaders()
                                        .size());
        leaders.logStarts(starts.keySet()).forEach((partition, start) -> starts.merge(partition, start, Math::max));
        logEnds.putAll(leaders.logEnds(List.copyOf(starts.keySet())));
        for (List<TopicPartition> left = left(); !left.isEmpty(); left = left()) {
            boolean moved = false;
            for (AbstractResponse response : leaders.ask(left, this::fetch)) {
                moved |= take((FetchResponse) response);
            }
            NotYet.expect(moved, "the leader of " + left.getFirst() + " sends no records");
        }
        Map<Place, StoredLog> logs = new TreeMap<>();
        starts.forEach((partition, start) -> logs.put(
                new Place(partition.topic(), partition.partition()),
                new StoredLog(start, logEnds.get(partition), batches.get(partition))));
        return new Contents(logs, id.words(), refused());
    }

    private long next(TopicPartition partition) {
        List<Batch> read = batches.get(partition);
        return Math.max(
                starts.get(partition), read.isEmpty() ? 0 : read.getLast().to());
    }

    private List<TopicPartition> left() {
        return starts.keySet().stream()
                .filter(partition -> next(partition) < highWatermarks.getOrDefault(partition, logEnds.get(partition)))
                .toList();
    }

    private FetchRequest.Builder fetch(List<TopicPartition> partitions) {
        return FetchRequest.Builder.forConsumer(
                        BY_NAME_VERSION,
                        WAIT_MS,
                        1,
                        Maps.toMap(
                                partitions,
                                partition -> new FetchRequest.PartitionData(
                                        Uuid.ZERO_UUID, next(partition), -1, PARTITION_BYTES, Optional.empty())))
                .setMaxBytes(RESPONSE_BYTES);
    }

    /** Returns true if the response has brought anything new. */
    private boolean take(FetchResponse response) {
        boolean moved = false;
        for (var topic : response.data().responses()) {
            for (var row : topic.partitions()) {
                TopicPartition partition = new TopicPartition(topic.topic(), row.partitionIndex());
                Leaders.check(partition, row.errorCode());
                moved |= highWatermarks.putIfAbsent(partition, row.highWatermark()) == null;
                for (RecordBatch batch : FetchResponse.recordsOrFail(row).batches()) {
                    batches.get(partition).add(batch(partition.topic(), batch));
                    moved = true;
                }
            }
        }
        return moved;
    }

    private Batch batch(String topic, RecordBatch batch) {
        int count = batch.countOrNull();
        boolean opened = !batch.isControlBatch()
                && (id.words() != null || withRefusals.contains(topic))
                && identities < MOST_IDENTITIES;
        identities += opened ? count : 0;
        return new Batch(
                batch.baseOffset(),
                batch.nextOffset(),
                count,
                batch.partitionLeaderEpoch(),
                batch.producerId(),
                type(batch),
                batch.maxTimestamp(),
                opened ? id.of(batch) : null);
    }

    private static Type type(RecordBatch batch) {
        if (!batch.isControlBatch()) {
            return batch.isTransactional() ? Type.TRANSACTIONAL : Type.PLAIN;
        }
        return Streams.stream(batch)
                        .anyMatch(marker -> ControlRecordType.parse(marker.key()) == ControlRecordType.ABORT)
                ? Type.ABORT
                : Type.COMMIT;
    }

    private Map<Sighting.Write, long[]> refused() {
        Map<Sighting.Write, long[]> refused = new IdentityHashMap<>();
        for (Sighting.Write write : evidence.refused()) {
            try {
                RecordBatch batch = MemoryRecords.readableRecords(ByteBuffer.wrap(write.refused()))
                        .firstBatch();
                if (batch != null && batch.isValid()) {
                    refused.put(write, id.of(batch));
                }
            } catch (KafkaException e) {
                // The broker has refused it because it cannot be read. The report counts it as unknown.
            }
        }
        return refused;
    }
}
