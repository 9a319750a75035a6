package io.tidemark.quorum.core;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.HeapLimit;
import io.tidemark.model.metadata.HeapUse;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.NodeHeap;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Refuses the records that would take a cluster past a {@link HeapLimit}, or a {@link NodeHeap} past its budget (R7.140,
 * R7.141). Records that add nothing always pass, so a cluster that is past a limit can still change and delete. Lives for
 * one command.
 */
final class HeapRoom {
    private final ClusterImage image;
    private final List<NodeHeap> heaps;

    /** The names of the topics that the command creates. */
    private final Map<TopicId, String> created = new HashMap<>();

    /** What the records that have passed add to the image. */
    private HeapUse admitted = HeapUse.EMPTY;

    HeapRoom(ClusterImage image) {
        this.image = image;
        this.heaps = NodeHeap.all(image);
    }

    /** Notes what the clients of a broker take of its heap, and forgets that of unregistered brokers. */
    static Decision decide(ClusterImage image, QuorumCommand.ReportHeap report) {
        QuorumCommand.BrokerRef sender = new QuorumCommand.BrokerRef(report.brokerId(), report.brokerEpoch());
        MetadataEntry.Cause cause =
                Causes.broker("ReportHeap", sender, "groups and producers take " + (report.bytes() >> 20) + " MB");
        BrokerState registered = image.broker(report.brokerId());
        if (registered == null || registered.epoch() != report.brokerEpoch()) {
            return Decision.refused(ErrorCode.STALE_BROKER_EPOCH, Causes.stale(sender, registered), cause);
        } else if (image.level() < MetadataLevel.NODE_FILES || report.bytes() < 0) {
            return Decision.refused(ErrorCode.INVALID_REQUEST, "brokers report a size, from level 7 on", cause);
        }
        Map<String, String> reports = new HashMap<>(image.configs(ConfigResource.HEAPS));
        reports.keySet().removeIf(id -> image.broker(Integer.parseInt(id)) == null);
        reports.put(Integer.toString(report.brokerId()), Long.toString(report.bytes()));
        return Decision.of(FileSettings.changes(image, ConfigResource.HEAPS, reports), new QuorumReply.Done(), cause);
    }

    /** Refuses a decision as a whole unless its records fit. */
    static Decision checked(ClusterImage image, Decision decision) {
        Problem problem = new HeapRoom(image).admit(decision.records());
        return problem == null ? decision : Decision.refused(problem.error(), problem.message(), decision.cause());
    }

    /** Counts the records from that index on, and returns null. If they do not fit, removes them, and returns why. */
    Problem admit(List<MetadataRecord> records, int from) {
        List<MetadataRecord> added = records.subList(from, records.size());
        Problem problem = admit(added);
        if (problem != null) {
            added.clear();
        }
        return problem;
    }

    private Problem admit(List<MetadataRecord> records) {
        HeapUse after = admitted;
        for (MetadataRecord record : records) {
            after = count(record, after);
        }
        String refusal = pastLimit(after);
        refusal = refusal == null ? pastBudget(after) : refusal;
        if (refusal != null) {
            return new Problem(ErrorCode.POLICY_VIOLATION, refusal);
        }
        admitted = after;
        return null;
    }

    private String pastLimit(HeapUse after) {
        for (HeapLimit limit : HeapLimit.values()) {
            for (NodeHeap heap : limit.judges(heaps)) {
                long count = image.heapUse().of(limit, heap.id()) + after.of(limit, heap.id());
                if (grows(after, limit, heap) && count > limit.most(heap)) {
                    return limit.describe(heap, "would have", count);
                }
            }
        }
        return null;
    }

    private String pastBudget(HeapUse after) {
        for (NodeHeap heap : heaps) {
            NodeHeap filled = heap.plus(after);
            boolean ofTopics = grows(after, HeapLimit.PARTITIONS, heap) || grows(after, HeapLimit.REPLICAS, heap);
            if (filled.metadata() > heap.plus(admitted).metadata()
                    && (ofTopics ? filled.roomForTopics() : filled.roomForSettings()) < 0) {
                return filled.describe();
            }
        }
        return null;
    }

    private boolean grows(HeapUse after, HeapLimit limit, NodeHeap heap) {
        return after.of(limit, heap.id()) > admitted.of(limit, heap.id());
    }

    private HeapUse count(MetadataRecord record, HeapUse use) {
        if (record instanceof MetadataRecord.TopicCreated topic) {
            created.put(topic.topicId(), topic.name());
            return use.plus(HeapLimit.TOPICS, 1);
        } else if (record instanceof MetadataRecord.PartitionCreated partition) {
            return use.plus(HeapLimit.PARTITIONS, 1)
                    .plusReplicas(
                            nameOf(partition.state().id().topicId()),
                            partition.state().replicas(),
                            1);
        } else if (record instanceof MetadataRecord.PartitionChanged change && change.replicas() != null) {
            List<Integer> present = image.partition(change.id()).replicas();
            return use.plusReplicas(
                    nameOf(change.id().topicId()), PartitionChange.without(change.replicas(), present), 1);
        } else if (record instanceof MetadataRecord.ConfigSet set) {
            return use.plusSetting(
                    set.resource(), set.key(), image.configs(set.resource()).get(set.key()), set.value());
        }
        return use.plusAccess(image.access(), record);
    }

    private String nameOf(TopicId id) {
        TopicState topic = image.anyTopic(id);
        return topic == null ? created.get(id) : topic.name();
    }
}
