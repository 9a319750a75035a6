package io.tidemark.broker.sim.judge;

/** The outcome of one transaction. Its client may be told it, and each reader of its records sees it. */
public final class JudgedTransaction {
    private final String name;
    private boolean asksToCommit;

    /** Null until somebody has learned the outcome. */
    private Boolean committed;

    public JudgedTransaction(String name) {
        this.name = name;
    }

    /** Notes that the client is about to send its EndTxn. */
    public void asksFor(boolean commit) {
        asksToCommit = commit;
    }

    /** Notes that the EndTxn has succeeded. */
    public void told() {
        ended(asksToCommit, "its client is told");
    }

    boolean committed() {
        return Boolean.TRUE.equals(committed);
    }

    boolean mayHaveCommitted() {
        return committed == null ? asksToCommit : committed;
    }

    void ended(boolean commit, String evidence) {
        String outcome = "the transaction " + name + (commit ? " has committed" : " has aborted") + ", as " + evidence;
        if (commit && !asksToCommit) {
            throw Judge.violation(outcome + ", but its client has not asked for that");
        } else if (committed != null && committed != commit) {
            throw Judge.violation(outcome + ", but it had the other outcome before");
        }
        committed = commit;
    }
}
