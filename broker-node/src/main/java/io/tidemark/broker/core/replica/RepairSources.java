package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.PartitionState;

/** Decides whether a repair may put the batches of a replica into this log. It is valid until the next event. */
public final class RepairSources {
    private final int self;
    private final PartitionState state;
    private final Role role;

    RepairSources(int self, PartitionState state, Role role) {
        this.self = self;
        this.state = state;
        this.role = role;
    }

    /**
     * True if this log stays complete with batches of a log that was compacted up to this offset (G3.5). A source
     * outside the ISR may have removed records for newer ones that an unclean election has lost, and this log may still
     * have such records.
     */
    public boolean mayRepairWith(int source, long cleanedTo) {
        boolean sameAsLeader = state.isr().contains(self) || role.confirmed();
        return cleanedTo == 0
                || cleanedTo <= role.log.highWatermark()
                        && (source == self || state.isr().contains(source) && sameAsLeader);
    }

    /**
     * True if the source is known to have this log's records below that offset, although no leader epoch proves it
     * (G3.15).
     *
     * @param to 0 if the epochs of all its batches were checked
     */
    public boolean mayLearnEpochsFrom(int source, long to) {
        boolean sameAsLeader = role.confirmed() || role instanceof Leading;
        return to == 0
                || source == self
                || (role.confirmed() && source == state.leader())
                || (sameAsLeader && state.isr().contains(source) && to <= role.log.knownCommitted());
    }
}
