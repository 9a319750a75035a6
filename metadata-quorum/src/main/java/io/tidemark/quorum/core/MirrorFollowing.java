package io.tidemark.quorum.core;

import static io.tidemark.quorum.core.MirrorChange.require;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.CopyState.Mode;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.Mirror.Phase;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorOrder.SourceTopic;
import io.tidemark.model.metadata.MirrorScope;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuorumReply.Rows.Row;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Decides the orders of a mirror's driver, which keep the copies in line with the source: topics, partitions, leader epochs,
 * settings and ACLs (M5, M6, M11, M20). They leave the mirror's version as it is. Lives for one command.
 */
final class MirrorFollowing {
    private static final String TOMBSTONES_MS = "delete.retention.ms";

    private final MirrorChange change;
    private final ClusterImage image;
    private final Mirror mirror;
    private final TopicCreation creation;
    private final HeapRoom heapRoom;
    private final ReplacedCopies replaced;
    private final TopicNameRules names = new TopicNameRules();

    /** The topics that the mirror has, with those of this entry. */
    private int topics;

    /** True if the order needs a further entry. */
    private boolean unfinished;

    MirrorFollowing(MirrorChange change) {
        this.change = change;
        this.image = change.image;
        this.heapRoom = new HeapRoom(image);
        this.mirror = change.mirror;
        this.replaced = new ReplacedCopies(image, mirror);
        this.creation = new TopicCreation(image, change.context, change.records);
        this.topics = change.topics().size();
    }

    QuorumReply follow(List<SourceTopic> sources) {
        change.requirePhase(Phase.COPYING, Phase.SWITCHING);
        sources.forEach(source -> change.requireOnce(source.name()));
        List<Row> rows = new ArrayList<>();
        for (SourceTopic source : sources) {
            if (room() <= 0) {
                unfinished = true;
                break;
            }
            try {
                follow(source, image.topic(source.name()), MirrorChange.lead(source.name(), source.leaderEpoch()));
                rows.add(Row.DONE);
            } catch (MirrorChange.Refusal refusal) {
                // The earlier steps for this topic stay: a setting that is refused must not hold its records up.
                rows.add(new Row(refusal.error, refusal.getMessage()));
            }
        }
        return unfinished
                ? new QuorumReply.Refused(ErrorCode.UNFINISHED, "the topics need a further entry")
                : new QuorumReply.Rows(rows);
    }

    /** The records that this entry may still get. The limit bounds its size, and the time of one decision (R7.98). */
    private int room() {
        return EntryBound.USUAL.changes() - change.records.size();
    }

    private void follow(SourceTopic source, TopicState copy, int epoch) {
        TopicId sourceId = MirrorChange.id(source.id());
        require(
                source.partitions() > 0 && source.partitions() <= BackupOrder.MAX_PARTITIONS,
                "a copy has 1 to %s partitions",
                BackupOrder.MAX_PARTITIONS);
        if (copy == null) {
            if (mirror.copiesSettings()) {
                create(source, sourceId, epoch);
            }
            return;
        }
        require(
                change.has(copy),
                ErrorCode.TOPIC_ALREADY_EXISTS,
                "this cluster has another topic %s; delete it, or drop the name from the mirror",
                copy.name());
        require(
                change.mirrored(copy).sourceId().equals(sourceId),
                ErrorCode.INCONSISTENT_TOPIC_ID,
                "the source has created %s anew; rewind or drop its copy",
                copy.name());
        if (source.gainsOn(copy)) {
            change.records.add(new MetadataRecord.ModeSet(copy.id(), Mode.COPIED, epoch));
        }
        if (source.partitions() > copy.partitions().size()) {
            int replicas = copy.partition(0).targetReplicas();
            MirrorChange.refuse(creation.placementProblem(copy, copy.name(), replicas));
            grow(copy.id(), copy.partitions(), source.partitions(), replicas, epoch, change.records.size());
        }
        if (mirror.copiesSettings()) {
            configure(source, copy);
        }
    }

    private void create(SourceTopic source, TopicId sourceId, int epoch) {
        String name = source.name();
        require(mirror.matches(name), "the mirror %s does not copy %s", mirror.name(), name);
        require(topics < MirrorChange.MAX_TOPICS, "the mirror has %s topics; start a second one", topics);
        Mirror.Settings settings = mirror.settings();
        ReplacedCopies.Legacy legacy = replaced.legacyOf(source);
        int replicas = settings.replicasOf(
                source,
                image,
                Math.max(legacy.replicas(), change.context.settings().replicasIn(image)));
        Map<String, String> configs = settings.followed(source, image, replicas);
        configs.putAll(legacy.configs());
        MirroredTopic.Matched matched = matched(source, MirroredTopic.Matched.NONE, legacy.configs(), configs);
        configs.putAll(settings.configs());
        MirrorChange.refuse(legacy.explain(creation.problemOfCopy(
                new QuorumCommand.NewTopic(name, source.partitions(), replicas, List.of(), configs))));
        MirrorChange.refuse(Undo.nameProblem(image, names, name, false, change.context.settings()));
        TopicId id = creation.unusedId();
        int first = change.records.size();
        creation.addTopic(name, id, configs);
        change.set(new MirroredTopic(
                        id, mirror.name(), sourceId, change.context.now().ms(), List.of())
                .withMatched(matched));
        grow(id, List.of(), source.partitions(), replicas, epoch, first);
        topics++;
    }

