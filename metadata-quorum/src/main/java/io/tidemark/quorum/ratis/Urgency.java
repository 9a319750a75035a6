package io.tidemark.quorum.ratis;

import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;

/** Tells which entries readers must receive at once: new topics, and changes of leadership, ISR and fencing, since clients wait for them. */
final class Urgency {
    private Urgency() {}

    static boolean isUrgent(MetadataEntry entry) {
        return entry.records().stream().anyMatch(Urgency::isUrgent);
    }

    private static boolean isUrgent(MetadataRecord record) {
        return record instanceof MetadataRecord.TopicCreated
                || record instanceof MetadataRecord.BrokerFenced
                || record instanceof MetadataRecord.BrokerUnfenced
                || record instanceof MetadataRecord.TopicHidden
                || record instanceof MetadataRecord.TopicRestored
                || record instanceof MetadataRecord.ModeSet
                || record instanceof MetadataRecord.MirrorSet
                || record instanceof MetadataRecord.BrokerShuttingDown
                || record instanceof MetadataRecord.PartitionChanged change
                        && (change.leader() != null || change.isr() != null);
    }
}
