package io.tidemark.broker.sim;

import com.google.common.collect.Streams;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks that no exposed record is lost silently after the snapshot of a running broker was restored.
 *
 * <p>The cluster cannot know that this broker lacks records, so it may stay in the ELR and be elected. It is then a
 * <em>short leader</em>, and must give way to a replica that has them. It may be too late for that only if another
 * replica without them has joined its ISR, or if it has waited for the lag limit with a min ISR of 1 (B26). The records
 * are then given up, and must be in the files that some replica has set aside. A partition is in doubt from the restore
 * until its ISR is full again.
 */
final class RestoreChecks {
    private static final Pattern WRITER =
            Pattern.compile(" broker (?<writer>\\d+) wrote them itself in leader epoch (?<epoch>\\d+)");

    /** The known facts about a partition in doubt. */
    private static final class Doubt {
        /** The restored broker, those that have joined the ISR of a short leader, and those that came too late. */
        final Set<Integer> behind = new HashSet<>();

        /** The exposed batches that the latest leader lacks; null if it has all. */
        MissingRecords missing;

        /** The replicas that had all exposed records when the short leader took over. */
        Set<Integer> complete = Set.of();

        /** When it took over, in microseconds. */
        long shortSince;

        /** True once a replica without all exposed records has joined the ISR of a short leader. */
        boolean joinedByShort;

        /** True once another replica without all exposed records has followed a short leader in office. */
        boolean takenOverByShort;

        /** True once a short leader has had a min ISR of 1. */
        boolean alone;

        /** True once a short leader has had a higher min ISR. An operator who lowers it to 1 ends the wait. */
        boolean held;

        final List<MissingRecords> givenUp = new ArrayList<>();
    }

    /** How many snapshots were restored, how many short leaders gave way, and how often it was too late for that. */
    int restored;

    int gaveWay;
    int tooLate;

    /** How often records were lost of which no replica could tell that they were committed. */
    int unnoticed;

    private final Simulation sim;
    private final Map<PartitionId, Doubt> doubts = new TreeMap<>();

    /** The partitions that each broker has ever truncated. Their names would not do, because a restore can change them. */
    private final Map<Integer, Set<PartitionId>> truncations = new TreeMap<>();

    RestoreChecks(Simulation sim) {
        this.sim = sim;
    }

    /** Records that a snapshot replaces the directory of that broker. */
    void restored(int broker) {
        restored++;
        for (TopicState topic : sim.topics()) {
            for (PartitionState state : topic.partitions()) {
                if (state.replicas().contains(broker)) {
                    doubts.computeIfAbsent(state.id(), id -> new Doubt()).behind.add(broker);
                }
            }
        }
    }

    /** True while any partition is in doubt. */
    boolean inDoubt() {
        doubts.keySet().removeIf(id -> sim.checks().history(id).deleted());
        return !doubts.isEmpty();
    }

    boolean inDoubt(PartitionId id) {
        return doubts.containsKey(id);
    }

    /** True if the broker may lack exposed records although it is in the ISR or ELR. */
    boolean mayLack(int broker, PartitionId id) {
        Doubt doubt = doubts.get(id);
        return doubt != null && doubt.behind.contains(broker);
    }

    /** True if complete replicas may already have set their records aside, and truncated. */
    boolean mayBeTooLate(PartitionId id) {
        Doubt doubt = doubts.get(id);
        if (doubt == null || doubt.missing == null) {
            return false;
        }
        long waitedMs = (sim.queue().now() - doubt.shortSince) / 1_000;
        // M10: no replica claims to lead because of copied records.
        CopyState copy = sim.checks().history(id).state().copy();
        return copy.copied()
                || doubt.missing.batches.get(0).epoch() < copy.firstOwnEpoch()
                || doubt.joinedByShort
                || doubt.takenOverByShort && !doubt.missing.knownAsCommitted()
                || (doubt.alone && (doubt.held || waitedMs >= sim.profile().lagTimeMaxMs() - 1));
    }

