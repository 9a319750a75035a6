package io.tidemark.quorum.status;

import com.google.common.collect.Sets;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumQuery.Member;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.RackText;
import io.tidemark.quorum.ratis.QuorumAdmin;
import io.tidemark.quorum.status.ClusterStatus.Partition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells whether a node can be stopped while every partition keeps a leader and accepts appends with acks=all, and the
 * controllers can still make decisions.
 *
 * <p>A partition tolerates the stop of a broker if the remaining in-sync replicas are at least one, and enough for a commit
 * without a further waiver (RK1). Only replicas on live brokers and online disks count. If all brokers of a rack stop
 * together, a waiver counts as it does in the {@link RackForecast}, and the answer has the pause.
 * The quorum tolerates the stop of a controller if a majority of all members
 * remains that is live and has the log.
 *
 * @param reasons against the stop, a sentence each, besides those of partitions
 * @param partitions those with a replica on the broker; empty for a controller
 * @param notes warnings that do not prevent the stop
 * @param all number of partitions in the cluster
 */
record SafeToStop(List<String> reasons, List<Answer> partitions, List<String> notes, int all) {
    /**
     * The answer for one partition.
     *
     * @param left in-sync replicas on live brokers, without the broker to be stopped
     * @param offline true if the partition would have no working leader; false if it would only refuse acks=all, or
     *     tolerates the stop
     * @param reason why the partition does not tolerate the stop; empty if it does
     * @param pauseMs about how long its writes would wait for a waiver; 0 if they need none
     */
    record Answer(Partition partition, List<Integer> left, boolean offline, String reason, long pauseMs) {
        boolean safe() {
            return reason.isEmpty();
        }
    }

    SafeToStop {
        reasons = List.copyOf(reasons);
        partitions = List.copyOf(partitions);
        notes = List.copyOf(notes);
    }

    boolean safe() {
        return reasons.isEmpty() && partitions.stream().allMatch(Answer::safe);
    }

    /** Returns the longest time for which writes would wait for a waiver. */
    long pauseMs() {
        return partitions.stream().mapToLong(Answer::pauseMs).max().orElse(0);
    }

    /** Returns the answer for a stop or a restart of one node, whose clients must notice nothing. */
    SafeToStop withoutPause() {
        List<Answer> strict = partitions.stream()
                .map(one -> one.pauseMs() == 0
                        ? one
                        : new Answer(
                                one.partition(),
                                one.left(),
                                false,
                                "writes would pause for about " + Quantities.time(one.pauseMs()) + ", until a waiver",
                                0))
                .toList();
        return new SafeToStop(reasons, strict, notes, all);
    }

    /** Partitions that do not tolerate the stop. */
    List<Answer> against() {
        return partitions.stream().filter(answer -> !answer.safe()).toList();
    }

    /** Returns the answer for a node whose importance is unknown, because no controller says it. */
    static SafeToStop unknown(String reason) {
        return new SafeToStop(List.of(reason), List.of(), List.of(), 0);
    }

    /** Returns the answer for the nodes of both answers together. */
    SafeToStop and(SafeToStop other) {
        return new SafeToStop(
                both(reasons, other.reasons),
                both(partitions, other.partitions),
                both(notes, other.notes),
                Math.max(all, other.all));
    }

