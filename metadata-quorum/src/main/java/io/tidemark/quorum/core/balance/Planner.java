package io.tidemark.quorum.core.balance;

import io.tidemark.model.MonoTime;
import io.tidemark.model.Quantities;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.Obstacle;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs one pass of the {@link Balancer}, and returns its commands and a report. It plans in this order: replace lost
 * brokers, empty retiring ones, relieve full disks, sort replicas by the preferred racks, spread over racks, even out
 * replicas, even out leaders (R7.110). It changes none of its inputs, so it also serves to show a plan without acting.
 */
final class Planner {
    /** Nothing is evened out for this long after a broker has returned. */
    static final long CALM_MS = 5 * 60_000L;
    /** A gap between the loads of two brokers must stay wide for this long before moves begin. */
    static final long WIDE_MS = 10 * 60_000L;
    /** A broker is new while it has less than this fraction of the mean number of replicas. */
    private static final double NEW = 0.1;

    /** @param busy true if moves run or begin */
    record Plan(List<QuorumCommand> commands, BalanceReport report, Timers timers, boolean busy) {}

    private final Layout layout;
    private final Timers timers;
    private final BalanceSettings settings;
    private final long nowMs;
    /** False if the balancer only advises or is paused. */
    private final boolean acts;

    private final boolean knowsWriteRates;
    /** Sentences for operators about the moves that cannot be made, or not yet. */
    private final List<Obstacle> obstacles = new ArrayList<>();

    private Planner(ClusterImage image, Loads loads, Timers timers, MonoTime now, WallTime wall) {
        this.layout = new Layout(image, loads, now);
        this.timers = timers.copy();
        this.settings = BalanceSettings.of(image);
        this.nowMs = now.ms();
        this.acts = settings.starts(MoveReason.EVEN, wall);
        this.knowsWriteRates = loads.coverADay(now);
    }

    static Plan plan(ClusterImage image, Loads loads, Timers timers, MonoTime now, WallTime wall) {
        return new Planner(image, loads, timers, now, wall).plan(wall);
    }

    private Plan plan(WallTime wall) {
        timers.seeBrokers(layout, nowMs);
        timers.newPartitions = timers.newPartitions.mark(layout, nowMs);
        List<Node> lost = lost();
        List<Move> begun = new RunningMoves(layout, timers, nowMs, node -> acts && lost.contains(node), obstacles::add)
                .corrections();
        SlowTargets.mark(layout, obstacles::add);
        begun.addAll(SlowTargets.otherLeaders(layout));
        List<QuorumCommand> commands = new ArrayList<>(Rebuilds.plan(layout, obstacles::add));
        List<Integer> silent = layout.targets.stream()
                .filter(node -> node.report == null)
                .map(node -> node.id)
                .toList();
        if (silent.isEmpty()) {
            takeSteps(lost);
        } else {
            obstacles.add(new Obstacle("the balancer waits for the loads of the brokers " + silent
                    + ", which report every " + Quantities.time(QuorumQuery.Load.EVERY_MS)));
        }
        Admission admission = new Admission(layout.running);
        for (Move move : layout.planned) {
            if (settings.starts(move.reason(), wall) && admission.admits(move)) {
                begun.add(move);
            }
        }
        begun.stream()
                .collect(Collectors.groupingBy(Move::why, LinkedHashMap::new, Collectors.toList()))
                .forEach((why, moves) -> commands.add(new QuorumCommand.MoveReplicas(
                        moves.stream().map(Move::row).toList(), why)));
        return new Plan(
                commands,
                new Forecast(layout, settings).report(obstacles, wall),
                timers,
                !begun.isEmpty() || !layout.running.isEmpty());
    }

    /** Returns the brokers whose replicas are to be replaced. */
    private List<Node> lost() {
        List<Node> absent = layout.nodes.values().stream()
                .filter(node -> !node.present && !node.parts.isEmpty())
                .toList();
        long all = absent.size()
                + layout.nodes.values().stream().filter(node -> node.present).count();
        // An operator has unregistered the others, so the network is not why they are absent.
        long unexplained = absent.stream().filter(node -> node.rack != null).count();
        if (3 * unexplained > all) {
            obstacles.add(
                    new Obstacle(
                            unexplained + " of " + all
                                    + " brokers are absent, so none is replaced: the network is the likelier cause. Start them, or retire those that are gone for good"));
            return List.of();
        }
        List<Node> lost = new ArrayList<>();
        for (Node node : absent) {
            long leftMs = settings.replaceAfterMs() - timers.absentMs(node, nowMs);
            if (leftMs <= 0) {
                lost.add(node);
            } else if (!node.retiring) {
                obstacles.add(new Obstacle("broker " + node.id
                        + " is absent, so nothing is evened out; it counts as lost in " + Quantities.time(leftMs)));
            }
        }
        return lost;
    }

