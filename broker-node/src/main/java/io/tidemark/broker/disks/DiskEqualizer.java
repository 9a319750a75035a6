package io.tidemark.broker.disks;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.DiskState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the next replica to move from a full disk of a broker to its emptiest one, so that the disks fill evenly
 * (D11). {@link DiskKeeper} calls these pure functions while no other move is pending.
 */
final class DiskEqualizer {
    /** Moves begin only from a disk that is fuller than this fraction. */
    private static final double FULL = 0.70;
    /** The tolerated difference between the fills of two disks, as a fraction. */
    private static final double GAP = 0.15;
    /** A move that narrows the gap by less is not worth its pause. */
    private static final double LEAST_GAIN = 0.000_01;

    record Pair(DiskState from, DiskState to) {
        private double gapAfter(long bytes) {
            return Math.abs(from.filled(-bytes) - to.filled(bytes));
        }
    }

    private DiskEqualizer() {}

    /**
     * Returns each disk that is too full with the emptiest one; the fullest first.
     *
     * @param begun true if the last decision has moved a replica: the gap is then closed also below 70 %
     */
    static List<Pair> uneven(List<DiskState> disks, boolean begun) {
        Comparator<DiskState> byFill = Comparator.comparingDouble(disk -> disk.filled(0));
        return disks.stream().filter(disk -> disk.takesReplicas() && disk.capacity() > 0).min(byFill).stream()
                .flatMap(to -> disks.stream()
                        .filter(from -> from.online()
                                && (begun || from.filled(0) > FULL)
                                && from.filled(0) - to.filled(0) > GAP)
                        .sorted(byFill.reversed())
                        .map(from -> new Pair(from, to)))
                .toList();
    }

    /**
     * Returns the replica that leaves the smallest gap. The target ends emptier than the source was, so none moves
     * back.
     */
    static Optional<PartitionId> best(Pair pair, Map<PartitionId, Long> bytes) {
        return bytes.keySet().stream()
                .sorted()
                .filter(id -> pair.gapAfter(bytes.get(id)) < pair.gapAfter(0) - LEAST_GAIN
                        && pair.to.filled(bytes.get(id)) < pair.from.filled(0))
                .min(Comparator.comparingDouble(id -> pair.gapAfter(bytes.get(id))));
    }
}
