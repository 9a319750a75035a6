package io.tidemark.model.codec;

import io.tidemark.model.codec.proto.MirrorOrderP;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.function.Function;

/** Encodes and decodes the command that carries a {@link MirrorOrder}. */
final class MirrorOrderCodec {
    private MirrorOrderCodec() {}

    static MirrorOrderP of(QuorumCommand.OrderMirror command) {
        MirrorOrder order = command.order();
        MirrorOrderP.Builder out = MirrorOrderP.newBuilder()
                .setVerb(order.verb())
                .setName(order.name())
                .setVersion(order.version())
                .setClient(command.client());
        if (order instanceof MirrorOrder.Start start) {
            out.setSettings(MirrorCodec.of(start.settings()));
        } else if (order instanceof MirrorOrder.Follow follow) {
            follow.topics()
                    .forEach(topic -> out.addSourcesBuilder()
                            .setName(topic.name())
                            .setId(topic.id())
                            .setPartitions(topic.partitions())
                            .setLeaderEpoch(topic.leaderEpoch())
                            .putAllConfigs(topic.configs())
                            .setReplicas(topic.replicas()));
        } else if (order instanceof MirrorOrder.CaughtUp caughtUp) {
            caughtUp.topics()
                    .forEach(one -> out.addForksBuilder().setTopic(one.topic()).addAllOffsets(one.ends()));
            out.setTimeMs(caughtUp.timeMs());
        } else if (order instanceof MirrorOrder.Found found) {
            found.topics()
                    .forEach(one -> out.addFindingsBuilder()
                            .setTopic(one.topic())
                            .addAllPartitions(MirrorCodec.of(one.partitions())));
        } else if (order instanceof MirrorOrder.Acls acls) {
            acls.create().forEach(acl -> out.addCreate(AccessCodec.of(acl)));
            acls.delete().forEach(acl -> out.addDelete(AccessCodec.of(acl)));
        } else if (order instanceof MirrorOrder.BeginSwitch begin) {
            out.setFence(begin.fence());
        } else if (order instanceof MirrorOrder.Complete complete) {
            complete.topics()
                    .forEach(fork -> out.addForksBuilder()
                            .setTopic(fork.topic())
                            .setEpochSum(fork.epochSum())
                            .addAllOffsets(fork.offsets()));
        } else if (order instanceof MirrorOrder.Step step) {
            out.setStep(step.kind().ordinal());
        } else if (order instanceof MirrorOrder.Rewind rewind) {
            rewind.cuts()
                    .forEach(target -> out.addCutsBuilder()
                            .setTopic(target.topic())
                            .setPartition(target.partition())
                            .setOffset(target.offset()));
            out.addAllTopics(rewind.anew());
        } else if (order instanceof MirrorOrder.Drop drop) {
            out.addAllTopics(drop.topics());
        } else if (order instanceof MirrorOrder.Seal seal) {
            out.addAllTopics(seal.topicIds()).setSealed(seal.sealed());
        } else if (order instanceof MirrorOrder.Rejoin rejoin) {
            rejoin.topics()
                    .forEach(topic -> out.addSuccessorsBuilder()
                            .setLocalId(topic.localId())
                            .setId(topic.id())
                            .setLeaderEpoch(topic.leaderEpoch())
                            .addAllFirstOwnEpochs(topic.firstOwnEpochs()));
            out.setSettings(MirrorCodec.of(rejoin.settings())).setTimeMs(rejoin.caughtUpMs());
        }
        return out.build();
    }

    static QuorumCommand command(MirrorOrderP in) {
        return new QuorumCommand.OrderMirror(order(in, in.getName(), in.getVersion()), in.getClient());
    }

    private static MirrorOrder order(MirrorOrderP in, String name, long version) {
        List<String> topics = List.copyOf(in.getTopicsList());
        return switch (in.getVerb()) {
            case "Start" -> new MirrorOrder.Start(name, version, MirrorCodec.settings(in.getSettings()));
            case "Follow" -> new MirrorOrder.Follow(name, version, all(in.getSourcesList(), MirrorOrderCodec::source));
            case "CaughtUp" ->
                new MirrorOrder.CaughtUp(
                        name, version, all(in.getForksList(), MirrorOrderCodec::reached), in.getTimeMs());
            case "Found" -> new MirrorOrder.Found(name, version, all(in.getFindingsList(), MirrorOrderCodec::findings));
            case "Acls" ->
                new MirrorOrder.Acls(
                        name,
                        version,
                        all(in.getCreateList(), AccessCodec::acl),
                        all(in.getDeleteList(), AccessCodec::acl));
            case "BeginSwitch" -> new MirrorOrder.BeginSwitch(name, version, in.getFence());
            case "Complete" -> new MirrorOrder.Complete(name, version, all(in.getForksList(), MirrorOrderCodec::fork));
            case "Step" ->
                new MirrorOrder.Step(name, version, MirrorCodec.known(MirrorOrder.Kind.values(), in.getStep()));
            case "Rewind" ->
                new MirrorOrder.Rewind(name, version, all(in.getCutsList(), MirrorOrderCodec::cutBack), topics);
            case "Drop" -> new MirrorOrder.Drop(name, version, topics);
            case "Seal" -> new MirrorOrder.Seal(name, version, topics, in.getSealed());
            case "Rejoin" ->
                new MirrorOrder.Rejoin(
                        name,
                        version,
                        MirrorCodec.settings(in.getSettings()),
                        all(in.getSuccessorsList(), MirrorOrderCodec::successor),
                        in.getTimeMs());
            default ->
                throw new UnreadableException("an order for a mirror has a kind that this version does not know");
        };
    }

    private static <P, T> List<T> all(List<P> messages, Function<P, T> decode) {
        return messages.stream().map(decode).toList();
    }

    private static MirrorOrder.SourceTopic source(MirrorOrderP.SourceTopic in) {
        return new MirrorOrder.SourceTopic(
                in.getName(),
                in.getId(),
                in.getPartitions(),
                in.getLeaderEpoch(),
                in.getConfigsMap(),
                in.getReplicas());
    }

    private static MirrorOrder.Reached reached(MirrorOrderP.Fork in) {
        return new MirrorOrder.Reached(in.getTopic(), in.getOffsetsList());
    }

    private static MirrorOrder.Fork fork(MirrorOrderP.Fork in) {
        return new MirrorOrder.Fork(in.getTopic(), in.getEpochSum(), in.getOffsetsList());
    }

    private static MirrorOrder.CutBack cutBack(MirrorOrderP.CutBack in) {
        return new MirrorOrder.CutBack(in.getTopic(), in.getPartition(), in.getOffset());
    }

    private static MirrorOrder.Successor successor(MirrorOrderP.Successor in) {
        return new MirrorOrder.Successor(in.getLocalId(), in.getId(), in.getLeaderEpoch(), in.getFirstOwnEpochsList());
    }

    private static MirrorOrder.Findings findings(MirrorOrderP.Findings in) {
        return new MirrorOrder.Findings(in.getTopic(), MirrorCodec.findings(in.getPartitionsList()));
    }
}
