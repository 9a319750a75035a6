package io.tidemark.quorum.inspect;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Puts one entry into a sentence about the whole cluster, or about one topic: the reason, and what became of the
 * partitions.
 */
final class EventWords {
    /** Partitions described in a sentence; the others are only counted. */
    private static final int SHOWN = 3;

    private final Timeline.Step step;
    private final String topic;
    private final TopicNames names;

    /** @param topic name or id; null for all topics */
    EventWords(Timeline.Step step, String topic, TopicNames names) {
        this.step = step;
        this.topic = topic;
        this.names = names;
    }

    /** Returns the sentence, or null if the entry changed nothing of interest. */
    String sentence() {
        List<String> changes = changes();
        String what = cause();
        if (what == null || changes.isEmpty() && (what.isEmpty() || topic != null && !namesTopic())) {
            return null;
        }
        return what + (what.isEmpty() || changes.isEmpty() ? "" : "; ") + String.join("; ", changes);
    }

    /** Returns the first half of the sentence: empty if each partition has a reason of its own, null for routine. */
    String cause() {
        MetadataEntry.Cause cause = step.entry().cause();
        return switch (cause.kind()) {
            case "AllocateProducerIds", "NoOp", "SaveOffsets", "NoteBackup", "FinishRestore" -> null;
            case "CommitPointers", "ForgetErased", "ReportHeap", "TryPlan" -> null;
            case "CreateTopics" -> topics(" created by ", true);
            case "DeleteTopics" -> topics(" deleted by ", false);
            case "RestoreTopic" -> topics(" restored by ", true);
            case "BeginRestore" -> topics(" created, still hidden, for a restore by ", true);
            case "NameTopics" -> topics(" restored from a backup by ", true);
            case "PurgeTopics" -> topics(" purged by ", false);
            case "CreatePartitions" -> topics(" extended by ", true);
            case "OrderMirror" -> MirrorWords.deeds(step.entry()).isEmpty() ? null : reason();
            case "AlterPartition" -> "";
            case "ReportDisks" -> DiskEvents.isRoutine(step) ? null : reason() + moves();
            case "RegisterBroker", "UnfenceBroker" -> broker(cause.brokerId());
            default -> reason();
        };
    }

    private String reason() {
        return names.inWords(CauseWords.of(step.entry(), step.raw().index()));
    }

    /** Describes the moves between disks that begin or end; they do not change their partitions. */
    private String moves() {
        List<String> moves = DiskEvents.placed(step)
                .filter(id -> concerns(id.topicId())
                        && Objects.equals(
                                step.before().partition(id), step.after().partition(id)))
                .flatMap(id -> DiskEvents.news(step, id).stream().map(news -> names.of(id) + ": " + news))
                .toList();
        return moves.isEmpty() ? "" : "; " + some(moves, "; ");
    }

    /** Describes the start of a broker. A new one has no replica yet, and is not coming back. */
    private String broker(int id) {
        if (step.before().broker(id) == null) {
            return "broker " + id + " registers for the first time (epoch "
                    + step.raw().index() + ")";
        }
        return step.before().partitionsOf(id).isEmpty() ? reason().replace(" is back: ", " is ready: ") : reason();
    }

    private boolean concerns(TopicId id) {
        return topic == null || names.isNamed(id, topic);
    }

    /** Names the topics whose partitions were created or deleted, and who asked for it; null if there are none. */
    private String topics(String verb, boolean created) {
        ClusterImage image = created ? step.after() : step.before();
        Set<String> topics = new LinkedHashSet<>();
        for (MetadataRecord record : step.entry().records()) {
            TopicState state = null;
            if (record instanceof MetadataRecord.PartitionCreated partition) {
                state = image.anyTopic(partition.state().id().topicId());
            } else if (record instanceof MetadataRecord.TopicDeleted deleted) {
                state = image.anyTopic(deleted.topicId());
            } else if (record instanceof MetadataRecord.TopicHidden || record instanceof MetadataRecord.TopicRestored) {
                state = image.topic(EntryFilter.topicOf(record));
            }
            if (state != null && concerns(state.id())) {
                int count = state.partitions().size();
                topics.add((state.hidden() ? names.of(state.id()) : state.name()) + " (" + count
                        + (count == 1 ? " partition)" : " partitions)"));
            }
        }
        MetadataEntry.Cause cause = step.entry().cause();
        return topics.isEmpty()
                ? null
                : (topics.size() == 1 ? "topic " : "topics ")
                        + some(List.copyOf(topics), ", ")
                        + verb
                        + (cause.reason().isEmpty() ? CauseWords.client(cause) : "the controller: " + cause.reason());
    }

    /** Joins the first few texts, and counts the others. */
    static String some(List<String> all, String separator) {
        return String.join(separator, all.subList(0, Math.min(SHOWN, all.size())))
                + (all.size() > SHOWN ? separator + (all.size() - SHOWN) + " more" : "");
    }

    /** A partition that the entry changed. */
    record Changed(String name, PartitionState before, PartitionState after) {
        boolean movesLeader() {
            return before.leader() != after.leader();
        }
    }

    /** Returns the changed partitions, first those with another leader. */
    List<Changed> changed() {
        Set<PartitionId> ids = new LinkedHashSet<>();
        for (MetadataRecord record : step.entry().records()) {
            if (record instanceof MetadataRecord.PartitionChanged changed) {
                ids.add(changed.id());
            } else if (record instanceof MetadataRecord.TierAdopted adopted) {
                ids.add(adopted.id());
            } else if (record instanceof MetadataRecord.ReplicasPlaced placed && placed.renewed()) {
                ids.addAll(placed.partitions());
            }
        }
        List<Changed> all = new ArrayList<>();
        for (PartitionId id : ids) {
            PartitionState before = step.before().partition(id);
            PartitionState after = step.after().partition(id);
            if (before != null && !before.equals(after) && concerns(id.topicId())) {
                all.add(new Changed(names.of(id), before, after));
            }
        }
        all.sort(Comparator.comparing(Changed::movesLeader).reversed().thenComparing(Changed::name));
        return all;
    }

    /** Describes some of the changed partitions, and counts the others. */
    private List<String> changes() {
        List<Changed> all = changed();
        List<String> changes = new ArrayList<>();
        for (Changed changed : all.subList(0, Math.min(SHOWN, all.size()))) {
            changes.add(changed.name() + ": " + reason(changed.after().id())
                    + PartitionWords.brief(changed.before(), changed.after()));
        }
        int more = all.size() - changes.size();
        if (more > 0) {
            changes.add(more + (more == 1 ? " more partition" : " more partitions"));
        }
        return changes;
    }

    private String reason(PartitionId id) {
        boolean own = step.entry().cause().kind().equals("AlterPartition");
        return own ? CauseWords.of(step.entry(), step.raw().index(), id) + "; " : "";
    }

    /** True if the entry created, extended, deleted, configured or repaired the topic, or placed its replicas. */
    private boolean namesTopic() {
        TopicState state = step.after().topic(topic);
        return step.entry().records().stream()
                        .anyMatch(record -> record instanceof MetadataRecord.ConfigSet set
                                        && set.resource().type() == ConfigResource.Type.TOPIC
                                        && names.isNamed(set.resource().name(), topic)
                                || record instanceof MetadataRecord.PartitionCreated created
                                        && concerns(created.state().id().topicId())
                                || EntryFilter.topicOf(record) != null && concerns(EntryFilter.topicOf(record))
                                || state != null && CauseWords.repaired(record).startsWith(state.id() + "-"))
                || DiskEvents.placed(step).anyMatch(id -> concerns(id.topicId()));
    }
}
