package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.share.ShareEffect;
import io.tidemark.broker.core.share.ShareMemory;
import io.tidemark.broker.core.share.Stamp;
import io.tidemark.model.PartitionId;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.InitializeShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataImage;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** The state machine of the share coordinator, without its threads and its log. Each request takes effect at once. */
public final class StoredStates {
    /** Kafka logs each fenced call as an error. */
    private static final LogContext SILENT = new LogContext() {
        @Override
        public Logger logger(Class<?> type) {
            return NOPLogger.NOP_LOGGER;
        }
    };

    private final ShareCoordinatorShard shard;
    private MetadataImage topics = MetadataImage.EMPTY;
    private long nextOffset;

    public StoredStates(ShareCoordinatorConfig config) {
        this.shard = new ShareCoordinatorShard.Builder(config)
                .withLogContext(SILENT)
                .withSnapshotRegistry(new SnapshotRegistry(SILENT))
                .withTime(Time.SYSTEM)
                .withCoordinatorMetrics(new ShareCoordinatorMetrics(new Metrics()))
                .withTopicPartition(new TopicPartition(Topic.SHARE_GROUP_STATE_TOPIC_NAME, 0))
                .build();
    }

    /** Gives a group a state without offsets, as the group coordinator does for a new partition or a reset. */
    public void initialize(String group, PartitionId id) {
        StateKey key = StateKey.of(group, id);
        MetadataDelta delta = new MetadataDelta.Builder().setImage(topics).build();
        if (topics.topics().getTopic(key.topic()) == null) {
            delta.replay(new TopicRecord()
                    .setTopicId(key.topic())
                    .setName(key.topic().toString()));
        }
        delta.replay(new PartitionRecord().setTopicId(key.topic()).setPartitionId(id.partition()));
        topics = delta.apply(MetadataProvenance.EMPTY);
        shard.onLoaded(new KRaftCoordinatorMetadataImage(topics));
        serve(key.initialize(stateEpochOf(key) + 1, -1));
    }

    /** Writes a state as the leader of that epoch does, which fences all earlier ones. */
    public void write(String group, PartitionId id, int leaderEpoch, ShareMemory memory) {
        write(group, id, leaderEpoch, memory, new Stamp(leaderEpoch, List.of()));
    }

    public void write(String group, PartitionId id, int leaderEpoch, ShareMemory memory, Stamp stamp) {
        StateKey key = StateKey.of(group, id);
        serve(key.read(leaderEpoch));
        serve(key.write(leaderEpoch, stateEpochOf(key), new ShareEffect.Write(memory, memory.done()), stamp));
    }

    public Stamp stamp(String group, PartitionId id, int leaderEpoch) {
        AbstractResponse read = serve(StateKey.of(group, id).read(leaderEpoch));
        return EpochStamp.among(StateKey.stateIn(PeerOutcome.of(read)).stateBatches());
    }

    /** Returns the first offset that the group has not finished; -1 if it has none. */
    public long startOffset(String group, PartitionId id) {
        return StateKey.summaryIn(PeerOutcome.of(serve(StateKey.of(group, id).summary())))
                .startOffset();
    }

    private int stateEpochOf(StateKey key) {
        return StateKey.summaryIn(PeerOutcome.of(serve(key.summary()))).stateEpoch();
    }

    public static boolean replaces(AbstractRequest request) {
        return request.data() instanceof WriteShareGroupStateRequestData write
                && StateReplacement.in(write).isPresent();
    }

    public AbstractResponse serve(AbstractRequest request) {
        if (request.data() instanceof WriteShareGroupStateRequestData write) {
            return new WriteShareGroupStateResponse(store(StateReplacement.in(write)
                    .map(replacement -> replacement.decide(shard))
                    .orElseGet(() -> shard.writeState(write))));
        } else if (request.data() instanceof ReadShareGroupStateRequestData read) {
            return new ReadShareGroupStateResponse(store(shard.readStateAndMaybeUpdateLeaderEpoch(read)));
        } else if (request.data() instanceof ReadShareGroupStateSummaryRequestData summary) {
            return new ReadShareGroupStateSummaryResponse(store(shard.readStateSummary(summary)));
        }
        return new InitializeShareGroupStateResponse(
                store(shard.initializeState((InitializeShareGroupStateRequestData) request.data())));
    }

    private <T> T store(CoordinatorResult<T, CoordinatorRecord> result) {
        for (CoordinatorRecord record : result.records()) {
            shard.replay(nextOffset++, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, record);
        }
        return result.response();
    }
}
