package io.tidemark.quorum.core.balance;

import io.tidemark.model.metadata.DiskFill;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.Obstacle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Plans the moves of replicas that have to leave their brokers: those of lost and of retiring brokers, those on full
 * disks, and those of partitions in too few racks (R7.110). {@link Planner} calls it before it evens out loads. It adds
 * the moves to the {@link Layout}, and reports each obstacle as a sentence for operators.
 */
final class Evacuation {
    /** The fraction of its disk up to which a target is filled, and down to which a full disk is relieved. */
    static final double ROOMY = 0.80;

    /** Replicas begin to leave a broker whose disk is fuller than this. */
    static final double FULL = 0.85;
    /** The limit of a target for the replicas of a lost or retiring broker. */
    static final double BRIM = 0.90;

    /** The bytes count twice, because their gaps cost most to close afterwards. */
    private static final List<Load> WEIGHED = List.of(Load.BYTES, Load.BYTES, Load.WRITES, Load.REPLICAS);

    private static final Comparator<PlannedPartition> LARGEST = Comparator.comparingLong(part -> -part.bytes);

    private final Layout layout;
    private final Timers timers;
    private final Consumer<Obstacle> obstacles;

    Evacuation(Layout layout, Timers timers, Consumer<Obstacle> obstacles) {
        this.layout = layout;
        this.timers = timers;
        this.obstacles = obstacles;
    }

    /** Returns the fraction of a disk that such a move may fill. */
    static double limit(MoveReason reason) {
        return reason.evacuates() ? BRIM : ROOMY;
    }

    void evacuate(List<Node> brokers, MoveReason reason) {
        record Replica(Node node, PlannedPartition part) {}
        List<Replica> replicas = new ArrayList<>();
        brokers.forEach(node -> node.parts.forEach(part -> replicas.add(new Replica(node, part))));
        // A client's reassignment counts as finished, but may never end.
        for (PlannedPartition part : layout.parts) {
            if (part.state.reassigning() && !part.state.placing().moving()) {
                brokers.stream()
                        .filter(node -> part.state.removing().contains(node.id))
                        .forEach(node -> replicas.add(new Replica(node, part)));
            }
        }
        replicas.sort(Comparator.comparing(
                Replica::part,
                Comparator.<PlannedPartition>comparingInt(
                                part -> part.state.isr().size())
                        .thenComparing(LARGEST)));
        Set<String> told = new HashSet<>();
        for (Replica replica : replicas) {
            PlannedPartition part = replica.part();
            if (layout.isFull()) {
                return;
            }
            if (!move(part, replica.node(), reason)) {
                hindrance(part, replica.node())
                        .filter(why -> told.add(replica.node().id + why))
                        .ifPresent(why -> obstacles.accept(
                                layout.obstacle(part, "cannot leave broker " + replica.node().id + ": " + why)));
            }
        }
    }

    private Optional<String> hindrance(PlannedPartition part, Node from) {
        if (!part.state.hasLeader()) {
            return Optional.of("it has no leader to copy from; start one of its brokers"
                    + (part.topic.hidden() ? ", or purge the topic" : ""));
        } else if (!part.movable) {
            return part.state.reassigning() && !part.state.placing().moving()
                    ? Optional.of("a client is reassigning it; "
                            + (part.topic.hidden() ? "await that, or purge the topic" : "await or cancel that"))
                    : Optional.empty();
        }
        List<Node> others =
                layout.targets.stream().filter(to -> part.placeOf(to) < 0).toList();
        List<Node> allowed =
                others.stream().filter(to -> layout.racksAllow(part, from, to)).toList();
        if (others.isEmpty()) {
            return Optional.of("all other live brokers have a replica of it; add a broker");
        } else if (allowed.isEmpty()) {
            return Optional.of("it would be in fewer racks; add a broker to the rack " + from.rack);
        } else if (allowed.stream().noneMatch(to -> to.hasHeapFor(part))) {
            return Optional.of(
                    "the heaps of the other brokers allow no further replica; add a broker, or enlarge them");
        }
        return Optional.of(
                allowed.stream().anyMatch(to -> to.hasRoom(part, BRIM))
                        ? "its last copy made no progress; check the brokers' logs"
                        : "it would fill any other disk beyond 90 % or into its reserve; add a broker or a disk, or shorten a retention");
    }

