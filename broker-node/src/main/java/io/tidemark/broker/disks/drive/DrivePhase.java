package io.tidemark.broker.disks.drive;

/**
 * The states of a drive, and the table of their transitions. {@link DriveLifecycle} acts on an event only if the table
 * has it, so a directory is never opened again while a call from before its failure could still write to it (D7).
 *
 * <pre>
 *   OPENING --RECOVERED--&gt; ONLINE
 *   OPENING, ONLINE --FAILURE--&gt; FAILED --CALLS_ENDED--&gt; CLOSING --FILES_CLOSED--&gt; CLOSED --REOPEN--&gt; OPENING
 * </pre>
 */
enum DrivePhase {
    /** The directory is being locked, and its logs recovered. */
    OPENING,
    /** Partitions may use the directory. */
    ONLINE,
    /** New calls to the disk are refused. Earlier ones may still hang in it. */
    FAILED,
    /** Another thread closes the files. */
    CLOSING,
    /** The broker holds nothing on the disk, so it can be unmounted. */
    CLOSED;

    enum Event {
        /** All logs are recovered. */
        RECOVERED,
        /** A call to the disk has failed, or has reached its timeout. */
        FAILURE,
        /** No call to the disk is in progress. */
        CALLS_ENDED,
        /** The close has ended, also with an error. */
        FILES_CLOSED,
        /** An operator, or the retry of a full disk, asks to open the directory again. */
        REOPEN
    }

    /** Returns the next phase, or this one if it ignores the event. */
    DrivePhase after(Event event) {
        return switch (event) {
            case RECOVERED -> this == OPENING ? ONLINE : this;
            case FAILURE -> this == OPENING || this == ONLINE ? FAILED : this;
            case CALLS_ENDED -> this == FAILED ? CLOSING : this;
            case FILES_CLOSED -> this == CLOSING ? CLOSED : this;
            case REOPEN -> this == CLOSED ? OPENING : this;
        };
    }
}
