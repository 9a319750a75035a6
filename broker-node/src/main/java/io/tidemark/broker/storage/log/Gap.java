package io.tidemark.broker.storage.log;

import io.tidemark.model.OffsetRange;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Damage in a segment: there is no whole batch between these positions, and these offsets cannot be read. Ends are
 * exclusive.
 *
 * @param afterMs and {@code beforeMs}: the timestamps of the batches before and behind it; -1 if unknown
 */
public record Gap(OffsetRange offsets, int start, int end, long afterMs, long beforeMs) {
    private static final int NAMED = 10;

    /** Returns the part from {@code offset} on, at other positions. */
    Gap rest(long offset, int newStart, int newEnd) {
        return new Gap(new OffsetRange(offset, offsets.to()), newStart, newEnd, afterMs, beforeMs);
    }

    /** True if the file has not even damaged bytes for these offsets, as after the loss of a segment (G3.13). */
    boolean hasNoBytes() {
        return start == end;
    }

    /** Names the offsets, bytes and times (G3.9). */
    public String words() {
        return offsets + " (" + (end - start) + " bytes"
                + (afterMs < 0 ? "" : ", after a record of " + Instant.ofEpochMilli(afterMs))
                + (beforeMs < 0 ? "" : ", before a record of " + Instant.ofEpochMilli(beforeMs)) + ")";
    }

    /** Names the first gaps, and counts the others. */
    public static String words(List<Gap> gaps) {
        return gaps.stream().limit(NAMED).map(gap -> gap.words()).collect(Collectors.joining(", "))
                + (gaps.size() > NAMED ? " and " + (gaps.size() - NAMED) + " more ranges" : "");
    }
}
