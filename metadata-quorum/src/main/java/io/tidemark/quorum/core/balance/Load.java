package io.tidemark.quorum.core.balance;

import java.util.List;

/**
 * The loads that the balancer evens out between brokers. A gap is the difference between two brokers in one load; each
 * load says at which gap {@link LoadEqualizer} begins and ends its moves.
 */
public enum Load {
    BYTES("the bytes on their disks", 1 << 30),
    WRITES("their write rates", 1e6),
    REPLICAS("their numbers of replicas", 10),
    SERVED("the bytes that their leaders take and serve", 1e6),
    LEADERS("their numbers of leaders", 10);

    static final List<Load> OF_REPLICAS = List.of(BYTES, WRITES, REPLICAS);
    static final List<Load> OF_LEADERS = List.of(SERVED, LEADERS);

    /** Completes "the brokers differ in". */
    final String words;
    /** The smallest gap that can begin moves, in the load's unit: bytes, bytes per second, or a count. */
    final double floor;

    Load(String words, double floor) {
        this.words = words;
        this.floor = floor;
    }

    /** Returns the smallest gap between two brokers at which moves begin. */
    public double wideGap(double mean) {
        return Math.max(Math.nextUp(mean * LoadEqualizer.BEGINS), floor);
    }

    /** Returns the smallest gap that moves close once they have begun. */
    public double closedGap(double mean) {
        return Math.max(Math.nextUp(mean * LoadEqualizer.ENDS), finest());
    }

    /** Once moves have begun, they close a gap down to this. */
    double finest() {
        return this == REPLICAS || this == LEADERS ? 2 : floor;
    }

    double of(PlannedPartition part) {
        return switch (this) {
            case BYTES -> part.bytes;
            case WRITES -> part.writeRate;
            case SERVED -> part.servedRate;
            case REPLICAS, LEADERS -> 1;
        };
    }
}
