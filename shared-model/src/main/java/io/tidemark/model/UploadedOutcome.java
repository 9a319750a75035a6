package io.tidemark.model;

/** The outcome that the cold tier has for a transaction which is open in the leader's log (H8). */
public enum UploadedOutcome {
    /** The store has no record of the transaction, so its coordinator decides. */
    NONE,
    /** The store has not answered yet. */
    UNKNOWN,
    COMMIT,
    ABORT
}
