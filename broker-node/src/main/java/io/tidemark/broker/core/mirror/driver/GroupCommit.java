package io.tidemark.broker.core.mirror.driver;

import java.util.List;

/**
 * Copied offsets on their way to the local coordinator of their group. The coordinator's broker compares each with the
 * group's present offset, so that a late commit of a former driver does not move the group back.
 */
public record GroupCommit(String group, boolean share, List<Row> rows) {
    /**
     * @param topicId the local id, as text
     * @param loweredFrom the offset that the group had at the source before it went back there; -1 if it did not
     * @param renewal true if the row only keeps an equal offset from expiring, because a user may have set the group back here
     */
    public record Row(
            String topicId,
            int partition,
            long offset,
            int leaderEpoch,
            String metadata,
            long loweredFrom,
            boolean renewal) {}

    /** The outcomes of a commit, from the best to the worst. */
    public enum Outcome {
        DONE,
        /** The commit is done, and the group has kept a higher offset in some partition. */
        AHEAD,
        /** The group has local members, and keeps its offsets. */
        BUSY,
        FAILED
    }

    /** @param reason empty unless the commit has failed */
    public record Result(Outcome outcome, String reason) {
        public static Result failed(String reason) {
            return new Result(Outcome.FAILED, reason);
        }
    }

    /**
     * True if the row replaces the group's present offset, which is -1 if there is none (M25). An equal offset is
     * committed again so that it does not expire; a share group would lose its acknowledgements by that.
     */
    public boolean replaces(Row row, long present) {
        return present == row.offset()
                ? !share
                : !row.renewal() && (present < row.offset() || present <= row.loweredFrom());
    }
}
