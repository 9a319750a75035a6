package io.tidemark.broker.sim;

import io.tidemark.broker.coordinator.share.LocalCoordinator;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.KafkaIds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData.InitializeStateData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData.ReadStateData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.InitializeShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataImage;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * Stands in for the share coordinators of a cluster. Kafka's own state machine merges the states and fences old epochs,
 * but it has no threads and no log here, and never loses what it has stored. Calls are slow, fail before or after their
 * effect, or take effect long after they have failed.
 */
final class QueueStates {
    private static final List<Errors> REFUSALS = List.of(Errors.NOT_COORDINATOR, Errors.COORDINATOR_LOAD_IN_PROGRESS);

    /** Kafka logs each fenced call as an error. */
    private static final LogContext SILENT = new LogContext() {
        @Override
        public Logger logger(Class<?> type) {
            return NOPLogger.NOP_LOGGER;
        }
    };

    private record Key(String group, PartitionId id) {
        static Key of(String group, Uuid topic, int partition) {
            return new Key(group, new PartitionId(KafkaIds.topicId(topic), partition));
        }
    }

    /** A leader has erased a state from that offset on, and is about to write the runs below the loss again (Q4.16). */
    private record Rewind(long start, Process leader) {}

    private final Simulation sim;
    private final Chance chance;
    private final ShareCoordinatorShard shard = new ShareCoordinatorShard.Builder(
                    QueueWork.BROKER_SETTINGS.share().coordinator())
            .withLogContext(SILENT)
            .withSnapshotRegistry(new SnapshotRegistry(SILENT))
            .withTime(Time.SYSTEM)
            .withCoordinatorMetrics(new ShareCoordinatorMetrics(new Metrics()))
            .withTopicPartition(new TopicPartition(Topic.SHARE_GROUP_STATE_TOPIC_NAME, 0))
            .build();

    private final Map<Key, Rewind> rewinds = new HashMap<>();

    private MetadataImage topics = MetadataImage.EMPTY;
    private long nextOffset;
    private long troubledUntil;

    /** When the latest call takes effect. Calls keep their order, unless one is late. */
    private long lastEffect;

    QueueStates(Simulation sim, Chance chance) {
        this.sim = sim;
        this.chance = chance;
    }

    void troubleFor(long micros) {
        troubledUntil = Math.max(troubledUntil, sim.queue().now() + micros);
    }

    /** Gives a group a state without offsets, as the group coordinator does for a new partition or a reset. */
    void initialize(String group, PartitionId id, int stateEpoch) {
        Uuid topic = KafkaIds.uuid(id.topicId());
        MetadataDelta delta = new MetadataDelta.Builder().setImage(topics).build();
        if (topics.topics().getTopic(topic) == null) {
            delta.replay(new TopicRecord().setTopicId(topic).setName(topic.toString()));
        }
        delta.replay(new PartitionRecord().setTopicId(topic).setPartitionId(id.partition()));
        topics = delta.apply(MetadataProvenance.EMPTY);
        shard.onLoaded(new KRaftCoordinatorMetadataImage(topics));

        InitializeShareGroupStateRequestData request = new InitializeShareGroupStateRequestData().setGroupId(group);
        request.topics()
                .add(new InitializeStateData()
                        .setTopicId(topic)
                        .setPartitions(List.of(new InitializeShareGroupStateRequestData.PartitionData()
                                .setPartition(id.partition())
                                .setStateEpoch(stateEpoch)
                                .setStartOffset(-1))));
        store(shard.initializeState(request));
    }

    /** The leaders of the permanent topic play the coordinators, so that these move, fail and get cut off. */
    LocalCoordinator coordinatorOf(Process process) {
        return new LocalCoordinator() {
            @Override
            public Optional<PartitionState> partitionOf(int keyHash) {
                return Optional.ofNullable(process.image().topic(Operator.TOPIC))
                        .map(topic -> topic.partition(
                                Math.floorMod(keyHash, topic.partitions().size())));
            }

            @Override
            public CompletableFuture<AbstractResponse> serve(AbstractRequest request) {
                CompletableFuture<AbstractResponse> answer = new CompletableFuture<>();
                lastEffect = Math.max(lastEffect, sim.queue().now() + delay());
                sim.queue().at(lastEffect, () -> {
                    AbstractResponse response = handle(request, process);
                    process.later(delay(), () -> answer.complete(response));
                });
                return answer;
            }
        };
    }

