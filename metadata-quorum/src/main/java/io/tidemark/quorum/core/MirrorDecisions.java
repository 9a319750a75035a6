package io.tidemark.quorum.core;

import static io.tidemark.quorum.core.MirrorChange.require;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.CopyState.Mode;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.Mirror.Phase;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TopicState;
import java.util.List;

/**
 * Makes the active controller's decisions on {@link MirrorOrder}s. This class checks the version (M2), and moves a mirror through
 * its phases. {@link MirrorFollowing}, {@link MirrorRewinds} and {@link TwinDecisions} decide the orders about its topics.
 *
 * <pre>
 * none, COPYING, HALTED        Start        COPYING
 * COPYING, SWITCHING           BeginSwitch  SWITCHING
 * SWITCHING                    Complete     SWITCHED    the topics become writable
 * SWITCHING, COPYING           GIVE_UP      COPYING
 * COPYING, SWITCHING, HALTED   FORCE        FORCED      the topics become writable
 * SWITCHED, UNDOING            BEGIN_UNDO   UNDOING     the topics become sealed
 * UNDOING                      UNDO         COPYING     the topics become copied
 * UNDOING                      GIVE_UP      SWITCHED    the topics become writable
 * SWITCHED, FORCED             FINISH       none
 * </pre>
 */
public final class MirrorDecisions {
    private final MirrorChange change;
    private final Mirror mirror;

    private MirrorDecisions(MirrorChange change) {
        this.change = change;
        this.mirror = change.mirror;
    }

    static Decision decide(ClusterImage image, QuorumCommand.OrderMirror command, DecideContext context) {
        MirrorChange change = new MirrorChange(image, command, context);
        MetadataEntry.Cause cause = Causes.client("OrderMirror", command.client());
        try {
            QuorumReply reply = new MirrorDecisions(change).decide(command.order());
            return Decision.of(change.records, reply, cause);
        } catch (MirrorChange.Refusal refusal) {
            return Decision.refused(refusal.error, refusal.getMessage(), cause);
        }
    }

    /** Returns the entry that halts all mirrors in an image from which the controllers are recovered. It may lack a switch. */
    public static MetadataEntry halt(ClusterImage image) {
        List<MetadataRecord> records = image.mirrors().all().stream()
                .filter(one -> one.phase().fetches())
                .<MetadataRecord>map(one -> new MetadataRecord.MirrorSet(new Mirror(
                        one.name(),
                        one.id(),
                        MirrorChange.nextVersion(image),
                        one.settings(),
                        Phase.HALTED,
                        image.timestampMs(),
                        one.fence(),
                        one.dropped())))
                .toList();
        return new MetadataEntry(
                image.tip(),
                image.timestampMs(),
                Causes.controller("HaltMirrors", ""),
                records,
                new QuorumReply.Done());
    }

    private QuorumReply decide(MirrorOrder order) {
        require(
                order instanceof MirrorOrder.Seal
                        || order.version() == (mirror == null ? Mirror.NO_VERSION : mirror.version()),
                ErrorCode.INVALID_UPDATE_VERSION,
                "the mirror %s has changed meanwhile; repeat the command",
                order.name());
        if (order instanceof MirrorOrder.Start start) {
            start(start.settings());
        } else if (order instanceof MirrorOrder.Seal seal) {
            TwinDecisions.seal(change, seal);
        } else if (order instanceof MirrorOrder.Rejoin rejoin) {
            TwinDecisions.rejoin(change, rejoin);
        } else if (mirror == null) {
            throw new MirrorChange.Refusal(ErrorCode.INVALID_REQUEST, "there is no mirror " + order.name());
        } else if (order instanceof MirrorOrder.Follow follow) {
            return new MirrorFollowing(change).follow(follow.topics());
        } else if (order instanceof MirrorOrder.CaughtUp caughtUp) {
            MirrorFollowing.note(change, caughtUp);
        } else if (order instanceof MirrorOrder.Found found) {
            found.topics().forEach(one -> MirrorFollowing.note(change, one.topic(), one.partitions()));
        } else if (order instanceof MirrorOrder.Acls acls) {
            MirrorFollowing.copy(change, acls);
        } else if (order instanceof MirrorOrder.Rewind rewind) {
            new MirrorRewinds(change).rewind(rewind);
        } else if (order instanceof MirrorOrder.Drop drop) {
            new MirrorRewinds(change).drop(drop.topics());
        } else if (order instanceof MirrorOrder.BeginSwitch begin) {
            change.requirePhase(Phase.COPYING, Phase.SWITCHING);
            require(
                    begin.fence().length() <= Mirror.MAX_FENCE_LENGTH,
                    "the note of the fence is too long; use several mirrors");
            change.enter(Phase.SWITCHING, mirror.settings(), begin.fence(), mirror.dropped());
        } else if (order instanceof MirrorOrder.Complete complete) {
            complete(complete.topics());
        } else {
            return step(((MirrorOrder.Step) order).kind());
        }
        return new QuorumReply.Done();
    }