    /** Records that the latest leader lacks exposed records. */
    void shortLeader(MissingRecords missing, PartitionHistory history, Set<Integer> complete) {
        Doubt doubt = doubts.get(history.id());
        if (doubt.missing == null) {
            sim.trace().note("short leader", history.id().partition(), missing.from, complete.toString());
            doubt.complete = complete;
            doubt.shortSince = sim.queue().now();
        }
        if (doubt.missing != null) {
            doubt.takenOverByShort |= doubt.missing.leader != missing.leader;
            missing.follows(doubt.missing);
        }
        doubt.missing = missing;
        joined(doubt, history.state());
    }

    /** Receives each replica after each turn. */
    void seen(int broker, PartitionHost host, LogContent content) {
        Doubt doubt = doubts.get(host.id());
        if (doubt != null) {
            Stream.concat(doubt.givenUp.stream(), Stream.ofNullable(doubt.missing))
                    .forEach(missing ->
                            missing.seen(broker, content, host.replica().highWatermark()));
        }
    }

    /** Records that the latest leader has all exposed records. */
    void completeLeader(PartitionId id) {
        Doubt doubt = doubts.get(id);
        if (doubt != null && doubt.missing != null) {
            doubt.missing = null;
            gaveWay++;
        }
    }

    /** Records an unclean election, which announces its losses and ends the promises for this restore. */
    void uncleanElection(PartitionId id) {
        doubts.remove(id);
    }

    /** Gives up the records that the latest leader lacks if it is about to expose this batch after them or in their place. */
    boolean givesUpFor(PartitionHistory history, PartitionHistory.Batch batch) {
        Doubt doubt = doubts.get(history.id());
        if (doubt == null || doubt.missing == null || batch.base() < doubt.missing.from) {
            return false;
        }
        giveUp(doubt, history);
        return true;
    }

    /**
     * Called before the latest leader exposes a batch. A snapshot from before a rewind brings the cut records back below its
     * own high watermark (M18). No ISR has committed them again, so the members of the ELR may lack them.
     */
    void leaderExposes(int leader, PartitionHistory history, PartitionHistory.Batch batch) {
        if (mayLack(leader, history.id()) && batch.base() >= history.end() && history.wasGivenUp(batch)) {
            sim.trace().note("records return", history.id().partition(), batch.base());
            doubts.get(history.id()).behind.addAll(history.state().elr());
        }
    }

    /** Records that a replica has truncated its log. */
    void truncated(int broker, PartitionHost host) {
        truncations.computeIfAbsent(broker, first -> new HashSet<>()).add(host.id());
        if (mayBeTooLate(host.id())) {
            // Its copy of the missing records is in a file now, which checkSetAside verifies.
            doubts.get(host.id()).behind.add(broker);
        }
    }

    /**
     * Called when a broker logs that it has set records aside (B27). Without a loss of data there are three reasons for
     * that: a leader that gives way keeps what it has acknowledged with acks=1, a follower cannot tell records that
     * their writer has truncated from records that it has lost, and an unclean election gives committed records up.
     */
    void setAside(String message) {
        setAside(message, id -> message.contains("/" + id.partition() + "." + id.topicId() + "."));
    }

    /** @param named tells whether the message is about a partition */
    void setAside(String message, Predicate<PartitionId> named) {
        sim.trace().note("set aside", message);
        Matcher writer = WRITER.matcher(message);
        if (writer.find() && hasLostItsIsrAgain(writer, named)) {
            sim.checks().care.seen.add("records set aside after a second loss of the ISR");
        }
        writer.reset();
        if (!message.contains("this broker led with them")
                && !(message.contains("an unclean election has given them up")
                        && sim.checks().uncleanElections() > 0)
                && !wasGivenUp(message, named)
                && !(writer.find() && (writerDiscards(writer, named) || writerLacksADisk(writer)))
                && IntStream.rangeClosed(1, sim.profile().brokers())
                        .allMatch(id -> sim.machine(id).powerLostAt() < 0)) {
            sim.checks().breached(new Violation("set aside", "no broker has lost data, but " + message));
        }
    }

    /**
     * True if the records begin below the high watermark, in a partition that has lost some to an unclean election. The
     * broker does not know that reason in a mirror's copy (M10), or once the partition has forgotten the election.
     */
    private boolean wasGivenUp(String message, Predicate<PartitionId> named) {
        return message.contains("they begin below the high watermark")
                && sim.checks().histories().values().stream()
                        .anyMatch(history -> !history.losses().taken().isEmpty() && named.test(history.id()));
    }

