package io.tidemark.model.metadata;

import com.google.common.collect.Iterables;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The differences between two images that matter to one broker's partitions. States are compared by identity, so all of
 * them count as changed if one image was read from a snapshot.
 *
 * @param changed partitions with a replica on this broker whose state is new or different
 * @param removed partitions that no longer have a replica on this broker: deleted, or moved away
 * @param eligibility partitions that this broker leads and whose own state is unchanged, but one of whose replicas was
 *     registered, fenced, unfenced or began to shut down (B14), or went offline with its disk (D5)
 * @param reconfigured partitions with a replica on this broker whose own state is unchanged, but not the configuration
 *     of their topic, of this broker or of the cluster, or the {@link BrokerFiles}
 * @param repointed partitions with a replica on this broker whose pointer into the cold tier is new or different
 */
public record LocalChanges(
        List<PartitionState> changed,
        List<PartitionId> removed,
        List<PartitionState> eligibility,
        List<PartitionState> reconfigured,
        List<PartitionId> repointed) {

    /** Takes time in proportion to the number of topics, and to the partitions of the topics that differ. */
    public static LocalChanges between(ClusterImage before, ClusterImage after, int brokerId) {
        List<PartitionState> changed = new ArrayList<>();
        List<PartitionId> removed = new ArrayList<>();
        if (!after.hasTopicsOf(before)) {
            compareTopics(before, after, brokerId, changed, removed);
        }
        Set<PartitionId> touched = new HashSet<>();
        changed.forEach(state -> touched.add(state.id()));
        List<PartitionState> reconfigured = configChanges(before, after, brokerId, touched);
        List<PartitionId> repointed = after.tier().changedSince(before.tier()).stream()
                .filter(after.partitionsOf(brokerId)::contains)
                .toList();
        return new LocalChanges(
                changed, removed, eligibilityChanges(before, after, brokerId, touched), reconfigured, repointed);
    }

    private static void compareTopics(
            ClusterImage before,
            ClusterImage after,
            int brokerId,
            List<PartitionState> changed,
            List<PartitionId> removed) {
        for (TopicState now : after.allTopics()) {
            TopicState old = before.anyTopic(now.id());
            if (old == now) {
                continue;
            }
            for (PartitionState state : now.partitions()) {
                PartitionState previous =
                        old == null ? null : old.partition(state.id().partition());
                if (previous == state) {
                    continue;
                }
                if (state.replicas().contains(brokerId)) {
                    changed.add(state);
                } else if (previous != null && previous.replicas().contains(brokerId)) {
                    removed.add(state.id());
                }
            }
        }
        for (TopicState old : before.allTopics()) {
            if (after.anyTopic(old.id()) == null) {
                for (PartitionState state : old.partitions()) {
                    if (state.replicas().contains(brokerId)) {
                        removed.add(state.id());
                    }
                }
            }
        }
    }

    private static List<PartitionState> configChanges(
            ClusterImage before, ClusterImage after, int brokerId, Set<PartitionId> touched) {
        boolean all = !after.hasBrokerFilesOf(before);
        if (before.configMap() == after.configMap() && !all) {
            return List.of();
        }
        ConfigResource own = ConfigResource.broker(brokerId);
        Set<TopicId> topics = new HashSet<>();
        // Only the older image has a resource that has lost its last value.
        for (ConfigResource resource : Iterables.concat(differing(after, before), differing(before, after))) {
            TopicState topic = resource.type() == ConfigResource.Type.TOPIC ? after.topic(resource.name()) : null;
            if (topic != null) {
                topics.add(topic.id());
            }
            all |= resource.equals(ConfigResource.CLUSTER_DEFAULT) || resource.equals(own);
        }
        List<PartitionState> result = new ArrayList<>();
        for (PartitionId id : after.partitionsOf(brokerId)) {
            if ((all || topics.contains(id.topicId())) && !touched.contains(id)) {
                result.add(after.partition(id));
            }
        }
        return result;
    }

    /** Returns the resources of an image that have other values in the other one, or none. */
    private static List<ConfigResource> differing(ClusterImage image, ClusterImage other) {
        List<ConfigResource> resources = new ArrayList<>();
        for (Map.Entry<ConfigResource, ? extends Map<String, String>> config : image.configMap()) {
            if (other.configMap().get(config.getKey()) != config.getValue()) {
                resources.add(config.getKey());
            }
        }
        return resources;
    }

    private static List<PartitionState> eligibilityChanges(
            ClusterImage before, ClusterImage after, int brokerId, Set<PartitionId> touched) {
        List<PartitionState> result = new ArrayList<>();
        if (before.brokerMap() == after.brokerMap() && before.disks() == after.disks()) {
            return result;
        }
        for (BrokerState broker : after.brokers().values()) {
            boolean same = before.broker(broker.id()) == broker;
            if (same && !(hasOfflineDisk(before, broker) || hasOfflineDisk(after, broker))) {
                continue;
            }
            for (PartitionId id : after.partitionsOf(broker.id())) {
                PartitionState state = after.partition(id);
                boolean differs = !same
                        || before.disks().isOffline(broker.id(), id)
                                != after.disks().isOffline(broker.id(), id);
                if (differs && state.leader() == brokerId && touched.add(id)) {
                    result.add(state);
                }
            }
        }
        return result;
    }

    private static boolean hasOfflineDisk(ClusterImage image, BrokerState broker) {
        BrokerDisks disks = image.disks().of(broker.id());
        return disks != null && !disks.disks().stream().allMatch(DiskState::online);
    }
}
