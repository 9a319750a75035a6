package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.MetadataRecord;
import java.util.LinkedHashMap;
import java.util.Map;

/** Turns the records about disks into named fields, as {@link RecordFields} does for the others. */
final class DiskFields {
    private DiskFields() {}

    static void add(Map<String, Object> fields, MetadataRecord.OfDisks record, TopicNames names) {
        fields.put("broker", record.brokerId());
        if (record instanceof MetadataRecord.DisksChanged changed) {
            fields.put("revision", changed.revision());
            fields.put("first", changed.first());
            fields.put("disks", changed.disks().stream().map(DiskFields::of).toList());
        } else if (record instanceof MetadataRecord.ReplicasPlaced placed) {
            fields.put("directory", placed.site().directory());
            fields.put("target", placed.site().target());
            fields.put("placedMs", placed.site().placedMs());
            fields.put("renewed", placed.renewed());
            fields.put("partitions", placed.partitions().stream().map(names::of).toList());
        }
    }

    static Map<String, Object> of(DiskState disk) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", disk.id());
        fields.put("path", disk.path());
        fields.put("state", disk.status().words());
        fields.put("cordoned", disk.cordoned());
        fields.put("diskBytes", disk.capacity());
        fields.put("diskFreeBytes", disk.free());
        fields.put("bootEvidence", disk.evidence());
        return fields;
    }
}