    /** True if another broker than the writer leads, and has won the last election after a loss of the whole ISR. */
    private boolean hasLostItsIsrAgain(Matcher message, Predicate<PartitionId> named) {
        int writer = Integer.parseInt(message.group("writer"));
        return stateOf(named)
                .anyMatch(state -> writer != state.leader()
                        && writer != state.history().leaderOf(state.history().lossOfIsrEpoch()));
    }

    /** Goes by the id, because another topic may have the name in a message by now. */
    private Stream<PartitionState> stateOf(Predicate<PartitionId> named) {
        return Streams.stream(sim.checks().newest().allTopics())
                .flatMap(topic -> topic.partitions().stream())
                .filter(state -> named.test(state.id()));
    }

    /** A replica that was rebuilt on another disk has lost its log, although the failed disk has not returned yet (D8). */
    private boolean writerLacksADisk(Matcher message) {
        return sim.machine(Integer.parseInt(message.group("writer"))).volumes.stream()
                .anyMatch(Volume::broken);
    }

    /** A follower may be quicker than a writer that has given way, and truncate first. */
    private boolean writerDiscards(Matcher message, Predicate<PartitionId> named) {
        int writer = Integer.parseInt(message.group("writer"));
        if (truncations.getOrDefault(writer, Set.of()).stream().anyMatch(named)) {
            return true;
        }
        int epoch = Integer.parseInt(message.group("epoch"));
        return stateOf(named).anyMatch(state -> state.history().gaveWaySince(writer, epoch));
    }

    /** Receives each new state of a partition. */
    void committed(PartitionState state, IntPredicate lossy) {
        Doubt doubt = doubts.get(state.id());
        if (doubt == null) {
            return;
        }
        joined(doubt, state);
        if (state.isr().containsAll(state.replicas())
                && state.replicas().stream().noneMatch(lossy::test)) {
            PartitionHistory history = sim.checks().history(state.id());
            if (doubt.missing != null) {
                giveUp(doubt, history);
            }
            checkSetAside(doubt, history);
            doubts.remove(state.id());
        }
    }

    private void joined(Doubt doubt, PartitionState state) {
        // A short leader may give way to a log that is longer, but not complete either.
        if (doubt.missing != null && state.hasLeader() && !doubt.complete.contains(state.leader())) {
            doubt.behind.addAll(state.isr());
            doubt.alone |= state.minIsr() == 1;
            doubt.held |= state.minIsr() > 1;
            doubt.joinedByShort |=
                    state.isr().stream().anyMatch(id -> id != state.leader() && !doubt.complete.contains(id));
        }
    }

    private void giveUp(Doubt doubt, PartitionHistory history) {
        if (!mayBeTooLate(history.id())) {
            throw new Violation(
                    "longer log leads",
                    history.state() + " goes on without the exposed records from " + doubt.missing.from + " to "
                            + history.end() + ", which " + doubt.complete + " had");
        }
        tooLate++;
        sim.trace().note("too late", history.id().partition(), doubt.missing.from, history.end());
        doubt.givenUp.add(doubt.missing);
        history.givenUp(history.leaderEpoch(), doubt.missing.from, sim.queue().now());
        doubt.missing = null;
    }

    private void checkSetAside(Doubt doubt, PartitionHistory history) {
        if (doubt.givenUp.isEmpty()) {
            return;
        }
        String topic = sim.checks().newest().anyTopic(history.id().topicId()).name();
        SetAsideFiles files = new SetAsideFiles(sim, topic, history.id());
        for (MissingRecords missing : doubt.givenUp) {
            List<PartitionHistory.Batch> lost = missing.batches.stream()
                    .filter(batch -> batch.next() > history.deletedBelow())
                    .filter(batch -> history.mirrored == null || batch.next() > history.mirrored.floor())
                    .filter(batch -> !batch.equals(history.exposedAt(batch.base())) && !files.have(batch))
                    .toList();
            for (PartitionHistory.Batch batch : lost) {
                if (missing.mustBeKept(batch, history.state().history())) {
                    throw new Violation(
                            "set aside", "no replica has kept " + batch + " of " + history.state() + ": " + files);
                }
            }
            unnoticed += lost.isEmpty() ? 0 : 1;
        }
    }
}
