package io.tidemark.quorum.core;

import io.tidemark.model.TopicId;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.SavedOffset;
import io.tidemark.model.metadata.TopicAcls;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Makes the active controller's decisions that let the deletion of a topic be undone (R7.84-R7.87). A deleted topic is
 * first only hidden from clients, and its groups' offsets are saved. It is then restored, or purged for good.
 */
final class Undo {
    static final int MOST_OFFSETS = 20_000;
    /** Characters of group ids and commit metadata for one topic; every node holds them in memory. */
    static final int MOST_TEXT = 8 << 20;

    private Undo() {}

    /** Coordinators find their topics by name, so those are erased at once. */
    static long retentionMs(ClusterImage image, String topic) {
        String set = image.topicConfig(topic, Deletion.RETENTION);
        return set == null || PartitionGrowth.INTERNAL.contains(topic)
                ? 0
                : Long.parseLong(Objects.requireNonNullElse(TopicConfigRules.stored(Deletion.RETENTION, set), "0"));
    }

    /** Hides the topic, or erases it if it has no undo retention. */
    static MetadataRecord delete(ClusterImage image, TopicState topic, String client, WallTime now) {
        long keptMs = retentionMs(image, topic.name());
        return keptMs > 0 ? hide(topic, keptMs, client, now) : new MetadataRecord.TopicDeleted(topic.id());
    }

    static MetadataRecord hide(TopicState topic, long keptMs, String client, WallTime now) {
        return new MetadataRecord.TopicHidden(topic.id(), now.ms(), client, after(now, keptMs));
    }

    /** Hides a topic whose name a restored one takes. A restore erases nothing, so {@code otherwiseMs} replaces an undo retention of 0. */
    static MetadataRecord replace(ClusterImage image, TopicState topic, long otherwiseMs, String client, WallTime now) {
        long own = retentionMs(image, topic.name());
        return hide(topic, own > 0 ? own : otherwiseMs, client, now);
    }

    static long after(WallTime now, long ms) {
        return now.ms() + Math.min(ms, Long.MAX_VALUE - now.ms());
    }

    static Decision restore(ClusterImage image, QuorumCommand.RestoreTopic command, DecideContext context) {
        Cause cause = Causes.client("RestoreTopic", command.client());
        Problem problem = problem(image, command, context.settings());
        if (problem != null) {
            return Decision.refused(problem.error(), problem.message(), cause);
        }
        Deletion deletion = image.undo().deletion(command.deletion().topicId());
        List<MetadataRecord> records = new ArrayList<>();
        TopicState newcomer = image.topic(command.name());
        if (newcomer != null) {
            records.add(
                    replace(image, newcomer, deletion.untilMs() - deletion.timeMs(), command.client(), context.now()));
        }
        TopicAcls acls = new TopicAcls(image.access().acls().values());
        Seeded ids = new Seeded(context.random());
        // The controllers cannot know allow.everyone.if.no.acl.found of the brokers.
        acls.keptBy(command.name(), acls.of(deletion.name()), true)
                .forEach(acl -> records.add(MetadataRecord.AclCreated.of(ids.next(), ids.next(), acl)));
        records.add(new MetadataRecord.TopicRestored(
                deletion.topicId(), command.name(), after(context.now(), command.offsetsMs())));
        return Decision.of(records, new QuorumReply.Done(), cause);
    }

    private static Problem problem(
            ClusterImage image, QuorumCommand.RestoreTopic command, ControllerSettings settings) {
        TopicId id = command.deletion().topicId();
        if (!isCurrent(image, command.deletion()) || image.topic(id) != null) {
            return new Problem(ErrorCode.INVALID_REQUEST, "the topic was restored or purged meanwhile");
        } else if (image.anyTopic(id).copied()) {
            return new Problem(
                    ErrorCode.INVALID_REQUEST,
                    "the restore of " + image.undo().deletion(id).name()
                            + " from a backup has not finished; repeat 'tidemark backup restore'");
        }
        return nameProblem(image, new TopicNameRules(), command.name(), command.replace(), settings);
    }

