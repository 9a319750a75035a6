package io.tidemark.broker.storage.io;

import java.io.IOException;

/** The index has lost aborted transactions that a search needs. {@code SegmentLog.rebuildTransactions} finds them. */
public final class IncompleteIndexException extends IOException {
    private static final long serialVersionUID = 1L;

    public IncompleteIndexException(long offset) {
        super("the index lacks aborted transactions at or above offset " + offset
                + "; the broker reads them from the segments again");
    }
}
