package io.tidemark.quorum.core.balance;

import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.Obstacle;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * Plans the moves of replicas, or the changes of preferred leaders, that even out the brokers (R7.110). A gap is the
 * difference between two brokers in one {@link Load}; the widest is closed first. {@link Planner} uses it within one
 * pass, when no more urgent move is planned.
 */
final class LoadEqualizer {
    /** Moves begin at a gap of more than this fraction of the mean load. */
    static final double BEGINS = 0.20;

    /** Moves that have begun go on until the gaps are down to this fraction. */
    static final double ENDS = 0.10;

    /**
     * The other loads may undo this much of a move's gain. Without a margin, their noise would move replicas for ever.
     */
    private static final double MOST_UNDONE = 0.75;
    /** Among replicas whose scores differ by less, the one wins that spreads its topic. */
    private static final double TIE = 0.01;

    /** @param width relative to the mean */
    record Gap(Load load, Node high, Node low, double width) implements Comparable<Gap> {
        @Override
        public int compareTo(Gap other) {
            return Double.compare(other.width, width);
        }

        String words() {
            return "brokers " + high.id + " and " + low.id + " differ by " + Math.round(100 * width) + " % in "
                    + load.words;
        }
    }

    private final Layout layout;
    private final Timers timers;
    private final MoveReason reason;
    private final List<Load> loads;
    /** Those of the loads whose gaps are known well enough to be closed. */
    private final List<Load> known;

    /** Caches, by broker and rack, whether any replica of the broker may move to that rack. */
    private final Map<Node, Map<String, Boolean>> openRacks = new HashMap<>();
    /** The pairs of brokers for which this pass has searched in vain, by load. */
    private final Map<Load, BitSet> tried = new EnumMap<>(Load.class);

    /** @param reason EVEN or LEADERS */
    LoadEqualizer(Layout layout, Timers timers, MoveReason reason, boolean knowsWriteRates) {
        this.layout = layout;
        this.timers = timers;
        this.reason = reason;
        // The number of leaders stands in for their bytes while those are too few to tell.
        boolean busy = BEGINS * layout.mean(Load.SERVED) >= Load.SERVED.floor;
        this.loads = reason != MoveReason.LEADERS ? Load.OF_REPLICAS : busy ? List.of(Load.SERVED) : Load.OF_LEADERS;
        this.known = loads.stream()
                .filter(load -> knowsWriteRates || load != Load.WRITES)
                .toList();
        loads.forEach(load -> tried.put(load, new BitSet()));
    }

    /** Returns the widest of the gaps that are reason to begin. */
    Optional<Gap> tooWide(Predicate<Gap> counts) {
        return gaps(false).stream()
                .filter(counts)
                .sorted()
                .filter(this::canExchange)
                .findFirst();
    }

    /** False if the wide gaps are all stuck: they are then no reason to close the narrow ones. */
    boolean canNarrowAWideGap() {
        return gaps(false).stream().anyMatch(gap -> isRackOpen(gap) && best(gap) != null);
    }

    /** Plans moves until no gap can be closed further. Returns false if there was none to plan. */
    boolean close() {
        int before = layout.planned.size();
        for (Move move = next(); move != null; move = next()) {
            layout.plan(move);
        }
        return layout.planned.size() > before;
    }

    private Move next() {
        PriorityQueue<Gap> gaps = new PriorityQueue<>(layout.isFull() ? List.of() : gaps(true));
        for (Gap gap = gaps.poll(); gap != null; gap = gaps.poll()) {
            PlannedPartition part = isRackOpen(gap) ? best(gap) : null;
            if (part != null) {
                return new Move(part, gap.high(), gap.low(), reason);
            }
            tried.get(gap.load())
                    .set(layout.targets.indexOf(gap.high()) * layout.targets.size()
                            + layout.targets.indexOf(gap.low()));
        }
        return null;
    }

    private List<Gap> gaps(boolean closing) {
        List<Gap> gaps = new ArrayList<>();
        List<Node> nodes = layout.targets;
        for (Load load : known) {
            double[] levels =
                    nodes.stream().mapToDouble(node -> node.level(load)).toArray();
            double mean = layout.mean(load);
            double least = closing ? load.closedGap(mean) : load.wideGap(mean);
            BitSet skipped = closing ? tried.get(load) : new BitSet();
            for (int low = 0; low < levels.length; low++) {
                boolean receives = reason == MoveReason.LEADERS
                        ? !nodes.get(low).slow
                        : !closing || timers.filling.isEmpty() || timers.filling.contains(nodes.get(low).id);
                for (int high = 0; receives && high < levels.length; high++) {
                    if (levels[high] - levels[low] >= least && !skipped.get(high * levels.length + low)) {
                        gaps.add(new Gap(load, nodes.get(high), nodes.get(low), (levels[high] - levels[low]) / mean));
                    }
                }
            }
        }
        return gaps;
    }

    private boolean canExchange(Gap gap) {
        return isRackOpen(gap) && gap.high().parts.stream().anyMatch(part -> fits(part, gap));
    }