    /** Returns why a hidden topic cannot get this name, or null. Claims the name against the command's other topics. */
    static Problem nameProblem(
            ClusterImage image, TopicNameRules names, String name, boolean replace, ControllerSettings settings) {
        String illegal = PartitionGrowth.INTERNAL.contains(name)
                ? name + " is the name of an internal topic"
                : TopicNameRules.problem(name);
        String other = names.collision(image, name);
        names.claim(name);
        if (illegal != null || other != null) {
            return new Problem(
                    ErrorCode.INVALID_TOPIC_EXCEPTION,
                    (illegal != null ? illegal : name + " collides with the topic " + other) + "; choose another name");
        } else if (image.topic(name) == null) {
            return null;
        } else if (!replace) {
            return new Problem(
                    ErrorCode.TOPIC_ALREADY_EXISTS,
                    "another topic has the name " + name + " now; choose another name, or replace that topic");
        } else if (!settings.deletesTopicsIn(image)) {
            return new Problem(
                    ErrorCode.TOPIC_DELETION_DISABLED,
                    "delete.topic.enable is false, so " + name + " stays; choose another name");
        }
        return Protection.covers(image, name)
                ? new Problem(ErrorCode.POLICY_VIOLATION, Protection.refusal(name, "be replaced"))
                : MirroredTopicRules.unlessWritable(image, image.topic(name), "be replaced");
    }

    private static boolean isCurrent(ClusterImage image, Deletion.Ref ref) {
        Deletion deletion = image.undo().deletion(ref.topicId());
        return deletion != null && deletion.turn() == ref.turn();
    }

    static Decision purge(ClusterImage image, QuorumCommand.PurgeTopics command) {
        Cause cause = new Cause("PurgeTopics", -1, -1, command.client(), command.reason());
        List<MetadataRecord> records = command.deletions().stream()
                .distinct()
                .filter(ref -> isCurrent(image, ref))
                .map(Deletion.Ref::topicId)
                .<MetadataRecord>map(id -> image.topic(id) == null
                        ? new MetadataRecord.TopicDeleted(id)
                        : new MetadataRecord.OffsetsDropped(id))
                .toList();
        return records.isEmpty()
                ? Decision.refused(ErrorCode.INVALID_REQUEST, "the topic was restored or purged meanwhile", cause)
                : Decision.of(records, new QuorumReply.Done(), cause);
    }

    /** A restore can overtake the offsets, so a restored topic accepts them too. */
    static Decision save(ClusterImage image, QuorumCommand.SaveOffsets command) {
        TopicId topic = command.topicId();
        List<SavedOffset> present = image.undo().offsets(topic);
        int count = present.size();
        long text = present.stream().mapToLong(SavedOffset::textLength).sum();
        List<SavedOffset> taken = new ArrayList<>();
        int beyond = 0;
        for (SavedOffset offset : image.undo().deletion(topic) == null ? List.<SavedOffset>of() : command.offsets()) {
            SavedOffset saved = image.undo().offsets(topic, offset.group()).get(offset.partition());
            if (!offset.changes(saved)) {
                continue;
            }
            if (saved != null) {
                // The saved offset must not stay: after a rewind, its group would skip records.
                int longer = Math.max(0, offset.textLength() - saved.textLength());
                boolean fits = text + longer <= MOST_TEXT;
                taken.add(fits ? offset : offset.withoutMetadata());
                text += fits ? longer : 0;
            } else if (count < MOST_OFFSETS && text + offset.textLength() <= MOST_TEXT) {
                taken.add(offset);
                count++;
                text += offset.textLength();
            } else {
                beyond++;
            }
        }
        String lost = beyond == 0
                ? ""
                : beyond + " offsets exceed what a deleted topic keeps; after a restore, reset them by hand";
        return Decision.of(
                taken.isEmpty() ? List.of() : List.of(new MetadataRecord.OffsetsSaved(topic, taken)),
                new QuorumReply.Rows(List.of(
                        new QuorumReply.Rows.Row(beyond == 0 ? ErrorCode.NONE : ErrorCode.POLICY_VIOLATION, lost))),
                Causes.controller("SaveOffsets", lost));
    }
}
