package io.tidemark.broker.coordinator.state;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metadata.UnregisterBrokerRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;

/**
 * Translates the cluster image into Kafka's, for the coordinator: topics, partitions, and the racks of the
 * replicas. It leaves out leaders, ISRs and everything else that changes often, because every change makes groups check
 * their subscriptions again. Not thread-safe.
 */
final class KafkaImage {
    private ClusterImage reflected = ClusterImage.EMPTY;
    private MetadataImage image = MetadataImage.EMPTY;

    private final boolean byId;

    /** @param byId see {@link CoordinatorKind#keepsHiddenTopics} */
    KafkaImage(boolean byId) {
        this.byId = byId;
    }

    /** Returns the topic as the coordinator knows it in that image, or null. Under another name it is another topic. */
    private TopicState same(ClusterImage other, TopicState topic) {
        TopicState found = other.anyTopic(topic.id());
        return found != null && (byId || found.name().equals(topic.name())) ? found : null;
    }

    private Iterable<TopicState> shown(ClusterImage state) {
        return byId ? state.allTopics() : state.topics().values();
    }

    MetadataImage image() {
        return image;
    }

    /** Forgets all images, so that the next changes are those for a new coordinator. */
    void reset() {
        reflected = ClusterImage.EMPTY;
        image = MetadataImage.EMPTY;
    }

    /**
     * Updates {@link #image} to {@code newer}. Returns the changes, or null if nothing changed that matters to groups.
     */
    MetadataDelta advance(ClusterImage newer) {
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        boolean changed = brokers(newer, delta) | (!newer.hasTopicsOf(reflected) && topics(newer, delta));
        if (image == MetadataImage.EMPTY) {
            // Q3.2: the share coordinator trims its log only if the image has this feature.
            delta.replay(new FeatureLevelRecord().setName("share.version").setFeatureLevel((short) 1));
        }
        reflected = newer;
        if (!changed) {
            return null;
        }
        image = delta.apply(new MetadataProvenance(newer.index(), 0, newer.timestampMs(), true));
        return delta;
    }

    private boolean brokers(ClusterImage newer, MetadataDelta delta) {
        boolean changed = false;
        for (BrokerState broker : newer.brokers().values()) {
            BrokerState before = reflected.broker(broker.id());
            if (before == null || !before.rack().equals(broker.rack())) {
                delta.replay(new RegisterBrokerRecord()
                        .setBrokerId(broker.id())
                        .setBrokerEpoch(broker.epoch())
                        .setRack(broker.rack().isEmpty() ? null : broker.rack())
                        .setFenced(false));
                changed = true;
            }
        }
        for (BrokerState broker : reflected.brokers().values()) {
            if (newer.broker(broker.id()) == null) {
                delta.replay(new UnregisterBrokerRecord()
                        .setBrokerId(broker.id())
                        .setBrokerEpoch(image.cluster().broker(broker.id()).epoch()));
                changed = true;
            }
        }
        return changed;
    }

    private boolean topics(ClusterImage newer, MetadataDelta delta) {
        boolean changed = false;
        for (TopicState topic : shown(reflected)) {
            if (same(newer, topic) == null) {
                delta.replay(new RemoveTopicRecord().setTopicId(KafkaIds.uuid(topic.id())));
                changed = true;
            }
        }
        for (TopicState topic : shown(newer)) {
            TopicState before = same(reflected, topic);
            if (before != topic) {
                if (before == null) {
                    delta.replay(new TopicRecord()
                            .setName(byId ? HiddenName.of(topic.id()) : topic.name())
                            .setTopicId(KafkaIds.uuid(topic.id())));
                    changed = true;
                }
                changed |= partitions(before, topic, delta);
            }
        }
        return changed;
    }

    private static boolean partitions(TopicState before, TopicState topic, MetadataDelta delta) {
        boolean changed = false;
        for (PartitionState partition : topic.partitions()) {
            PartitionState old =
                    before == null ? null : before.partition(partition.id().partition());
            if (old == null || !old.replicas().equals(partition.replicas())) {
                delta.replay(record(partition));
                changed = true;
            }
        }
        return changed;
    }

    private static PartitionRecord record(PartitionState partition) {
        PartitionId id = partition.id();
        return new PartitionRecord()
                .setTopicId(KafkaIds.uuid(id.topicId()))
                .setPartitionId(id.partition())
                .setReplicas(partition.replicas())
                .setIsr(partition.replicas())
                .setLeader(partition.replicas().get(0));
    }
}
