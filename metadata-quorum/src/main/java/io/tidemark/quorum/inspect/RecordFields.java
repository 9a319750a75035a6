package io.tidemark.quorum.inspect;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.model.metadata.LossNotice;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PartitionText;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Turns a record into named fields for text and JSON; the names never change. A changed partition has only the changed
 * fields.
 */
final class RecordFields {
    private RecordFields() {}

    static String kind(MetadataRecord record) {
        return record.getClass().getSimpleName();
    }

    /** @param index of the entry; it is the epoch of a broker that registers with this entry */
    static Map<String, Object> of(MetadataRecord record, long index, TopicNames names) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (record instanceof MetadataRecord.PartitionChanged changed) {
            partition(fields, changed.id(), names);
            changed(fields, changed);
        } else if (record instanceof MetadataRecord.PartitionCreated created) {
            partition(fields, created.state().id(), names);
            state(fields, created.state());
        } else if (record instanceof MetadataRecord.TopicCreated created) {
            fields.put("topic", created.name());
            fields.put("topicId", created.topicId().toString());
        } else if (record instanceof MetadataRecord.TopicDeleted deleted) {
            fields.put("topic", names.of(deleted.topicId()));
            fields.put("topicId", deleted.topicId().toString());
        } else if (record instanceof MetadataRecord.OfUndo ofUndo) {
            undo(fields, ofUndo, names);
        } else if (record instanceof MetadataRecord.OfRestore ofRestore) {
            restore(fields, ofRestore, names);
        } else if (record instanceof MetadataRecord.OfMirror ofMirror) {
            MirrorWords.fields(fields, ofMirror, names);
        } else if (record instanceof MetadataRecord.OfTier ofTier) {
            TierFields.add(fields, ofTier, names);
        } else if (record instanceof MetadataRecord.OfLoss ofLoss) {
            loss(fields, ofLoss, names);
        } else if (record instanceof MetadataRecord.BackupNoted noted) {
            fields.putAll(backup(noted.note()));
        } else if (record instanceof MetadataRecord.OfDisks ofDisks) {
            DiskFields.add(fields, ofDisks, names);
        } else if (record instanceof MetadataRecord.BrokerRetiring retirement) {
            fields.put("broker", retirement.brokerId());
            fields.put("retiring", retirement.retiring());
        } else if (record instanceof MetadataRecord.ControllerPlaced placed) {
            fields.put("controller", placed.controllerId());
            fields.put("rack", placed.rack());
        } else if (record instanceof MetadataRecord.BrokerRegistered registered) {
            registered(fields, registered, index);
        } else if (record instanceof MetadataRecord.BrokerFenced fenced) {
            broker(fields, fenced.brokerId(), fenced.brokerEpoch());
        } else if (record instanceof MetadataRecord.BrokerUnfenced unfenced) {
            broker(fields, unfenced.brokerId(), unfenced.brokerEpoch());
        } else if (record instanceof MetadataRecord.BrokerShuttingDown down) {
            broker(fields, down.brokerId(), down.brokerEpoch());
        } else if (record instanceof MetadataRecord.BrokerUnregistered gone) {
            broker(fields, gone.brokerId(), gone.brokerEpoch());
        } else if (record instanceof MetadataRecord.ConfigSet set) {
            fields.put("type", set.resource().type().name());
            fields.put("name", set.resource().name());
            fields.put("key", set.key());
            fields.put("value", set.value());
        } else if (record instanceof MetadataRecord.ProducerIdsAllocated allocated) {
            broker(fields, allocated.brokerId(), allocated.brokerEpoch());
            fields.put("nextProducerId", allocated.nextProducerId());
        } else if (record instanceof MetadataRecord.LevelFinalized finalized) {
            fields.put("feature", finalized.feature());
            fields.put("level", finalized.level());
        } else if (record instanceof MetadataRecord.HistoryBegun begun) {
            fields.put("historyId", String.format("%016x", begun.id()));
        } else if (!AccessWords.fields(fields, record)) {
            fields.put("record", record.toString());
        }
        return fields;
    }

    private static void undo(Map<String, Object> fields, MetadataRecord.OfUndo record, TopicNames names) {
        fields.put("topic", names.of(record.topicId()));
        fields.put("topicId", record.topicId().toString());
        if (record instanceof MetadataRecord.TopicHidden hidden) {
            fields.put("untilMs", hidden.untilMs());
        } else if (record instanceof MetadataRecord.OffsetsSaved saved) {
            fields.put("offsets", saved.offsets().size());
        }
    }

    private static void restore(Map<String, Object> fields, MetadataRecord.OfRestore record, TopicNames names) {
        fields.put("topic", names.of(record.topicId()));
        fields.put("topicId", record.topicId().toString());
        if (record instanceof MetadataRecord.RestoreBegun begun) {
            fields.put("key", begun.key());
        } else if (record instanceof MetadataRecord.CopyEnded ended) {
            fields.put("retentionFromMs", ended.retentionFromMs());
        }
    }

    private static void loss(Map<String, Object> fields, MetadataRecord.OfLoss record, TopicNames names) {
        if (record instanceof MetadataRecord.LossNoted noted) {
            partition(fields, noted.id(), names);
            fields.put("firstOffset", noted.fromOffset());
            put(fields, "lastOffset", noted.endOffset() == LossNotice.NO_END ? null : noted.endOffset() - 1);
            fields.put("provisional", noted.provisional());
        } else if (record instanceof MetadataRecord.LossNarrowed narrowed) {
            partition(fields, narrowed.id(), names);
            fields.put("firstOffset", narrowed.fromOffset());
        } else if (record instanceof MetadataRecord.LossesDismissed dismissed) {
            if (!dismissed.topicId().isZero()) {
                fields.put("topic", names.of(dismissed.topicId()));
                fields.put("topicId", dismissed.topicId().toString());
            }
            put(fields, "partition", dismissed.partition() < 0 ? null : dismissed.partition());
            fields.put("upToIndex", dismissed.upToIndex());
        }
    }

    /** Returns the fields of the note; null without one. */
    static Map<String, Object> backup(LastBackup note) {
        if (note == null) {
            return null;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("timeMs", note.timeMs());
        fields.put("intervalMs", note.intervalMs());
        fields.put("complete", note.complete());
        fields.put("lastCompleteMs", note.lastCompleteMs());
        if (note.clusterTopics() > 0) {
            fields.put("topics", note.topics());
            fields.put("clusterTopics", note.clusterTopics());
        }
        return fields;
    }

    private static void partition(Map<String, Object> fields, PartitionId id, TopicNames names) {
        fields.put("topic", names.of(id.topicId()));
        fields.put("topicId", id.topicId().toString());
        fields.put("partition", id.partition());
    }

    private static void broker(Map<String, Object> fields, int id, long epoch) {
        fields.put("broker", id);
        fields.put("brokerEpoch", epoch);
    }

    private static void registered(Map<String, Object> fields, MetadataRecord.BrokerRegistered record, long index) {
        boolean anew = record.epoch() == MetadataRecord.BrokerRegistered.THIS_INDEX;
        broker(fields, record.brokerId(), anew ? index : record.epoch());
        fields.put("incarnation", record.incarnationId());
        fields.put("directories", record.directoryIds());
        fields.put(
                "endpoints",
                Endpoint.listeners(record.endpoints()).stream()
                        .map(RecordFields::of)
                        .toList());
        fields.put("rack", record.rack());
        fields.put("bootEvidence", record.bootEvidence());
        fields.put("minLevel", record.minLevel());
        fields.put("maxLevel", record.maxLevel());
        fields.put("fenced", record.fenced());
        if (!record.fileDefaults().values().isEmpty()) {
            fields.put("fileDefaults", record.fileDefaults().values());
        }
    }

    static String of(Endpoint endpoint) {
        return endpoint.listener() + "://" + endpoint.host() + ":" + endpoint.port();
    }

    private static void changed(Map<String, Object> fields, MetadataRecord.PartitionChanged change) {
        put(fields, "leader", change.leader());
        put(fields, "isr", change.isr());
        put(fields, "elr", change.elr());
        put(fields, "lastKnownElr", change.lastKnownElr());
        put(fields, "recovering", change.recovering());
        put(fields, "replicas", change.replicas());
        put(fields, "adding", change.adding());
        put(fields, "removing", change.removing());
        put(fields, "floor", change.floor() == null ? null : PartitionText.floor(change.floor()));
        put(fields, "unproven", change.unproven() == null ? null : PartitionText.reports(change.unproven()));
        if (change.placing() != null) {
            fields.put("pinned", change.placing().pinned());
            fields.put("move", change.placing().move().name());
        }
        put(fields, "longerLog", change.longerLog() ? true : null);
        put(fields, "waivedTo", change.waivedTo() > 0 ? change.waivedTo() : null);
    }

    private static void put(Map<String, Object> fields, String name, Object value) {
        if (value != null) {
            fields.put(name, value);
        }
    }

    /** Returns all fields of a partition except its name; null without a partition. */
    static Map<String, Object> of(PartitionState state) {
        if (state == null) {
            return null;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        state(fields, state);
        fields.put("minIsr", state.minIsr());
        fields.putAll(state.racks().json());
        return fields;
    }

    /** Adds the fields that a record of a new partition has, except its name. */
    private static void state(Map<String, Object> fields, PartitionState state) {
        fields.put("leader", state.leader());
        fields.put("leaderEpoch", state.leaderEpoch());
        fields.put("partitionEpoch", state.partitionEpoch());
        fields.put("replicas", state.replicas());
        fields.put("isr", state.isr());
        fields.put("elr", state.elr());
        fields.put("lastKnownElr", state.lastKnownElr());
        fields.put("recovering", state.recovering());
        fields.put("adding", state.adding());
        fields.put("removing", state.removing());
        fields.put("floor", PartitionText.floor(state.floor()));
        fields.put("unproven", PartitionText.reports(state.unproven()));
        if (!state.copy().isNone()) {
            fields.put("copied", state.copy().copied());
            fields.put("sealed", state.copy().sealed());
            fields.put("firstOwnEpoch", state.copy().firstOwnEpoch());
        }
    }
}
