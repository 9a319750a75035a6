package io.tidemark.tool.watch.judge;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * All that a watch has found out. It has no content of any record.
 *
 * @param unavailableMs for how long each partition of the application was unavailable in all, if it ever was
 * @param limits what the watch cannot know, a sentence each
 */
public record WatchReport(
        SortedMap<String, Long> unavailableMs,
        List<Writer> writers,
        List<Group> groups,
        List<Finding> findings,
        List<String> limits) {
    /**
     * A client that has written. The counts are of records, except those of transactions.
     *
     * @param acks the weakest setting that it has used: "0", "1" or "all"
     * @param storedTwice further copies; null if no key or header identifies its records
     * @param neverStored refused, and nowhere in their topics
     * @param ackMs the time of each batch that was taken
     */
    public record Writer(
            String client,
            String software,
            String acks,
            boolean idempotent,
            long records,
            Wait longestWait,
            long truncated,
            Long storedTwice,
            long refused,
            long neverStored,
            long abortedTransactions,
            long openTransactions,
            @JsonIgnore long[] ackMs) {}

    /**
     * A consumer group. The counts are of records.
     *
     * @param readAgain sent to it more than once; null if its fetches cannot be told from those of another group
     * @param mostLag the most that were written and not committed
     * @param caughtUpMs from the time of that lag until it had committed those records; null if it never did
     * @param commitMs the time of each commit that moved an offset
     */
    public record Group(
            String group,
            List<String> clients,
            long records,
            Wait longestWait,
            long skipped,
            Long readAgain,
            long mostLag,
            long mostLagAtMs,
            Long caughtUpMs,
            @JsonIgnore long[] commitMs) {}

    /** Returns this report with further findings. */
    public WatchReport with(List<Finding> more) {
        return new WatchReport(
                unavailableMs,
                writers,
                groups,
                Stream.concat(findings.stream(), more.stream()).toList(),
                limits);
    }
}