    private boolean troubled() {
        return sim.faultsGoOn() && sim.queue().now() < troubledUntil;
    }

    private long delay() {
        return chance.delay(200, troubled() ? 600_000 : 10_000);
    }

    private AbstractResponse handle(AbstractRequest request, Process caller) {
        if (!sim.faultsGoOn() || !chance.oneIn(troubled() ? 2 : 40)) {
            return apply(request, caller);
        }
        Errors error = Errors.COORDINATOR_NOT_AVAILABLE;
        switch (chance.between(1, 3)) {
            case 1 -> error = chance.of(REFUSALS);
            case 2 -> apply(request, caller);
            default -> sim.queue().after(sim.network().lateness(), () -> apply(request, null));
        }
        sim.checks().care.seen.add("a call about a queue's state fails");
        sim.trace().note("queue state call fails", request.apiKey().name, error.name());
        return request.getErrorResponse(0, error.exception());
    }

    /** @param caller null if the call has failed long ago */
    private AbstractResponse apply(AbstractRequest request, Process caller) {
        AbstractResponse response;
        if (request.data() instanceof WriteShareGroupStateRequestData write) {
            response = new WriteShareGroupStateResponse(store(shard.writeState(write)));
            WriteStateData topic = write.topics().iterator().next();
            Key key = Key.of(
                    write.groupId(), topic.topicId(), topic.partitions().get(0).partition());
            if (succeeded(
                    response,
                    "queue state written",
                    key,
                    topic.partitions().get(0).startOffset())) {
                endRewind(key, caller);
            }
        } else if (request.data() instanceof ReadShareGroupStateRequestData read) {
            response = new ReadShareGroupStateResponse(store(shard.readStateAndMaybeUpdateLeaderEpoch(read)));
            ReadStateData topic = read.topics().iterator().next();
            Key key = Key.of(
                    read.groupId(), topic.topicId(), topic.partitions().get(0).partition());
            if (succeeded(
                    response, "queue state read", key, topic.partitions().get(0).leaderEpoch())) {
                endRewind(key, null);
            }
        } else {
            InitializeShareGroupStateRequestData erase = (InitializeShareGroupStateRequestData) request.data();
            response = new InitializeShareGroupStateResponse(store(shard.initializeState(erase)));
            InitializeStateData topic = erase.topics().iterator().next();
            Key key = Key.of(
                    erase.groupId(), topic.topicId(), topic.partitions().get(0).partition());
            long start = topic.partitions().get(0).startOffset();
            if (succeeded(response, "queue state erased", key, start)) {
                sim.checks().care.seen.add("a queue goes back after a loss");
                PartitionHost host = caller == null ? null : caller.host(key.id());
                if (host != null && host.stableOffset() < start) {
                    sim.checks().care.seen.add("a queue has finished jobs behind an open transaction");
                }
                endRewind(key, null);
                rewinds.put(key, new Rewind(start, caller));
            }
        }
        return response;
    }

    private boolean succeeded(AbstractResponse response, String what, Key key, long detail) {
        boolean succeeded = response.errorCounts().containsKey(Errors.NONE);
        sim.trace().note(what, key.group(), key.id().partition(), detail, succeeded);
        if (!succeeded) {
            sim.checks().care.seen.add("a queue's leader is fenced");
        }
        return succeeded;
    }

    /** A rewind is complete only if the next call is the write of its own leader. */
    private void endRewind(Key key, Process writer) {
        Rewind rewind = rewinds.remove(key);
        if (rewind != null && (writer == null || writer != rewind.leader())) {
            sim.queues().checksOf(key.group(), key.id()).rewindInterrupted(rewind.start());
        }
    }

    private <T> T store(CoordinatorResult<T, CoordinatorRecord> result) {
        for (CoordinatorRecord record : result.records()) {
            shard.replay(nextOffset++, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, record);
        }
        return result.response();
    }
}
