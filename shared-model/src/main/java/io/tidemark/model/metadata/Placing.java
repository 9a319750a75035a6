package io.tidemark.model.metadata;

/**
 * Records in a partition's state whether a client has chosen its replicas, and whether the balancer is moving one. The
 * balancer moves a pinned partition only to empty a broker or to relieve a full disk.
 *
 * @param pinned true if a client has chosen them (R7.113)
 * @param move NONE unless the reassignment in progress is the balancer's
 * @param grows true if the partition began with fewer than its {@link DefaultReplicas} for lack of brokers, or if the
 *     controllers have added a replica to it (R7.134)
 */
public record Placing(boolean pinned, MoveReason move, boolean grows) {
    public static final Placing FREE = new Placing(false, MoveReason.NONE);
    public static final Placing PINNED = new Placing(true, MoveReason.NONE);
    public static final Placing GROWING = new Placing(false, MoveReason.NONE, true);

    public Placing(boolean pinned, MoveReason move) {
        this(pinned, move, false);
    }

    public boolean moving() {
        return move != MoveReason.NONE;
    }

    public Placing atRest() {
        return grows ? new Placing(pinned, MoveReason.NONE, true) : pinned ? PINNED : FREE;
    }
}
