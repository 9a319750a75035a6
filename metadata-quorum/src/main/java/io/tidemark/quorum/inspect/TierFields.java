package io.tidemark.quorum.inspect;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.TierPointer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** Shows the records and the state of the cold tier as fields. */
final class TierFields {
    private TierFields() {}

    static void add(Map<String, Object> fields, MetadataRecord.OfTier record, TopicNames names) {
        PartitionId partition = EntryFilter.partitionOf(record);
        TopicId topic = partition != null ? partition.topicId() : EntryFilter.topicOf(record);
        if (topic != null) {
            fields.put("topic", names.of(topic));
            fields.put("topicId", topic.toString());
        }
        if (partition != null) {
            fields.put("partition", partition.partition());
        }
        if (record instanceof MetadataRecord.PointerCommitted commit) {
            fields.putAll(of(commit.pointer()));
        } else if (record instanceof MetadataRecord.StoreIdSet set) {
            fields.put("storeId", set.storeId());
        }
    }

    /** Returns no field before the first commit. */
    static Map<String, Object> of(TierPointer pointer) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (pointer.number() > 0) {
            fields.put("commit", pointer.number());
            fields.put("manifest", pointer.manifest());
            fields.put("remoteStart", pointer.remoteStart());
            fields.put("remoteEnd", pointer.remoteEnd());
            fields.put("localStart", pointer.localStart());
            fields.put("lastEpoch", pointer.lastEpoch());
            fields.put("sizeBytes", pointer.sizeBytes());
            fields.put("oldestMs", pointer.oldestMs());
            fields.put("newestMs", pointer.newestMs());
            fields.put("settledTo", pointer.settlement().settledTo());
            fields.put("purgedTo", pointer.settlement().purgedTo());
            fields.put("compactedTo", pointer.compactedTo());
            fields.put("droppedTo", pointer.droppedTo());
        }
        return fields;
    }

    static Map<String, Object> ofCluster(ClusterImage image) {
        Map<String, Long> erased = new TreeMap<>();
        image.tier().erased().forEach((topic, timeMs) -> erased.put(topic.toString(), timeMs));
        return new TreeMap<>(Map.of("storeId", image.tier().storeId(), "erasedTopics", erased));
    }
}
