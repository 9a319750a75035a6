package io.tidemark.tool.watch.judge;

import com.google.common.collect.Range;
import java.util.List;
import java.util.OptionalLong;

/**
 * Gives the judge the times and the limit that only the caller of a watch knows.
 *
 * @param healedMs the end of the last fault, if the application has had time to recover from it. Else a client that stays
 *     silent or behind may just have been closed, and is not judged for that.
 * @param endMs when the application was told to stop
 * @param stopped the times in which a program was killed, stopped or paused on purpose, or had finished
 * @param maxWaitMs the most that a client may add to a time in which the cluster was unavailable
 */
public record Scene(OptionalLong healedMs, long endMs, List<Range<Long>> stopped, long maxWaitMs) {
    public static final long USUAL_MAX_WAIT_MS = 5_000;
}