    private void start(Mirror.Settings settings) {
        change.check(settings);
        if (mirror == null) {
            change.enter(Phase.COPYING, settings, "", List.of());
            return;
        }
        change.requirePhase(Phase.COPYING, Phase.HALTED);
        boolean samePatterns = settings.patterns().equals(mirror.settings().patterns());
        change.enter(Phase.COPYING, settings, mirror.fence(), samePatterns ? mirror.dropped() : List.of());
    }

    private void complete(List<MirrorOrder.Fork> forks) {
        change.requirePhase(Phase.SWITCHING, Phase.FORCED);
        boolean forced = mirror.phase() == Phase.FORCED;
        for (MirrorOrder.Fork fork : forks) {
            change.requireOnce(fork.topic());
            TopicState topic = change.topic(fork.topic());
            require(
                    forced || fork.epochSum() == topic.epochSum(),
                    ErrorCode.FENCED_LEADER_EPOCH,
                    "a partition of %s has begun a leader epoch since its records were checked; repeat the switch",
                    topic.name());
            require(
                    fork.offsets().size() == topic.partitions().size(),
                    "the order needs one fork for each partition of %s",
                    topic.name());
            change.set(change.mirrored(topic).withForks(fork.offsets()));
        }
        if (forced) {
            change.enter(Phase.FORCED);
        } else {
            require(
                    forks.size() == change.topics().size(),
                    "the switch has not checked every topic of the mirror %s; repeat it",
                    mirror.name());
            enter(Phase.SWITCHED, Mode.WRITABLE);
        }
    }

    private QuorumReply step(MirrorOrder.Kind kind) {
        switch (kind) {
            case GIVE_UP -> {
                change.requirePhase(Phase.COPYING, Phase.SWITCHING, Phase.UNDOING);
                if (mirror.phase() == Phase.UNDOING) {
                    enter(Phase.SWITCHED, Mode.WRITABLE);
                } else {
                    change.enter(Phase.COPYING);
                }
            }
            case FENCE_LIFTED -> {
                change.requirePhase(Phase.COPYING);
                change.enter(Phase.COPYING, mirror.settings(), "", mirror.dropped());
            }
            case FORCE -> {
                change.requirePhase(Phase.COPYING, Phase.SWITCHING, Phase.HALTED);
                enter(Phase.FORCED, Mode.WRITABLE);
            }
            case BEGIN_UNDO -> beginUndo();
            case UNDO -> {
                change.requirePhase(Phase.UNDOING);
                change.topics()
                        .forEach(topic -> change.set(change.mirrored(topic).withForks(List.of())));
                enter(Phase.COPYING, Mode.COPIED);
            }
            case FINISH -> {
                if (!change.topics().isEmpty()) {
                    change.requirePhase(Phase.SWITCHED, Phase.FORCED);
                }
                change.records.add(new MetadataRecord.MirrorRemoved(mirror.name()));
            }
            case ADOPT_ACLS -> {
                return TwinDecisions.adoptAcls(change);
            }
        }
        return new QuorumReply.Done();
    }

    private void beginUndo() {
        change.requirePhase(Phase.SWITCHED, Phase.UNDOING);
        for (TopicState topic : change.topics()) {
            if (mirror.phase() == Phase.SWITCHED) {
                MirrorChange.refuse(MirroredTopicRules.unlessWritable(change.image, topic, "be copied again"));
            }
            require(
                    change.mirrored(topic).forks().size() == topic.partitions().size(),
                    "the topic %s has got more partitions since the switch; delete it, or keep the switch",
                    topic.name());
        }
        enter(Phase.UNDOING, Mode.SEALED);
    }

    /** One entry changes all topics, so no application finds some of them writable and others not. */
    private void enter(Phase phase, Mode mode) {
        change.topics().stream().filter(topic -> topic.mode() != mode).forEach(topic -> change.set(topic, mode));
        change.enter(phase);
    }
}
