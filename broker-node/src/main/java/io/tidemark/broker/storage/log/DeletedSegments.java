package io.tidemark.broker.storage.log;

import java.util.EnumSet;
import java.util.Set;

/**
 * The result of one round of retention: it deleted whole segments at the start of a log, with the offsets from
 * {@code from} to {@code to}, exclusive.
 *
 * @param reasons why segments were deleted; empty if none were
 */
public record DeletedSegments(long from, long to, int segments, long bytes, Set<Reason> reasons) {
    /** Why a segment is deleted. */
    public enum Reason {
        /** Its newest record is older than {@code retention.ms}. */
        AGE,
        /** The other segments have {@code retention.bytes} without it. */
        SIZE,
        /** It is below the log start offset. */
        LOG_START,
        /** It is below the local start: the cold tier has its records, and the log start offset stays. */
        LOCAL_START
    }

    /** The result of this round and of a later one together. */
    public DeletedSegments and(DeletedSegments later) {
        Set<Reason> both = EnumSet.noneOf(Reason.class);
        both.addAll(reasons);
        both.addAll(later.reasons);
        return new DeletedSegments(from, later.to, segments + later.segments, bytes + later.bytes, both);
    }

    /** A text for the log: the deleted offsets, and each reason with its setting. */
    public String words(LogSettings settings) {
        StringBuilder text = new StringBuilder("deleted offsets " + from + " to " + (to - 1) + " (" + segments
                + (segments == 1 ? " segment, " : " segments, ") + bytes + " bytes): ");
        String separator = "";
        for (Reason reason : reasons) {
            text.append(separator)
                    .append(
                            switch (reason) {
                                case AGE ->
                                    "older than retention.ms="
                                            + settings.retention().ms();
                                case SIZE ->
                                    "more than retention.bytes="
                                            + settings.retention().bytes();
                                case LOG_START ->
                                    "below the log start offset, which the leader or DeleteRecords has raised";
                                case LOCAL_START -> "the cold tier has them, and they stay readable";
                            });
            separator = ", and ";
        }
        return text.toString();
    }
}
