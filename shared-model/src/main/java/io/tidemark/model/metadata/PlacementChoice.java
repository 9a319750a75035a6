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
public record PlacementChoice(boolean pinned, MoveReason move, boolean grows) {
    public static final PlacementChoice FREE = new PlacementChoice(false, MoveReason.NONE);
    public static final PlacementChoice PINNED = new PlacementChoice(true, MoveReason.NONE);
    public static final PlacementChoice GROWING = new PlacementChoice(false, MoveReason.NONE, true);

    public PlacementChoice(boolean pinned, MoveReason move) {
        this(pinned, move, false);
    }

    public boolean moving() {
        return move != MoveReason.NONE;
    }

    public PlacementChoice atRest() {
        return grows ? new PlacementChoice(pinned, MoveReason.NONE, true) : pinned ? PINNED : FREE;
    }
}