    private boolean isRackOpen(Gap gap) {
        return reason == MoveReason.LEADERS
                || openRacks
                        .computeIfAbsent(gap.high(), first -> new HashMap<>())
                        .computeIfAbsent(
                                gap.low().rack,
                                rack -> gap.high().parts.stream()
                                        .anyMatch(part -> part.keepsSpread(gap.high().rack, rack)));
    }

    private boolean fits(PlannedPartition part, Gap gap) {
        return reason == MoveReason.LEADERS
                ? part.replicas[0] == gap.high()
                        && part.placeOf(gap.low()) > 0
                        && part.rank(gap.low()) <= part.rank(gap.high())
                : part.placeOf(gap.low()) < 0
                        && part.keepsSpread(gap.high().rack, gap.low().rack)
                        && part.keepsWantedRacks(gap.high(), gap.low())
                        && part.keepsLeadingRack(gap.high(), gap.low());
    }

    /** Returns the partition that closes most of the gap for its cost, or null. */
    private PlannedPartition best(Gap gap) {
        Load load = gap.load();
        double width = gap.high().level(load) - gap.low().level(load);
        double effect = 1 / gap.high().weight(load) + 1 / gap.low().weight(load);
        double overhead = 1 + layout.mean(Load.BYTES) / layout.mean(Load.REPLICAS) / 10;
        double[] spare =
                known.stream().mapToDouble(other -> spare(other, gap.high())).toArray();
        PlannedPartition best = null;
        double most = 0;
        for (PlannedPartition part : gap.high().parts) {
            double closed = width - Math.abs(width - effect * load.of(part));
            double score = reason == MoveReason.LEADERS ? closed : closed / (part.bytes + overhead);
            if (score * (1 + TIE) > most && part.isFree() && fits(part, gap)) {
                score *= (1 + TIE * crowding(part, gap)) * spared(part, spare);
                if (score > most && helps(part, gap)) {
                    best = part;
                    most = score;
                }
            }
        }
        return best;
    }

    /** Returns the load that the broker can lose before it comes near to a wide gap with another one of its rack. */
    private double spare(Load load, Node node) {
        double highest = layout.targets.stream()
                .filter(other -> other.rack.equals(node.rack))
                .mapToDouble(other -> other.level(load))
                .max()
                .orElseThrow();
        return Math.max(
                        TIE * layout.mean(load),
                        node.level(load) - highest + Math.max(load.floor, ENDS * layout.mean(load)))
                * node.weight(load);
    }

    /** Below 1 if the partition is more than its broker can spare: the gap that it opens would cost further moves. */
    private double spared(PlannedPartition part, double[] spare) {
        double share = 1;
        for (int i = 0; i < spare.length; i++) {
            double lost = known.get(i).of(part);
            share *= lost > spare[i] ? spare[i] / lost : 1;
        }
        return share;
    }

    /** The share that the higher broker has in both brokers' replicas of that topic. */
    private double crowding(PlannedPartition part, Gap gap) {
        int high = layout.topicsOf(gap.high()).getOrDefault(part.topic.id(), 0);
        return high / (1.0 + high + layout.topicsOf(gap.low()).getOrDefault(part.topic.id(), 0));
    }

    private boolean helps(PlannedPartition part, Gap gap) {
        double own = layout.growth(gap.load(), gap.high(), part, -1) + layout.growth(gap.load(), gap.low(), part, 1);
        double all = layout.growth(loads, gap.high(), part, -1) + layout.growth(loads, gap.low(), part, 1);
        return all < (1 - MOST_UNDONE) * own
                && (reason == MoveReason.LEADERS
                        || gap.low().hasRoom(part, Evacuation.ROOMY) && !timers.hasStalled(part, gap.low()));
    }

    /** Explains a gap that {@link #close} has left. */
    Obstacle obstacle(Gap gap) {
        List<PlannedPartition> fitting =
                gap.high().parts.stream().filter(part -> fits(part, gap)).toList();
        String why;
        if (reason == MoveReason.EVEN && gap.low().heapRoom <= 0) {
            why = "the heap of broker " + gap.low().id + " allows no further replica";
        } else if (reason == MoveReason.EVEN
                && fitting.stream().noneMatch(part -> gap.low().hasRoom(part, Evacuation.ROOMY))) {
            why = "any disk of broker " + gap.low().id + " would be filled beyond 80 % or into its reserve";
        } else if (fitting.stream().anyMatch(part -> part.state.placing().pinned())) {
            why = "clients have placed the partitions that could move; 'tidemark balance unpin' frees them";
        } else if (fitting.stream().anyMatch(part -> part.isNew)) {
            why = "the partitions that could move are less than ten minutes old";
        } else if (fitting.stream().noneMatch(PlannedPartition::isFree)) {
            why = "the partitions that could move are being reassigned, or lack a replica in sync";
        } else {
            why = "each move would widen another gap; more partitions or equal disks would help";
        }
        return new Obstacle(gap.words() + ", but " + why);
    }
}
