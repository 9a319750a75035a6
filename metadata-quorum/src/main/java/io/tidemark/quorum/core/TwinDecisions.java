package io.tidemark.quorum.core;

import static io.tidemark.quorum.core.MirrorChange.require;

import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.CopyState.Mode;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.SealOrdered;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.Mirror.Phase;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorScope;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TopicState;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides the orders that a cluster gets as the source of another Tidemark: seals its topics for a switch (M27), and afterwards
 * makes them copies of the topics that have taken over (M31).
 */
final class TwinDecisions {
    private static final int MAX_NAME_LENGTH = 200;

    /** Bounds one entry of {@link #adoptAcls}. */
    private static final int ADOPTION_RECORDS = 2_000;

    private TwinDecisions() {}

    static void seal(MirrorChange change, MirrorOrder.Seal order) {
        require(!order.name().isEmpty() && order.name().length() <= MAX_NAME_LENGTH, "a seal needs a cluster id");
        for (String id : order.topicIds()) {
            TopicState topic = change.image.topic(MirrorChange.id(id));
            require(
                    topic != null || !order.sealed(),
                    "the source has no topic with the id %s; rewind or drop its copy",
                    id);
            if (topic != null) {
                change.requireOnce(topic.name());
                require(!PartitionGrowth.INTERNAL.contains(topic.name()), "%s is an internal topic", topic.name());
                seal(change, order, topic);
            }
        }
    }

    private static void seal(MirrorChange change, MirrorOrder.Seal order, TopicState topic) {
        if (topic.mode() != Mode.WRITABLE && !isSealedBy(change.image, topic, order.name())) {
            // The sender has no seal here that it could lift.
            if (order.sealed()) {
                MirrorChange.refuse(MirroredTopicRules.unlessWritable(change.image, topic, "be sealed"));
            }
            return;
        }
        Mode mode = order.sealed() ? Mode.SEALED : Mode.WRITABLE;
        SealOrdered last = change.image.mirrors().seal(topic.id());
        boolean newer = last == null || !last.by().equals(order.name()) || order.version() > last.version();
        require(
                newer || (order.version() == last.version() && topic.mode() == mode),
                ErrorCode.INVALID_UPDATE_VERSION,
                "a later command has sealed or unsealed %s meanwhile",
                topic.name());
        if (newer) {
            change.records.add(new SealOrdered(topic.id(), order.name(), order.version()));
        }
        if (topic.mode() != mode) {
            change.set(topic, mode);
        }
    }

    /** A topic that an undo has sealed may still have the note of an earlier seal. */
    private static boolean isSealedBy(ClusterImage image, TopicState topic, String cluster) {
        Mirror own = image.mirrors().of(topic.id());
        return topic.mode() == Mode.SEALED
                && (own == null || own.phase() != Phase.UNDOING)
                && image.mirrors().seal(topic.id()).by().equals(cluster);
    }

    static void rejoin(MirrorChange change, MirrorOrder.Rejoin order) {
        change.check(order.settings());
        if (change.mirror != null) {
            change.requirePhase(Phase.SWITCHED, Phase.FORCED);
            change.records.add(new MetadataRecord.MirrorRemoved(order.name()));
        }
        List<String> copies = order.topics().stream()
                .map(successor -> change.image.topic(MirrorChange.id(successor.localId())))
                .filter(Objects::nonNull)
                .map(TopicState::name)
                .toList();
        change.enter(Phase.COPYING, order.settings().keeping(copies), "", List.of());
        MirrorRewinds rewinds = new MirrorRewinds(change);
        long caughtUpMs = Math.min(order.caughtUpMs(), change.context.now().ms());
        for (MirrorOrder.Successor successor : order.topics()) {
            TopicState topic = change.image.topic(MirrorChange.id(successor.localId()));
            require(
                    topic != null
                            && isSealedBy(change.image, topic, order.settings().sourceClusterId()),
                    "the topic %s is not sealed for the other cluster; repeat the command",
                    topic == null ? successor.localId() : topic.name());
            change.requireOnce(topic.name());
            if (mayShareEpochs(topic, successor.firstOwnEpochs())) {
                rewinds.moveAside(topic);
            } else {
                change.set(new MirroredTopic(
                        topic.id(),
                        order.name(),
                        MirrorChange.id(successor.id()),
                        caughtUpMs,
                        successor.firstOwnEpochs()));
                change.records.add(new MetadataRecord.ModeSet(
                        topic.id(), Mode.COPIED, MirrorChange.lead(topic.name(), successor.leaderEpoch())));
            }
        }
    }

    /** True if the epochs cannot tell where the logs differ: both sides may have written in one, or a partition was never copied. */
    private static boolean mayShareEpochs(TopicState topic, List<Integer> firstOwnEpochs) {
        return topic.partitions().size() > firstOwnEpochs.size()
                || topic.partitions().stream()
                        .anyMatch(state -> state.leaderEpoch()
                                >= firstOwnEpochs.get(state.id().partition()));
    }

    /** Gives the ACLs new ids, which authorizers do not notice. Those of other running mirrors stay theirs. */
    static QuorumReply adoptAcls(MirrorChange change) {
        change.requirePhase(Phase.COPYING);
        MirrorScope scope = new MirrorScope(change.image, change.mirror, List.of());
        Set<Acl> owned = change.image.mirrors().all().stream()
                .filter(one -> !one.phase().switched())
                .flatMap(one -> one.aclsIn(change.image.access()).stream())
                .collect(Collectors.toSet());
        Seeded ids = new Seeded(change.context.random());
        for (Acl acl : change.image.access().acls().values()) {
            if (!owned.contains(acl) && scope.adopts(acl)) {
                if (change.records.size() >= ADOPTION_RECORDS) {
                    return new QuorumReply.Refused(ErrorCode.UNFINISHED, "the ACLs need a further entry");
                }
                change.records.add(change.image.access().removalOf(acl));
                change.records.add(change.mirror.creationOf(acl, ids.next()));
            }
        }
        return new QuorumReply.Done();
    }
}
