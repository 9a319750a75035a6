package io.tidemark.broker.partition.traffic;

import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import io.tidemark.model.metadata.MoveReason;

/**
 * The rate at which a broker copies replicas for the balancer. It rises by steps, and halves when producers wait
 * notably longer than usual (R7.112). A periodic job derives each value from the last with {@link #next}.
 *
 * @param rate bytes per second, without the new records of the moving partitions
 * @param quietNanos the usual time of acks=all without moves; 0 if unknown
 */
public record MovePace(long rate, double quietNanos) {
    private static final long LEAST = 10_000_000;
    private static final long LEAST_FOR_REPAIR = 50_000_000;
    private static final int STEPS = 20;
    /** The rate halves when acks=all takes longer than this multiple of its usual time. */
    private static final double TOLERATED = 1.25;
    /** The weight of one sample in the moving average of the usual time. */
    private static final double WEIGHT = 0.2;

    public static final MovePace FIRST = new MovePace(LEAST, 0);

    /**
     * @param urgent the most urgent move in the cluster; NONE if there is none
     * @param ackNanos the mean time of acks=all since the last call; 0 without such requests
     * @param slow true if the broker writes slowly. A new broker leads nothing, so it sees no producer wait
     */
    public MovePace next(MoveReason urgent, double ackNanos, boolean slow, long maxRate) {
        long least = Math.min(maxRate, urgent == MoveReason.REPAIR ? LEAST_FOR_REPAIR : LEAST);
        double usual = quietNanos == 0 ? ackNanos : quietNanos;
        if (urgent == MoveReason.NONE) {
            // Moves come in waves, so the rate fades between them and does not begin anew.
            return new MovePace(
                    Longs.constrainToRange(rate - maxRate / STEPS, least, maxRate),
                    ackNanos == 0 ? usual : usual + WEIGHT * (ackNanos - usual));
        }
        long wanted = slow || ackNanos > TOLERATED * usual ? rate / 2 : LongMath.saturatedAdd(rate, maxRate / STEPS);
        return new MovePace(Longs.constrainToRange(wanted, least, maxRate), usual);
    }
}
