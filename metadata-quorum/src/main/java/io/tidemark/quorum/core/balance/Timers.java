package io.tidemark.quorum.core.balance;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.MoveReason;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state that {@link Planner} carries from one pass of the balancer to the next: how long brokers have been absent,
 * loads uneven and moves without progress. A pass changes only its own {@link #copy}. Times are monotonic milliseconds.
 */
final class Timers {
    /** The bytes that the target of a move has, and since when. */
    record Progress(int target, long bytes, long sinceMs) {}

    /** The time at which this controller's balancer started. */
    final long beganMs;

    final Map<Integer, Long> absentSince = new HashMap<>();
    final Map<Integer, Long> returnedAt = new HashMap<>();
    /** The last broker epoch of each broker. A new one shows a restart that fell between two passes. */
    final Map<Integer, Long> epochs = new HashMap<>();
    /** Brokers whose disks were too full, and have not come down yet. */
    final Set<Integer> relieved = new HashSet<>();
    /** For EVEN and LEADERS: the time since which the loads of two brokers differ too much. */
    final Map<MoveReason, Long> wideSince = new EnumMap<>(MoveReason.class);

    /** The steps, of EVEN and LEADERS, that are evening out loads, and go on without another wait. */
    final Set<MoveReason> equalizing = EnumSet.noneOf(MoveReason.class);
    /**
     * If there are any, only these new brokers receive replicas: the gaps between the others were no reason to begin.
     */
    final Set<Integer> filling = new HashSet<>();

    final Map<PartitionId, Progress> progress = new HashMap<>();
    /** The last progress of moves that were cancelled for lack of more. */
    final Map<PartitionId, Progress> stalled = new HashMap<>();

    NewPartitions newPartitions = NewPartitions.UNKNOWN;
    /** When the last move of a partition was cancelled because its target lacked room. */
    final Map<PartitionId, Long> failedForRoomAt = new HashMap<>();

    Timers(long beganMs) {
        this.beganMs = beganMs;
    }

    Timers copy() {
        Timers copy = new Timers(beganMs);
        copy.absentSince.putAll(absentSince);
        copy.returnedAt.putAll(returnedAt);
        copy.epochs.putAll(epochs);
        copy.relieved.addAll(relieved);
        copy.wideSince.putAll(wideSince);
        copy.equalizing.addAll(equalizing);
        copy.progress.putAll(progress);
        copy.stalled.putAll(stalled);
        copy.failedForRoomAt.putAll(failedForRoomAt);
        copy.filling.addAll(filling);
        copy.newPartitions = newPartitions;
        return copy;
    }

    /** Notes absences and returns. A broker without replicas counts as new, not as returned. */
    void seeBrokers(Layout layout, long nowMs) {
        Stream.of(absentSince, returnedAt, epochs)
                .forEach(times -> times.keySet().retainAll(layout.nodes.keySet()));
        for (Node node : layout.nodes.values()) {
            if (!node.present) {
                absentSince.putIfAbsent(node.id, nowMs);
                continue;
            }
            long epoch = layout.image.broker(node.id).epoch();
            Long before = epochs.put(node.id, epoch);
            if ((absentSince.remove(node.id) != null || before != null && before != epoch) && !node.parts.isEmpty()) {
                returnedAt.put(node.id, nowMs);
            }
        }
    }

    /** -1 if the broker is present. */
    long absentMs(Node node, long nowMs) {
        return node.present ? -1 : nowMs - absentSince.get(node.id);
    }

    boolean hasStalled(PlannedPartition part, Node target) {
        Progress last = stalled.isEmpty() ? null : stalled.get(part.state.id());
        return last != null && last.target() == target.id;
    }
}
