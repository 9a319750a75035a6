package io.tidemark.broker.explore.transactions;

/** The kinds of moves that the bounds limit. */
enum Fault {
    /** A new coordinator is elected. */
    COORDINATOR("C"),
    /** A new leader of a partition is elected. */
    LEADER("E"),
    /** A new leader of a partition lacks replicated entries. */
    UNCLEAN("U"),
    /** A sender abandons a call. The call may still arrive, at any later time. */
    LOSS("L"),
    /** A coordinator aborts the open transaction because of its timeout. */
    TIMEOUT("T"),
    /** The deadlines of a leader pass: it refuses the waiting batches and doubts its registrations. */
    WAIT("W"),
    /** The hold of a cut reaches its deadline before the release. */
    HOLD("H"),
    /** A second incarnation of the client starts, and the first one continues. */
    RESTART("R"),
    /** A request reaches a deposed coordinator or leader. */
    STALE("S"),
    /** The metadata of a coordinator shows a partition without a leader, before it shows the new one. */
    NO_LEADER("N");

    final String letter;

    Fault(String letter) {
        this.letter = letter;
    }

    /** True if the move only follows an election. It does not count as a fault of its own. */
    boolean followsElection() {
        return this == STALE || this == NO_LEADER;
    }
}
