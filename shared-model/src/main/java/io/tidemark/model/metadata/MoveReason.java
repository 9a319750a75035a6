package io.tidemark.model.metadata;

/** Why the balancer moves a replica or a leadership, the most urgent reason first (R7.110). */
public enum MoveReason {
    NONE,
    REPAIR,
    RETIRE,
    DISK,
    RACKS,
    EVEN,
    LEADERS;

    /** True if the move empties a broker. Such a move also takes hidden topics, and may fill a disk further. */
    public boolean evacuates() {
        return this == REPAIR || this == RETIRE;
    }

    public boolean movesPinned() {
        return evacuates() || this == DISK;
    }
}
