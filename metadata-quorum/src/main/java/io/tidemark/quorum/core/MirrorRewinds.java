package io.tidemark.quorum.core;

import static io.tidemark.quorum.core.MirrorChange.require;

import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.CopyState.Mode;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.Mirror.Phase;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorScope;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicAcls;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides the orders by which a user takes records out of a copy, which no leader does by itself (M17): truncates
 * partitions, renames topics so that they are copied anew (M18), and drops topics. Lives for one command.
 */
final class MirrorRewinds {
    private static final String SUFFIX = MirrorScope.BEFORE_REWIND;

    private final MirrorChange change;
    private final TopicNameRules names = new TopicNameRules();

    /** The new names that this entry gives. */
    private final Set<String> given = new HashSet<>();
    /** By topic, the findings without a divergence that replace those of the partitions which this entry truncates. */
    private final Map<String, List<MirroredTopic.Finding>> mended = new TreeMap<>();

    private final Seeded aclIds;

    private final TopicAcls acls;

    MirrorRewinds(MirrorChange change) {
        this.change = change;
        // A rejoin draws the id of its mirror from the same number, and that id would mark an ACL as copied.
        this.aclIds = new Seeded(~change.context.random());
        this.acls = new TopicAcls(change.image.access().acls().values());
    }

    void rewind(MirrorOrder.Rewind order) {
        change.requirePhase(Phase.COPYING);
        Set<String> anew = new HashSet<>(order.anew());
        order.cuts().stream().filter(target -> !anew.contains(target.topic())).forEach(this::truncate);
        mended.forEach((topic, partitions) -> MirrorFollowing.note(change, topic, partitions));
        for (String name : order.anew()) {
            change.requireOnce(name);
            moveAside(change.topic(name));
        }
        Mirror mirror = change.mirror;
        change.enter(Phase.COPYING, mirror.settings().keeping(order.anew()), mirror.fence(), mirror.dropped());
    }

    private void truncate(MirrorOrder.CutBack target) {
        String partition = "partition " + target.partition() + " of " + target.topic();
        TopicState topic = change.topic(target.topic());
        PartitionState state = topic.partition(target.partition());
        change.requireOnce(partition);
        change.requireUnprotected(topic, "be rewound");
        require(state != null && target.offset() >= 0, "there is no offset %s in %s", target.offset(), partition);
        require(state.hasLeader(), "%s has no leader; bring its brokers back, and repeat the command", partition);
        require(
                target.offset() >= change.image.tier().pointer(state.id()).remoteEnd(),
                "the cold tier has the records of %s from offset %s on; repeat the command, which then copies the topic anew",
                partition,
                target.offset());
        change.records.add(new PartitionChange(state, broker -> broker == state.leader())
                .rewinding()
                .build()
                .orElseThrow());
        long pending = state.copy().cutAt();
        long offset = pending == CopyState.NO_TRUNCATION ? target.offset() : Math.min(pending, target.offset());
        change.records.add(new MetadataRecord.PartitionRewound(topic.id(), target.partition(), offset));
        mended.computeIfAbsent(target.topic(), first -> new ArrayList<>())
                .add(MirroredTopic.Finding.none(target.partition()));
    }

    /** Makes the topic an ordinary one with another name. Its groups' offsets follow it, as after a restore (R7.86). */
    void moveAside(TopicState topic) {
        change.requireUnprotected(topic, "be copied anew");
        String name = freeName(topic.name());
        keepAcls(topic.name(), name);
        WallTime now = change.context.now();
        change.set(topic, Mode.WRITABLE);
        change.records.add(Undo.hide(topic, BackupOrder.REST_MS, change.client, now));
        change.records.add(new MetadataRecord.TopicRestored(topic.id(), name, Undo.after(now, BackupOrder.REST_MS)));
    }

    /** Repeats the ACLs that the new name would escape. Else an ACL for a prefix could open the records to a denied user. */
    private void keepAcls(String before, String after) {
        acls.missingAt(after, acls.of(before))
                .forEach(acl -> change.records.add(MetadataRecord.AclCreated.of(aclIds.next(), aclIds.next(), acl)));
    }

    private String freeName(String topic) {
        for (int turn = 1; ; turn++) {
            String suffix = turn == 1 ? SUFFIX : SUFFIX + "-" + turn;
            String name =
                    topic.substring(0, Math.min(topic.length(), TopicNameRules.MAX_LENGTH - suffix.length())) + suffix;
            if (change.image.topic(name) == null && names.collision(change.image, name) == null && given.add(name)) {
                names.claim(name);
                return name;
            }
        }
    }

    void drop(List<String> topics) {
        change.requirePhase(Phase.COPYING, Phase.HALTED);
        Mirror mirror = change.mirror;
        Set<String> dropped = new TreeSet<>(mirror.dropped());
        for (String name : topics) {
            change.requireOnce(name);
            TopicState topic = change.image.topic(name);
            if (change.has(topic)) {
                change.requireUnprotected(topic, "be dropped");
                require(
                        change.context.settings().deletesTopicsIn(change.image),
                        ErrorCode.TOPIC_DELETION_DISABLED,
                        "delete.topic.enable is false, so %s stays",
                        name);
                change.set(topic, Mode.WRITABLE);
                change.records.add(Undo.delete(change.image, topic, change.client, change.context.now()));
            } else {
                require(mirror.settings().fits(name), "the mirror %s has no topic %s", mirror.name(), name);
            }
            if (mirror.settings().fits(name)) {
                dropped.add(name);
            }
        }
        require(
                dropped.toString().length() <= MirrorChange.MAX_TEXT,
                "too many dropped topics match the mirror; first start it with narrower patterns");
        change.enter(mirror.phase(), mirror.settings(), mirror.fence(), List.copyOf(dropped));
    }
}
