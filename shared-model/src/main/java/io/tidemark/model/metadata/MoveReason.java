package io.tidemark.model.metadata;

/** The reasons for which the balancer moves a replica or a leadership, the most urgent first (R7.110). */
public enum MoveReason {
    /** The balancer has no move; in a command, cancels the running one. */
    NONE,
    /** The source broker has been absent for too long. */
    REPAIR,
    /** An operator retires the source broker. */
    RETIRE,
    /** The disk of the source broker is too full. */
    DISK,
    /** The partition could be in more racks. */
    RACKS,
    /** The brokers differ in bytes, write rate or number of replicas. */
    EVEN,
    /** The brokers differ in the load of their leaders. Only the preferred leader changes. */
    LEADERS;

    /** True if the move empties a broker. Such a move also takes hidden topics, and may fill a disk further. */
    public boolean evacuates() {
        return this == REPAIR || this == RETIRE;
    }

    public boolean movesPinned() {
        return evacuates() || this == DISK;
    }
}