    private static <T> List<T> both(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** Returns the answer for brokers that would be down at the same time. */
    static SafeToStop brokers(ClusterStatus status, List<Integer> brokers) {
        List<String> reasons = new ArrayList<>();
        if (status.image() == null) {
            return unknown("no controller answers, so it is unknown which partitions the broker has");
        }
        if (status.leaderId() < 0) {
            reasons.add(MissingLeader.doubt(status.controllers())
                    .orElse("there is no active controller, so no new leaders could be elected"));
        }
        Set<Integer> there = there(status);
        List<Answer> answers = status.partitions().stream()
                .filter(partition -> includesAny(partition.state().replicas(), brokers))
                .map(partition ->
                        answer(partition, holders(status, partition, brokers), serving(status, partition, there)))
                .map(answer -> withWaiver(answer, status.image(), brokers))
                .toList();
        List<String> notes = new ArrayList<>();
        NodeAnswer.unread(status.nodes()).ifPresent(notes::add);
        for (int broker : brokers) {
            BrokerState state = status.image().broker(broker);
            if (state == null) {
                notes.add("broker " + broker + " is not registered");
            } else if (!state.active()) {
                notes.add("broker " + broker + " is " + (state.fenced() ? "fenced" : "shutting down"));
            }
            List<Partition> offline = status.partitions().stream()
                    .filter(one -> one.state().replicas().contains(broker) && isOffline(status, one, broker))
                    .toList();
            if (!offline.isEmpty()) {
                notes.add("broker " + broker + " has " + PartitionNames.count(offline)
                        + " on an offline disk, where its stop changes nothing" + PartitionNames.examples(offline));
            }
        }
        return new SafeToStop(reasons, answers, notes, status.partitions().size());
    }

    /** Returns those of the brokers whose stop takes a replica from the partition. */
    private static List<Integer> holders(ClusterStatus status, Partition partition, List<Integer> brokers) {
        return brokers.stream()
                .filter(broker ->
                        partition.state().replicas().contains(broker) && !isOffline(status, partition, broker))
                .toList();
    }

    private static boolean isOffline(ClusterStatus status, Partition partition, int broker) {
        return status.image().disks().isOffline(broker, partition.state().id());
    }

    private static boolean includesAny(List<Integer> replicas, List<Integer> brokers) {
        return !Collections.disjoint(replicas, brokers);
    }

    /** Returns the active brokers. If nodes were asked, only those count that answered everything. */
    private static Set<Integer> there(ClusterStatus status) {
        Set<Integer> silent = status.nodes().stream()
                .filter(node -> !node.complete())
                .map(NodeAnswer::id)
                .collect(Collectors.toSet());
        return status.brokers().stream()
                .filter(broker -> broker.active() && !silent.contains(broker.id()))
                .map(BrokerState::id)
                .collect(Collectors.toSet());
    }

    /** Returns those of the live brokers whose replica of the partition is not out of service. */
    private static Set<Integer> serving(ClusterStatus status, Partition partition, Set<Integer> there) {
        Set<Integer> serving = new HashSet<>(there);
        serving.removeIf(broker -> isOffline(status, partition, broker));
        status.nodes().stream()
                .filter(node -> node.cannotServe(partition.name()))
                .forEach(node -> serving.remove(node.id()));
        return serving;
    }

    private static Answer answer(Partition partition, List<Integer> brokers, Set<Integer> there) {
        PartitionState state = partition.state();
        List<Integer> left = state.isr().stream()
                .filter(id -> !brokers.contains(id) && there.contains(id))
                .toList();
        if (brokers.isEmpty()) {
            // The repair of the disk may need this very stop.
            return new Answer(partition, left, false, "", 0);
        }
        String offline = whyOffline(state, brokers, left, there);
        return new Answer(
                partition,
                left,
                !offline.isEmpty(),
                offline.isEmpty() ? whyRefusing(state, brokers, left) : offline,
                0);
    }

    /**
     * Accepts the stop of whole racks if a waiver would follow. A part of a rack gets none, so that a rolling restart waits for
     * the rest of its rack.
     */
    private static Answer withWaiver(Answer answer, ClusterImage image, List<Integer> brokers) {
        PartitionState state = answer.partition().state();
        if (answer.safe() || answer.offline() || !state.racks().applies()) {
            return answer;
        }
        long waiveMs =
                RackSettings.waiveMs(image, image.anyTopic(state.id().topicId()).name());
        Set<String> lacking = Sets.difference(
                Set.copyOf(state.racks().racksOf(state.replicas())),
                Set.copyOf(state.racks().racksOf(answer.left())));
        boolean whole = image.brokers().keySet().stream()
                .filter(broker -> lacking.contains(image.racks().counted(broker)))
                .allMatch(brokers::contains);
        return whole && RackCost.goesOn(state, state.racks(), answer.left(), waiveMs != RackSettings.NEVER)
                ? new Answer(answer.partition(), answer.left(), false, "", RackForecast.pauseMs(waiveMs))
                : answer;
    }

    /** Returns why the partition would have no working leader; empty if it would have one, or needs other brokers. */
    private static String whyOffline(
            PartitionState state, List<Integer> brokers, List<Integer> left, Set<Integer> there) {
        if (!state.hasLeader()) {
            return mayLead(state, brokers) ? "there is no leader, and the election may need this broker" : "";
        }
        if (left.isEmpty()) {
            return state.replicas().size() == 1
                    ? "there is no other replica"
                    : includesAny(state.isr(), brokers)
                            ? "no other replica is live and in sync"
                            : "no in-sync replica is live";
        }
        return !brokers.contains(state.leader()) && !there.contains(state.leader())
                ? "its leader, broker " + state.leader() + ", is down or has the partition out of service"
                : "";
    }

    /** Returns why the partition would refuse writes with acks=all; empty if it would accept them. */
    private static String whyRefusing(PartitionState state, List<Integer> brokers, List<Integer> left) {
        if (!state.hasLeader() || state.isEnough(left)) {
            return "";
        } else if (left.size() >= state.minIsr()) {
            return "only " + left + " in " + RackText.names(state.racks().racksOf(left)) + " would be in sync, and "
                    + RackSettings.MIN + " is " + state.racks().wanted();
        }
        return includesAny(state.isr(), brokers)
                ? "only " + left + " would remain in sync, and the min ISR is " + state.minIsr()
                : "only " + left + " are live and in sync, the min ISR is " + state.minIsr()
                        + ", and this broker must first return to the ISR";
    }

    /** True if the election may need one of the brokers: to be elected, or for its report of its log (B1). */
    private static boolean mayLead(PartitionState state, List<Integer> brokers) {
        return includesAny(state.isr(), brokers)
                || includesAny(state.elr(), brokers)
                || includesAny(state.lastKnownElr(), brokers);
    }

    /** Returns the answer for controllers that would be down at the same time. */
    static SafeToStop controllers(MembersAnswer members, List<Integer> controllers) {
        if (members.voters().stream().noneMatch(member -> controllers.contains(member.id()))) {
            List<String> notes = controllers.stream()
                    .map(controller -> "controller " + controller + " is not a member of the quorum")
                    .toList();
            return new SafeToStop(List.of(), List.of(), notes, 0);
        }
        List<Member> left = members.voters().stream()
                .filter(member -> !controllers.contains(member.id()) && QuorumAdmin.isThere(members, member))
                .toList();
        List<String> reasons = new ArrayList<>();
        if (members.changing()) {
            reasons.add("a change of the members is in progress");
        }
        int needed = members.voters().size() / 2 + 1;
        if (left.size() < needed) {
            reasons.add("no leader could be elected and no topic changed: only " + left.size() + " of "
                    + members.voters().size() + " controllers would remain that are live and have the log, "
                    + left.stream().map(Member::id).toList() + ", and " + needed + " are needed for a majority");
        }
        return new SafeToStop(
                reasons,
                List.of(),
                controllers.contains(members.leaderId())
                        ? List.of("controller " + members.leaderId()
                                + " is the active controller: another one takes over")
                        : List.of(),
                0);
    }
}