    /** @param from the index of the first record that is dropped if the partitions do not fit into the heaps */
    private void grow(TopicId id, List<PartitionState> present, int wanted, int replicas, int epoch, int from) {
        int count = Math.min(Math.max(1, room()), wanted - present.size());
        boolean grows = present.isEmpty()
                ? mirror.settings().replicationFactor() == -1 && creation.growsFrom(replicas)
                : present.get(0).placing().grows();
        for (PartitionState placed : creation.placed(id, present, count, replicas, List.of())) {
            PartitionState first = grows ? placed.withPlacing(PlacementChoice.GROWING) : placed;
            change.records.add(new MetadataRecord.PartitionCreated(first.withCopy(CopyState.MIRRORED, epoch)));
        }
        MirrorChange.refuse(heapRoom.admit(change.records, from));
        unfinished |= present.size() + count < wanted;
    }

    private void configure(SourceTopic source, TopicState copy) {
        ConfigResource resource = ConfigResource.topic(source.name());
        Map<String, String> before = image.configs(resource);
        Map<String, String> after = mirror.settings().followed(source, image, copy);
        String wrong = TopicConfigRules.problem(after);
        require(wrong == null, ErrorCode.INVALID_CONFIG, "%s", wrong);
        after.replaceAll(TopicConfigRules::stored);
        MirrorChange.refuse(ProtectionRules.problem(image, source.name(), before, after));
        int first = change.records.size();
        ConfigChanges.differing(before, after)
                .forEach(key -> change.records.add(new MetadataRecord.ConfigSet(resource, key, after.get(key))));
        MirrorChange.refuse(heapRoom.admit(change.records, first));
        MirroredTopic present = change.mirrored(copy);
        MirroredTopic noted = keptLate(present, before.get(TOMBSTONES_MS), after.get(TOMBSTONES_MS))
                .withMatched(matched(source, present.matched(), before, after));
        if (!noted.equals(present)) {
            change.set(noted);
        }
    }

    /** Notes the source's replicas for {@link ReplicaGrowth}, and whether the min ISR among the new settings is the mirror's. */
    private MirroredTopic.Matched matched(
            SourceTopic source, MirroredTopic.Matched present, Map<String, String> before, Map<String, String> after) {
        String key = ClusterImage.MIN_ISR_KEY;
        return image.level() < MetadataLevel.SOURCE_REPLICAS
                ? present
                : new MirroredTopic.Matched(
                        source.replicas() > 0 ? source.replicas() : present.replicas(),
                        after.containsKey(key) && (present.minIsr() || !before.containsKey(key)));
    }

    /**
     * Keeps a compacted copy marked as late, that is, as one that may have missed a tombstone, when delete.retention.ms
     * grows. The longer time brings back no tombstone, so the mark stays until the copy has caught up (M20).
     */
    private MirroredTopic keptLate(MirroredTopic mirrored, String before, String after) {
        boolean late = !Objects.equals(before, after)
                && (before == null
                        || change.context.now().ms() - mirrored.caughtUpMs() > Long.parseLong(before.trim()));
        return late ? mirrored.withCaughtUp(MirroredTopic.LATE, mirrored.caughtUpEnds()) : mirrored;
    }

    static void note(MirrorChange change, MirrorOrder.CaughtUp order) {
        // A driver whose clock is ahead must not hide that a copy has been behind for too long.
        long timeMs = Math.min(order.timeMs(), change.context.now().ms());
        for (MirrorOrder.Reached reached : order.topics()) {
            change.requireOnce(reached.topic());
            MirroredTopic mirrored = change.mirrored(change.topic(reached.topic()));
            if (timeMs > mirrored.caughtUpMs()) {
                change.set(mirrored.withCaughtUp(timeMs, reached.ends()));
            }
        }
    }

    static void note(MirrorChange change, String name, List<MirroredTopic.Finding> findings) {
        change.requireOnce(name);
        TopicState topic = change.topic(name);
        findings.forEach(one ->
                require(topic.partition(one.partition()) != null, "%s has no partition %s", name, one.partition()));
        MirroredTopic noted = change.mirrored(topic).withFindings(findings);
        if (!noted.equals(change.mirrored(topic))) {
            change.set(noted);
        }
    }

    static void copy(MirrorChange change, MirrorOrder.Acls order) {
        Mirror mirror = change.mirror;
        AccessState access = change.image.access();
        require(mirror.copiesSettings() && mirror.settings().acls(), "the mirror %s copies no ACLs now", mirror.name());
        require(
                order.create().stream().noneMatch(acl -> acl.resourceType() == Acl.CLUSTER),
                "a mirror copies no ACL of the cluster resource");
        Seeded ids = new Seeded(change.context.random());
        // The cluster may have got a topic of its own since the driver has looked.
        MirrorScope scope = new MirrorScope(change.image, mirror, List.of());
        List<MetadataRecord.AclCreated> wanted = order.create().stream()
                .filter(acl -> !scope.opensOwnTopic(acl))
                .map(acl -> mirror.creationOf(acl, ids.next()))
                .toList();
        Decision created = AclChanges.create(access, new QuorumCommand.CreateAcls(wanted, change.client));
        if (created.reply() instanceof QuorumReply.Refused refused) {
            throw new MirrorChange.Refusal(refused.error(), refused.message());
        }
        List<Row> rows = ((QuorumReply.Rows) created.reply()).rows();
        for (int i = 0; i < rows.size(); i++) {
            require(
                    rows.get(i).error() == ErrorCode.NONE,
                    "%s: %s",
                    wanted.get(i).acl(),
                    rows.get(i).message());
        }
        change.records.addAll(created.records());
        mirror.aclsIn(access).stream()
                .filter(new HashSet<>(order.delete())::contains)
                .forEach(acl -> change.records.add(access.removalOf(acl)));
        MirrorChange.refuse(new HeapRoom(change.image).admit(change.records, 0));
    }
}
