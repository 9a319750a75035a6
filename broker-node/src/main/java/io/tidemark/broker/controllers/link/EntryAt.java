package io.tidemark.broker.controllers.link;

import io.tidemark.model.metadata.QuorumQuery.HistoryAnswer;
import io.tidemark.model.metadata.QuorumQuery.StoredEntry;

/**
 * What the active controller's log has at an index.
 *
 * @param bytes the metadata entry, empty if it is an entry of Ratis itself; null unless {@code state} is
 *     {@link State#THERE}
 */
public record EntryAt(State state, byte[] bytes) {
    /** Says whether the log has an entry at the index. */
    public enum State {
        THERE,
        /** The log ends before it. */
        BEYOND_END,
        /** The log starts behind the index, or cannot be read there. */
        UNKNOWN
    }

    static final EntryAt UNKNOWN = new EntryAt(State.UNKNOWN, null);

    /** @param answer of a controller that was asked for its log from {@code index} on */
    static EntryAt of(long index, HistoryAnswer answer) {
        if (answer.committed() < index) {
            return new EntryAt(State.BEYOND_END, null);
        }
        StoredEntry first = answer.entries().isEmpty() ? null : answer.entries().get(0);
        return first == null || first.index() != index ? UNKNOWN : new EntryAt(State.THERE, first.bytes());
    }
}
