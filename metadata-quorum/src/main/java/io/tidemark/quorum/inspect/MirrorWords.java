package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Shows the records of mirrors as fields, and their entries as sentences. A sentence names no topic, so any reader may see it. */
final class MirrorWords {
    private MirrorWords() {}

    static void fields(Map<String, Object> fields, MetadataRecord.OfMirror record, TopicNames names) {
        if (record instanceof MetadataRecord.OfMirrorTopic ofTopic) {
            fields.put("topic", names.of(ofTopic.topicId()));
            fields.put("topicId", ofTopic.topicId().toString());
        }
        if (record instanceof MetadataRecord.MirrorSet set) {
            fields.putAll(fields(set.mirror()));
        } else if (record instanceof MetadataRecord.MirrorRemoved removed) {
            fields.put("mirror", removed.name());
        } else if (record instanceof MetadataRecord.TopicMirrored mirrored) {
            fields.put("mirror", mirrored.topic().mirror());
            fields.put("sourceId", mirrored.topic().sourceId().toString());
            fields.put("caughtUpMs", mirrored.topic().caughtUpMs());
            fields.put("caughtUpEnds", mirrored.topic().caughtUpEnds());
            fields.put("forks", mirrored.topic().forks());
            fields.put(
                    "findings",
                    mirrored.topic().findings().stream().map(Object::toString).toList());
            fields.put("takeoverEpochs", mirrored.topic().takeoverEpochs());
            fields.put("sourceReplicas", mirrored.topic().matched().replicas());
            fields.put("minIsrOfMirror", mirrored.topic().matched().minIsr());
        } else if (record instanceof MetadataRecord.ModeSet set) {
            fields.put("mode", word(set.mode()));
            fields.put("leastEpoch", set.leastEpoch());
        } else if (record instanceof MetadataRecord.PartitionRewound rewound) {
            fields.put("partition", rewound.partition());
            fields.put("offset", rewound.offset());
        } else if (record instanceof MetadataRecord.SealOrdered seal) {
            fields.put("by", seal.by());
            fields.put("version", seal.version());
        }
    }

    static List<Map<String, Object>> all(ClusterImage image) {
        return image.mirrors().all().stream().map(MirrorWords::fields).toList();
    }

    private static Map<String, Object> fields(Mirror mirror) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("mirror", mirror.name());
        fields.put("version", mirror.version());
        fields.put("phase", word(mirror.phase()));
        fields.put("source", mirror.settings().sourceClusterId());
        fields.put("patterns", mirror.settings().patterns());
        fields.put("dropped", mirror.dropped());
        fields.put("rate", mirror.settings().rate());
        fields.put("fence", mirror.fence());
        return fields;
    }

    /** Says what the sender of an order has done; empty if that was only a note of progress. */
    static String deeds(MetadataEntry entry) {
        return entry.records().stream()
                .map(MirrorWords::deed)
                .filter(Objects::nonNull)
                .distinct()
                .collect(Collectors.joining(" and "));
    }

    private static String deed(MetadataRecord record) {
        if (record instanceof MetadataRecord.MirrorSet set) {
            return "set the mirror " + set.mirror().name() + " to "
                    + word(set.mirror().phase());
        } else if (record instanceof MetadataRecord.MirrorRemoved removed) {
            return "finished the mirror " + removed.name();
        } else if (record instanceof MetadataRecord.ModeSet set) {
            return set.leastEpoch() > 0 ? "raised leader epochs above the source's" : "made topics " + word(set.mode());
        } else if (record instanceof MetadataRecord.PartitionRewound) {
            return "rewound partitions";
        } else if (record instanceof MetadataRecord.TopicHidden || record instanceof MetadataRecord.TopicDeleted) {
            return "took them out of the mirror";
        } else if (record instanceof MetadataRecord.PartitionCreated) {
            return "created copies of partitions";
        } else if (record instanceof MetadataRecord.ConfigSet) {
            return "copied settings";
        }
        return record instanceof MetadataRecord.AclCreated || record instanceof MetadataRecord.AclRemoved
                ? "copied ACLs"
                : null;
    }

    static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
