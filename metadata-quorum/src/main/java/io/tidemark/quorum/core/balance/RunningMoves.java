package io.tidemark.quorum.core.balance;

import io.tidemark.model.PartitionId;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.Obstacle;
import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Checks the balancer's running moves at the start of each pass: cancels those that cannot end, and lets those end that
 * have made their copy and only wait for a lost broker (R7.111).
 */
public final class RunningMoves {
    static final long STALLED_MS = 10 * 60_000L;
    /** A restart of the target takes less, and keeps what it has copied. */
    static final long TARGET_LOST_MS = 2 * 60_000L;
    /** The longest wait for an absent member of the ELR, so that a retirement ends even if repairs are put off. */
    static final long ELR_KEPT_MS = 15 * 60_000L;
    /** For so long, a replica whose move was cancelled for lack of room needs a margin. */
    private static final long FAILED_FOR_ROOM_MS = 60 * 60_000L;

    private final Layout layout;
    private final Timers timers;
    private final long nowMs;
    private final Predicate<Node> lost;
    private final Consumer<Obstacle> obstacles;

    RunningMoves(Layout layout, Timers timers, long nowMs, Predicate<Node> lost, Consumer<Obstacle> obstacles) {
        this.layout = layout;
        this.timers = timers;
        this.nowMs = nowMs;
        this.lost = lost;
        this.obstacles = obstacles;
    }

    /** Returns a copy of the replicas as they were before the balancer's move, if there is one. */
    public static List<Integer> origin(PartitionState state) {
        List<Integer> replicas = new ArrayList<>(state.replicas());
        if (state.placing().moving()) {
            replicas.removeAll(state.removing());
            Collections.replaceAll(
                    replicas, state.adding().get(0), state.removing().get(0));
        }
        return replicas;
    }

    /** True if neither the ISR nor an election can need that replica. */
    public static boolean isDispensable(PartitionState state, int replica) {
        return state.hasLeader()
                && !state.isr().contains(replica)
                && !state.elr().contains(replica);
    }

    List<Move> corrections() {
        Map<PartitionId, Timers.Progress> before = Map.copyOf(timers.progress);
        timers.progress.clear();
        timers.stalled.values().removeIf(last -> nowMs - last.sinceMs() > 2 * STALLED_MS);
        timers.failedForRoomAt.values().removeIf(atMs -> nowMs - atMs > FAILED_FOR_ROOM_MS);
        if (!timers.failedForRoomAt.isEmpty()) {
            layout.parts.forEach(part -> part.failedForRoom = timers.failedForRoomAt.containsKey(part.state.id()));
        }
        layout.nodes.values().forEach(this::tellOfWaitingCopy);
        List<Move> corrections = new ArrayList<>();
        for (Move move : layout.running) {
            PartitionState state = move.part().state;
            Timers.Progress last = before.get(state.id());
            long bytes = move.to().holds(move.part());
            boolean stands = last != null && last.target() == move.to().id && last.bytes() == bytes;
            timers.progress.put(state.id(), stands ? last : new Timers.Progress(move.to().id, bytes, nowMs));
            if (isDispensable(state, move.to().id)) {
                hopeless(move)
                        .ifPresent(why -> corrections.add(new Move(
                                move.part(),
                                move.from(),
                                move.to(),
                                MoveReason.NONE,
                                "cancels the move to broker " + move.to().id + ", which " + why)));
            } else {
                freed(move).ifPresent(corrections::add);
            }
        }
        return corrections;
    }

    /** Names one of the copies that the balancer has not begun, and so cannot cancel. */
    private void tellOfWaitingCopy(Node node) {
        node.room.waiting().entrySet().stream()
                .filter(copy -> node.present
                        && node.report != null
                        && copy.getValue() > 0
                        && !copy.getKey().state.isMovingTo(node.id))
                .findFirst()
                .ifPresent(copy -> obstacles.accept(layout.obstacle(
                        copy.getKey(),
                        "waits for room on broker "
                                + node.id
                                + ", whose disk would reach its reserve with another "
                                + Quantities.bytes(copy.getValue())
                                + "; make room there, or "
                                + (copy.getKey().state.adding().contains(node.id)
                                        ? "cancel the reassignment"
                                        : "reassign the partition"))));
    }

    private Optional<String> hopeless(Move move) {
        Node to = move.to();
        Timers.Progress progress = timers.progress.get(move.part().state.id());
        if (to.rack == null || lost.test(to) || timers.absentMs(to, nowMs) >= TARGET_LOST_MS) {
            return Optional.of("is lost");
        } else if (to.retiring) {
            return Optional.of("retires");
        } else if (lacksRoom(to, move.part())) {
            timers.failedForRoomAt.put(move.part().state.id(), nowMs);
            return Optional.of("would have a full disk");
        } else if (move.reason() == MoveReason.RETIRE && move.from().present && !move.from().retiring) {
            return Optional.of("need not replace broker " + move.from().id + " any more");
        } else if (nowMs - progress.sinceMs() >= STALLED_MS) {
            timers.stalled.put(move.part().state.id(), progress);
            return Optional.of("has copied nothing for " + Quantities.time(STALLED_MS));
        }
        return Optional.empty();
    }

    /** Without a report of the target, the bytes that it has copied would count twice. */
    private static boolean lacksRoom(Node to, PlannedPartition part) {
        return to.report != null
                && (to.room.usedAround(part) > Evacuation.BRIM
                        || to.room.waiting().containsKey(part));
    }

    /** The copy is done. Returns the move that can end now: this one, or one that replaces a lost replica instead. */
    private Optional<Move> freed(Move move) {
        PlannedPartition part = move.part();
        if (part.state.isr().contains(move.to().id)) {
            List<Integer> staying = new ArrayList<>(part.state.isr());
            staying.removeAll(part.state.removing());
            if (part.state.isr().size() > part.state.minIsr()
                    && !part.state.racks().isLackedBy(staying)) {
                return Optional.of(move);
            }
            for (Node other : part.replicas) {
                boolean retires = other.retiring && !other.present;
                if ((retires || lost.test(other)) && !staysEligible(part, other) && racksCanBeKept(move, other)) {
                    return Optional.of(
                            new Move(part, other, move.to(), retires ? MoveReason.RETIRE : MoveReason.REPAIR));
                }
            }
            if (part.state.elr().contains(move.from().id) && !staysEligible(part, move.from())) {
                return Optional.of(move);
            }
        }
        obstacles.accept(layout.obstacle(
                part,
                "waits for more replicas in sync before its move ends; start its brokers " + part.state.replicas()));
        return Optional.empty();
    }

    /**
     * True if the broker is in the ELR, and may only be restarting, has the only second copy (R7.66), or may stand for a
     * missing rack (RK3).
     */
    private boolean staysEligible(PlannedPartition part, Node node) {
        long keptMs = Math.min(ELR_KEPT_MS, BalanceSettings.of(layout.image).replaceAfterMs());
        boolean secondCopy = part.state.isr().size() + part.state.elr().size() <= 2;
        return part.state.elr().contains(node.id)
                && (secondCopy || part.state.lacksRacks() || node.present || timers.absentMs(node, nowMs) < keptMs);
    }

    /** True if the racks allow the source to stay in the place of that replica, or a next move can restore them. */
    private boolean racksCanBeKept(Move move, Node gone) {
        PlannedPartition part = move.part();
        return layout.racksAllow(part, gone, move.from())
                || layout.targets.stream()
                        .anyMatch(next -> part.placeOf(next) < 0
                                && next.hasRoom(part, Evacuation.BRIM)
                                && layout.racksAllow(part, gone, next));
    }
}
