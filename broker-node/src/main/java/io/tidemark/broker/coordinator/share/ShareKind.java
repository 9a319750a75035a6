package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.coordinator.state.CoordinatorKind;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.share.ShareCoordinator;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;

/**
 * Adapts Kafka's share coordinator to {@code HostedCoordinator}: builds it, and passes it the records of {@code
 * __share_group_state}, elections and metadata.
 */
record ShareKind(int brokerId, ShareCoordinatorConfig config) implements CoordinatorKind<ShareCoordinator> {
    @Override
    public String topic() {
        return Topic.SHARE_GROUP_STATE_TOPIC_NAME;
    }

    @Override
    public boolean keepsHiddenTopics() {
        return true;
    }

    @Override
    public int loadBytes() {
        return config.shareCoordinatorLoadBufferSize();
    }

    @Override
    public ShareCoordinator start(CoordinatorLoader<CoordinatorRecord> loader, PartitionWriter writer, int partitions) {
        ShareCoordinator service = ReplacingCoordinator.of(brokerId, config, loader, writer);
        service.startup(() -> partitions);
        return service;
    }

    @Override
    public CoordinatorKind.Replay replay(TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> playback) {
        ShareCoordinatorRecordSerde serde = new ShareCoordinatorRecordSerde();
        return (record, producerId, producerEpoch) -> playback.replay(
                record.offset(), producerId, producerEpoch, serde.deserialize(record.key(), record.value()));
    }

    @Override
    public void elect(ShareCoordinator coordinator, int partition, int leaderEpoch) {
        coordinator.onElection(partition, leaderEpoch);
    }

    @Override
    public void resign(ShareCoordinator coordinator, int partition) {
        coordinator.onResignation(partition, OptionalInt.empty());
    }

    @Override
    public void tell(ShareCoordinator coordinator, MetadataDelta delta, MetadataImage image) {
        coordinator.onMetadataUpdate(delta, image);
    }

    @Override
    public void stop(ShareCoordinator coordinator) {
        coordinator.shutdown();
    }
}
