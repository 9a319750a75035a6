package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.RackSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Reduces each entry to the records that one partition's story needs: its own, those of brokers, and those of its min
 * ISR.
 */
final class StoryReduction implements UnaryOperator<MetadataEntry> {
    private final String topic;
    private final int partition;

    StoryReduction(String topic, int partition) {
        this.topic = topic;
        this.partition = partition;
    }

    @Override
    public MetadataEntry apply(MetadataEntry entry) {
        List<MetadataRecord> kept = new ArrayList<>();
        for (MetadataRecord record : entry.records()) {
            if (record instanceof MetadataRecord.OfDisks) {
                DiskEvents.narrowed(record, id -> id.partition() == partition).forEach(kept::add);
            } else if (keeps(record)) {
                kept.add(record);
            }
        }
        return kept.equals(entry.records())
                ? entry
                : new MetadataEntry(entry.basedOn(), entry.timestampMs(), entry.cause(), kept, entry.reply());
    }

    private boolean keeps(MetadataRecord record) {
        if (record instanceof MetadataRecord.PartitionCreated || EntryFilter.topicOf(record) != null) {
            return true;
        } else if (EntryFilter.partitionOf(record) != null) {
            // A restore can give any topic this name.
            return EntryFilter.partitionOf(record).partition() == partition;
        } else if (record instanceof MetadataRecord.ConfigSet set) {
            return set.resource().equals(ConfigResource.topic(topic))
                    || set.key().equals(ClusterImage.MIN_ISR_KEY)
                    || set.key().equals(RackSettings.MIN)
                    || set.resource().equals(ConfigResource.CLUSTER_DEFAULT);
        }
        return EntryFilter.brokerOf(record) >= 0 && !(record instanceof MetadataRecord.ProducerIdsAllocated)
                || record instanceof MetadataRecord.LevelFinalized;
    }
}
