package io.tidemark.broker.core.replica;

/**
 * A follower's statement that its log should lead, because it has records that the leader lacks (B26). The follower
 * sends it as a fetch from an offset that no log reaches, with the last epoch that the leader has named. A leader that
 * does not accept the claim answers that the logs diverge, as for any offset beyond its end.
 */
enum Claim {
    /**
     * The follower has the leader's whole log and more, or it has records below its high watermark that the leader
     * lacks.
     */
    MORE(Long.MAX_VALUE),
    /**
     * Each log has records that the other lacks, and the follower's are of a later epoch. This counts only from a
     * proven member of the ELR: the leader's records may be committed, and no other replica need have them.
     */
    LATER(Long.MAX_VALUE - 1);

    final long offset;

    Claim(long offset) {
        this.offset = offset;
    }

    /** Returns the claim that a fetch from this offset makes; null for an ordinary fetch. */
    static Claim at(long offset) {
        if (offset < LATER.offset) {
            return null;
        }
        return offset == MORE.offset ? MORE : LATER;
    }
}
