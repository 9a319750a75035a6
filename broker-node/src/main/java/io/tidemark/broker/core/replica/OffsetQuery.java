package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.ErrorCode;

/**
 * Asks for the start or the end of the log, as that reader may see it (ListOffsets).
 *
 * @param leaderEpoch the reader's leader epoch, -1 if it does not state it
 * @param committed true if the client reads with read_committed
 */
public record OffsetQuery(int leaderEpoch, Bound bound, boolean fromClient, boolean committed) {
    /** Creates a query that is not limited by the last stable offset. */
    public OffsetQuery(int leaderEpoch, Bound bound, boolean fromClient) {
        this(leaderEpoch, bound, fromClient, false);
    }

    /** The offset asked for. {@link #LOOKUP} is the end of the range in which timestamps may be looked up. */
    public enum Bound {
        EARLIEST,
        LATEST,
        LOOKUP
    }

    /** The offset with its leader epoch; both are -1 on error. */
    public record Answer(ErrorCode error, long offset, int leaderEpoch) {
        public static Answer refused(ErrorCode error) {
            return new Answer(error, -1, -1);
        }
    }
}
