package io.tidemark.quorum.core.balance;

import io.tidemark.model.Quantities;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.DiskFill;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.Obstacle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Turns the result of a balancer pass into the {@link BalanceReport} that operators see: the brokers' loads, the
 * running and planned moves, their obstacles, and an estimate of the bytes and time left.
 */
record Forecast(Layout layout, BalanceSettings settings) {
    private static final int MOST_OBSTACLES = 20;

    BalanceReport report(List<Obstacle> found, WallTime now) {
        long pausedMs = settings.pausedUntilMs() - now.ms();
        List<String> obstacles = new ArrayList<>();
        if (!settings.on() && layout.planned.stream().anyMatch(move -> move.reason() != MoveReason.RETIRE)) {
            obstacles.add("the balancer only advises; 'tidemark balance on' lets it act");
        }
        if (pausedMs > 0) {
            obstacles.add("the balancer is paused for another " + Quantities.time(pausedMs)
                    + "; 'tidemark balance resume' ends that");
        }
        found.stream().limit(MOST_OBSTACLES).map(Obstacle::text).forEach(obstacles::add);
        List<BalanceReport.Move> moves = new ArrayList<>();
        Map<Node, Long> incoming = new HashMap<>();
        for (Move move :
                Stream.concat(layout.running.stream(), layout.planned.stream()).toList()) {
            moves.add(new BalanceReport.Move(
                    layout.topicOf(move.part()),
                    move.part().state.id().partition(),
                    move.from().id,
                    move.to().id,
                    move.why(),
                    move.bytesLeft(),
                    moves.size() < layout.running.size()));
            incoming.merge(move.to(), move.bytesLeft(), Long::sum);
        }
        long listed = moves.stream().mapToLong(BalanceReport.Move::bytesLeft).sum();
        long bytes = listed + (layout.isFull() ? unplannedBytes() : 0);
        double seconds = incoming.entrySet().stream()
                .mapToDouble(target -> target.getValue() / rateOf(target.getKey()))
                .max()
                .orElse(0);
        return new BalanceReport(
                !settings.on() ? "advise" : pausedMs > 0 ? "paused" : "on",
                brokers(),
                moves,
                bytes,
                (long) Math.ceil(seconds * bytes / Math.max(1, listed)),
                (int) layout.parts.stream()
                        .filter(part -> part.state.placing().pinned() && !part.topic.hidden())
                        .count(),
                obstacles);
    }

    private double rateOf(Node node) {
        return node.report == null || node.report.moveRate() <= 0 ? settings.maxRate() : node.report.moveRate();
    }

    /** Estimates the bytes of the moves that are missing because the plan was cut off at {@link Layout#MOST_MOVES}. */
    private long unplannedBytes() {
        Move last = layout.planned.getLast();
        return (long)
                switch (last.reason()) {
                    case REPAIR, RETIRE ->
                        layout.planned.stream()
                                .map(Move::from)
                                .distinct()
                                .mapToDouble(node -> node.load(Load.BYTES))
                                .sum();
                    case DISK ->
                        Math.max(
                                0,
                                last.from().used
                                        - Evacuation.ROOMY * last.from().capacity());
                    case RACKS, EVEN ->
                        layout.planned.stream()
                                .map(Move::to)
                                .distinct()
                                .mapToDouble(node -> Math.max(
                                        0,
                                        (1 - LoadEqualizer.ENDS) * layout.mean(Load.BYTES) * node.size
                                                - node.load(Load.BYTES)))
                                .sum();
                    case LEADERS, NONE -> 0;
                };
    }

    /** The loads as they are now, before any move. */
    private List<BalanceReport.Broker> brokers() {
        Map<Integer, double[]> sums = new HashMap<>();
        layout.nodes.keySet().forEach(id -> sums.put(id, new double[Load.values().length]));
        for (PlannedPartition part : layout.parts) {
            for (Integer id : part.state.replicas()) {
                double[] sum = sums.get(id);
                sum[Load.WRITES.ordinal()] += part.writeRate;
                if (id == part.state.leader()) {
                    sum[Load.SERVED.ordinal()] += part.servedRate;
                    sum[Load.LEADERS.ordinal()]++;
                }
            }
        }
        return layout.nodes.values().stream()
                .map(node -> broker(node, sums.get(node.id)))
                .toList();
    }

    private BalanceReport.Broker broker(Node node, double[] sum) {
        return new BalanceReport.Broker(
                node.id,
                Objects.toString(node.rack, ""),
                node.present,
                node.retiring,
                layout.image.partitionsOf(node.id).size(),
                (int) sum[Load.LEADERS.ordinal()],
                node.report == null ? 0 : node.report.logBytes(),
                node.report == null
                        ? -1
                        : DiskFill.percent(node.capacity(), node.report.disk().free()),
                Math.round(sum[Load.WRITES.ordinal()]),
                Math.round(sum[Load.SERVED.ordinal()]));
    }
}
