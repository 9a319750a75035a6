package io.tidemark.broker.health.watch;

import com.google.common.base.Strings;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.RegionRecords;
import io.tidemark.broker.partition.traffic.CopyRequest;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting;
import io.tidemark.common.watch.Sighting.Producer;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns one request and its response into the sightings of a watch. It changes neither of them. */
final class WatchedCall {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedCall.class);

    /** A batch that waits for its answer. {@code copy} is null if there was no room for it. */
    private record Batch(BatchHeader header, long ageMs, byte[] copy) {}

    private final Watch watch;
    private final Call call;
    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final String client;
    private final long arrivedMs;

    WatchedCall(Watch watch, Call call, int brokerId, Supplier<ClusterImage> image) {
        this.watch = watch;
        this.call = call;
        this.brokerId = brokerId;
        this.image = image;
        this.client = Objects.requireNonNullElse(call.header().clientId(), "");
        this.arrivedMs = watch.nowMs();
    }

    /** Called before the handler of the request. */
    void begin() {
        guarded(() -> {
            switch (call.body()) {
                case ProduceRequest request when request.acks() != CopyRequest.ACKS -> produce(request);
                case FetchRequest request
                when !request.isFromFollower() -> onResponse(FetchResponse.class, this::fetched);
                case OffsetCommitRequest request -> commit(request);
                case TxnOffsetCommitRequest request -> commit(request);
                case OffsetFetchRequest request ->
                    onResponse(OffsetFetchResponse.class, response -> told(request, response));
                case JoinGroupRequest request -> member(request.data().groupId());
                case HeartbeatRequest request -> member(request.data().groupId());
                case ConsumerGroupHeartbeatRequest request ->
                    member(request.data().groupId());
                case StreamsGroupHeartbeatRequest request ->
                    member(request.data().groupId());
                case ShareFetchRequest request ->
                    onResponse(ShareFetchResponse.class, response -> shared(request, response));
                case EndTxnRequest request
                when !request.data().committed() -> abort(request.data().transactionalId());
                case InitProducerIdRequest request -> abort(request.data().transactionalId());
                default -> {}
            }
        });
    }

    /** Nothing is validated yet, and a watch must fail no request. */
    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | StackOverflowError e) {
            LOG.debug("cannot watch the request {}", call.header(), e);
            watch.miss();
        }
    }

    private <R extends AbstractResponse> void onResponse(Class<R> type, Consumer<R> observer) {
        call.beforeResponse(response -> guarded(() -> observer.accept(type.cast(response))));
    }

    /** Returns the name of a watched topic that a row names in either way; null for other topics. */
    private String watched(String name, Uuid id) {
        TopicState byId = name == null || name.isEmpty() ? image.get().topic(KafkaIds.topicId(id)) : null;
        String topic = byId == null ? name : byId.name();
        return topic != null && !topic.isEmpty() && watch.covers(topic) ? topic : null;
    }

    /** Visits those rows of one topic's partitions that are watched. */
    private <P> void each(
            String name, Uuid id, Iterable<P> rows, ToIntFunction<P> partition, BiConsumer<Place, P> visitor) {
        String topic = watched(name, id);
        if (topic != null) {
            rows.forEach(row -> visitor.accept(new Place(topic, partition.applyAsInt(row)), row));
        }
    }

    private void produce(ProduceRequest request) {
        Map<Place, Batch> batches = new TreeMap<>();
        for (var topic : request.data().topicData()) {
            each(topic.name(), topic.topicId(), topic.partitionData(), row -> row.index(), (place, row) -> {
                if (row.records() instanceof MemoryRecords records && records.sizeInBytes() >= BatchHeader.SIZE) {
                    batches.computeIfAbsent(place, _ -> batch(records.buffer(), request.acks() != 0));
                }
            });
        }
        if (request.acks() == 0) {
            batches.forEach((place, batch) -> wrote(request, place, batch, Errors.NONE.code(), -1));
        } else if (!batches.isEmpty()) {
            onResponse(ProduceResponse.class, response -> {
                batches.values().forEach(batch -> watch.release(batch.copy()));
                for (var topic : response.data().responses()) {
                    each(
                            topic.name(),
                            topic.topicId(),
                            topic.partitionResponses(),
                            row -> row.index(),
                            (place, row) -> {
                                Batch batch = batches.remove(place);
                                if (batch != null) {
                                    wrote(request, place, batch, row.errorCode(), row.baseOffset());
                                }
                            });
                }
            });
        }
    }

    /** The frame is gone when the broker refuses a batch, so it is copied now. */
    private Batch batch(ByteBuffer bytes, boolean answered) {
        BatchHeader header = BatchHeader.read(bytes, bytes.position());
        return new Batch(
                header, System.currentTimeMillis() - header.baseTimestamp(), answered ? watch.copy(bytes) : null);
    }

    private void wrote(ProduceRequest request, Place place, Batch batch, short error, long offset) {
        String software = call.software().softwareName();
        String id = Strings.emptyToNull(request.transactionalId());
        byte[] refused = error == Errors.NONE.code() ? null : batch.copy();
        watch.add(
                new Sighting.Write(
                        new Producer(
                                client, software, request.acks(), batch.header().producerId(), id, request.timeout()),
                        place,
                        batch.header().count(),
                        batch.ageMs(),
                        watch.nowMs() - arrivedMs,
                        name(error),
                        call.connectionOpen(),
                        offset,
                        latestEpoch(place),
                        refused),
                bytesOf(client, software, id, place.topic()) + (refused == null ? 0 : refused.length));
    }

    /** Returns the last epoch in which this broker can have appended. Partitions act on an image only after it is published. */
    private int latestEpoch(Place place) {
        TopicState topic = image.get().topic(place.topic());
        PartitionState state = topic == null ? null : topic.partition(place.partition());
        return state == null ? Integer.MAX_VALUE : state.leaderEpoch() - (state.leader() == brokerId ? 0 : 1);
    }

    private void fetched(FetchResponse response) {
        for (var topic : response.data().responses()) {
            each(topic.topic(), topic.topicId(), topic.partitions(), row -> row.partitionIndex(), (place, row) -> {
                if (row.records() instanceof RegionRecords records && call.connectionOpen()) {
                    watch.add(
                            new Sighting.Delivery(client, place, records.fromOffset(), records.toOffset()),
                            bytesOf(client, place.topic()));
                }
            });
        }
    }

    private void commit(OffsetCommitRequest request) {
        Map<Place, Long> offsets = new TreeMap<>();
        for (var topic : request.data().topics()) {
            each(
                    topic.name(),
                    topic.topicId(),
                    topic.partitions(),
                    row -> row.partitionIndex(),
                    (place, row) -> offsets.put(place, row.committedOffset()));
        }
        onResponse(OffsetCommitResponse.class, response -> {
            for (var topic : response.data().topics()) {
                each(
                        topic.name(),
                        topic.topicId(),
                        topic.partitions(),
                        row -> row.partitionIndex(),
                        (place, row) ->
                                committed(request.data().groupId(), place, offsets.get(place), row.errorCode()));
            }
        });
    }

    private void commit(TxnOffsetCommitRequest request) {
        Map<Place, Long> offsets = new TreeMap<>();
        for (var topic : request.data().topics()) {
            each(
                    topic.name(),
                    topic.topicId(),
                    topic.partitions(),
                    row -> row.partitionIndex(),
                    (place, row) -> offsets.put(place, row.committedOffset()));
        }
        onResponse(TxnOffsetCommitResponse.class, response -> {
            for (var topic : response.data().topics()) {
                each(
                        topic.name(),
                        topic.topicId(),
                        topic.partitions(),
                        row -> row.partitionIndex(),
                        (place, row) ->
                                committed(request.data().groupId(), place, offsets.get(place), row.errorCode()));
            }
        });
    }

    /** @param offset null if the topic was created after the request had arrived */
    private void committed(String group, Place place, Long offset, short error) {
        if (offset != null) {
            watch.add(
                    new Sighting.Commit(client, group, place, offset, watch.nowMs() - arrivedMs, name(error)),
                    bytesOf(client, group, place.topic()));
        }
    }

    /** Tools ask for all offsets of a group, and consumers for those of their partitions. */
    private void told(OffsetFetchRequest request, OffsetFetchResponse response) {
        for (var group : request.groups()) {
            if (group.topics() == null) {
                continue;
            }
            for (var topic : response.group(group.groupId()).topics()) {
                each(topic.name(), topic.topicId(), topic.partitions(), row -> row.partitionIndex(), (place, row) -> {
                    if (row.errorCode() == Errors.NONE.code()) {
                        watch.add(
                                new Sighting.Position(client, group.groupId(), place, row.committedOffset()),
                                bytesOf(client, group.groupId(), place.topic()));
                    }
                });
            }
        }
    }

    private void shared(ShareFetchRequest request, ShareFetchResponse response) {
        if (response.data().responses().stream().anyMatch(topic -> watched("", topic.topicId()) != null)) {
            watch.addOnce(new Sighting.QueueReader(request.data().groupId()));
        }
    }

    private void member(String group) {
        watch.addOnce(new Sighting.Member(client, call.software().softwareName(), group));
    }

    private void abort(String transactionalId) {
        if (transactionalId != null) {
            watch.add(new Sighting.Abort(transactionalId), bytesOf(transactionalId));
        }
    }

    private static String name(short error) {
        return error == Errors.NONE.code() ? null : Errors.forCode(error).name();
    }

    private static long bytesOf(String... texts) {
        long bytes = 0;
        for (String text : texts) {
            bytes += text == null ? 0 : (long) Character.BYTES * text.length();
        }
        return bytes;
    }
}