    void relieveDisks() {
        for (Node node : layout.targets) {
            if (node.filled() <= ROOMY) {
                timers.relieved.remove(node.id);
            } else if (node.filled() > FULL || timers.relieved.contains(node.id)) {
                timers.relieved.add(node.id);
                relieve(node);
            }
        }
    }

    private void relieve(Node node) {
        List<PlannedPartition> parts = node.parts.stream()
                .filter(part -> !part.topic.deleted() && part.bytes > 0)
                .sorted(Comparator.<PlannedPartition, Boolean>comparing(
                                part -> part.state.placing().pinned())
                        .thenComparing(LARGEST))
                .toList();
        for (PlannedPartition part : parts) {
            if (node.filled() <= ROOMY || layout.isFull()) {
                return;
            }
            move(part, node, MoveReason.DISK);
        }
        if (node.filled() > FULL) {
            obstacles.accept(new Obstacle("the disk of broker " + node.id + " stays "
                    + DiskFill.percent(node.capacity(), node.capacity() - node.used)
                    + " % full, because no other broker can take enough; add a broker, or shorten a retention"));
        }
    }

    void spreadOverRacks() {
        long racks = layout.targets.stream().map(node -> node.rack).distinct().count();
        List<PlannedPartition> narrow = layout.parts.stream()
                .filter(part -> racks > 1
                        && part.isFree()
                        && (part.state.racks().applies()
                                ? isLopsided(part)
                                : racksOf(part) < Math.min(racks, part.replicas.length)))
                .sorted(LARGEST)
                .toList();
        PlannedPartition stuck = null;
        for (PlannedPartition part : narrow) {
            Node from = Stream.of(part.replicas)
                    .max(Comparator.<Node>comparingInt(node -> part.replicasIn(node.rack))
                            .thenComparingDouble(node -> -layout.growth(Load.OF_REPLICAS, node, part, -1)))
                    .orElseThrow();
            if (layout.isFull()) {
                return;
            }
            stuck = move(part, from, MoveReason.RACKS) ? stuck : part;
        }
        if (stuck != null) {
            obstacles.accept(
                    layout.obstacle(
                            stuck,
                            "could be in more racks, but their disks would be filled beyond 80 % or into their reserve; add a broker there"));
        }
    }

    /**
     * True if a partition has two replicas more in one rack than in another with a free broker. With three and one, the
     * loss of the larger site would leave a single replica.
     */
    private boolean isLopsided(PlannedPartition part) {
        return Stream.of(part.replicas)
                .anyMatch(from ->
                        layout.targets.stream().anyMatch(to -> part.placeOf(to) < 0 && spreads(part, from, to)));
    }

    private static boolean spreads(PlannedPartition part, Node from, Node to) {
        return part.state.racks().applies()
                ? !to.rack.isEmpty() && part.replicasIn(to.rack) + 1 < part.replicasIn(from.rack)
                : part.replicasIn(to.rack) == 0;
    }

    private static long racksOf(PlannedPartition part) {
        double racks = 0;
        for (Node node : part.replicas) {
            racks += 1.0 / part.replicasIn(node.rack);
        }
        return Math.round(racks);
    }

    /**
     * Prefers the rack with the fewest other replicas, and then the smallest sum of squares. False if no broker fits.
     */
    private boolean move(PlannedPartition part, Node from, MoveReason reason) {
        ToIntFunction<Node> neighbours = to -> part.replicasIn(to.rack) - (to.rack.equals(from.rack) ? 1 : 0);
        Optional<Node> target = !part.movable
                ? Optional.empty()
                : layout.targets.stream()
                        .filter(to ->
                                to.hasRoom(part, limit(reason)) && part.placeOf(to) < 0 && !timers.hasStalled(part, to))
                        .filter(to -> reason == MoveReason.RACKS
                                ? spreads(part, from, to)
                                : layout.racksAllow(part, from, to))
                        .min(Comparator.comparingInt(neighbours)
                                .thenComparingDouble(to -> layout.growth(WEIGHED, to, part, 1)));
        target.ifPresent(to -> layout.plan(new Move(part, from, to, reason)));
        return target.isPresent();
    }
}