    private void takeSteps(List<Node> lost) {
        Evacuation evacuation = new Evacuation(layout, timers, obstacles::add);
        List<Node> repaired = lost.stream().filter(node -> !node.retiring).toList();
        // Moves that are only advice must not take the places of those that begin.
        evacuation.evacuate(acts ? repaired : List.of(), MoveReason.REPAIR);
        evacuation.evacuate(
                layout.nodes.values().stream().filter(node -> node.retiring).toList(), MoveReason.RETIRE);
        evacuation.evacuate(acts ? List.of() : repaired, MoveReason.REPAIR);
        evacuation.relieveDisks();
        PreferredRacks.plan(layout);
        if (!isCalm()) {
            timers.wideSince.clear();
            // New topics must not make a broker that waits to be filled look old.
            if (layout.planned.isEmpty()) {
                findNewBrokers(new LoadEqualizer(layout, timers, MoveReason.EVEN, knowsWriteRates));
            }
            return;
        }
        if (!layout.planned.isEmpty()) {
            return;
        }
        LoadEqualizer replicas = new LoadEqualizer(layout, timers, MoveReason.EVEN, knowsWriteRates);
        findNewBrokers(replicas);
        boolean due = !timers.filling.isEmpty() || isDue(replicas, MoveReason.EVEN);
        // A new active controller may have missed the return of a broker.
        if (due || nowMs - timers.beganMs >= CALM_MS) {
            evacuation.spreadOverRacks();
        }
        if (due && layout.planned.isEmpty()) {
            even(replicas, MoveReason.EVEN);
        }
        if (layout.planned.isEmpty() && layout.running.isEmpty()) {
            LoadEqualizer leaders = new LoadEqualizer(layout, timers, MoveReason.LEADERS, true);
            if (isDue(leaders, MoveReason.LEADERS)) {
                even(leaders, MoveReason.LEADERS);
            }
        } else if (acts && due) {
            timers.equalizing.add(MoveReason.LEADERS);
        }
    }

    private boolean isCalm() {
        timers.returnedAt.values().removeIf(atMs -> nowMs - atMs >= CALM_MS);
        timers.returnedAt.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .ifPresent(last -> obstacles.add(new Obstacle(
                        "broker " + last.getKey() + " has just returned, so nothing is evened out for another "
                                + Quantities.time(last.getValue() + CALM_MS - nowMs))));
        return timers.returnedAt.isEmpty()
                && layout.nodes.values().stream()
                        .allMatch(node -> node.present
                                || layout.image.partitionsOf(node.id).isEmpty());
    }

    private void findNewBrokers(LoadEqualizer replicas) {
        if (timers.equalizing.contains(MoveReason.EVEN) && timers.filling.isEmpty()) {
            return;
        }
        // A new active controller goes on with the targets of the former one.
        layout.running.stream()
                .filter(move -> move.reason() == MoveReason.EVEN)
                .forEach(move -> timers.filling.add(move.to().id));
        layout.targets.stream()
                .filter(node -> node.load(Load.REPLICAS) < NEW * layout.mean(Load.REPLICAS)
                        && replicas.tooWide(gap -> gap.low() == node).isPresent())
                .forEach(node -> timers.filling.add(node.id));
    }

    private boolean isDue(LoadEqualizer equalizer, MoveReason step) {
        if (timers.equalizing.contains(step)) {
            return true;
        }
        Optional<LoadEqualizer.Gap> gap = equalizer.tooWide(any -> true);
        if (gap.isEmpty()) {
            timers.wideSince.remove(step);
            return false;
        }
        long leftMs = timers.wideSince.computeIfAbsent(step, first -> nowMs) + WIDE_MS - nowMs;
        if (leftMs <= 0 || !acts) {
            return true;
        }
        obstacles.add(new Obstacle(
                gap.get().words() + "; the balancer acts if that lasts for another " + Quantities.time(leftMs)));
        return false;
    }

    private boolean isRunning(MoveReason step) {
        return layout.running.stream().anyMatch(move -> move.reason() == step);
    }

    private void even(LoadEqualizer equalizer, MoveReason step) {
        boolean begins = timers.equalizing.contains(step) || equalizer.canNarrowAWideGap();
        boolean goesOn = (begins && equalizer.close()) || isRunning(step);
        if (!goesOn && !timers.filling.isEmpty()) {
            // A new broker that cannot be filled must not keep the others from being evened out.
            Set<Integer> filled = Set.copyOf(timers.filling);
            timers.filling.clear();
            timers.equalizing.remove(step);
            Optional<LoadEqualizer.Gap> left = equalizer.tooWide(gap -> filled.contains(gap.low().id));
            if (isDue(equalizer, step)) {
                even(equalizer, step);
            } else {
                left.map(equalizer::obstacle).ifPresent(obstacles::add);
            }
        } else if (goesOn) {
            timers.equalizing.add(step);
        } else {
            timers.equalizing.remove(step);
            equalizer.tooWide(any -> true).map(equalizer::obstacle).ifPresent(obstacles::add);
        }
    }
}
