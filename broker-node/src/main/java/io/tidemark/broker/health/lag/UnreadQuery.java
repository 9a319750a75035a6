package io.tidemark.broker.health.lag;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import java.util.List;

/**
 * Asks a partition leader for the first record at or after each committed offset. The group coordinator needs its
 * offset and timestamp to compute the lag in records and in seconds. {@link LeaderAnswer} answers it.
 */
public record UnreadQuery(List<Topic> topics) {
    public static final Question<UnreadQuery, Answer> QUESTION =
            new Question<>(QuestionId.UNREAD, UnreadQuery.class, Answer.class);

    /** The stamp of a finding that must not be reused. */
    static final long NO_STAMP = -1;

    record Topic(String id, List<Row> rows) {}

    /** @param stamp with {@code timestampMs} and {@code lost}: those of an earlier finding at {@code from} */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Row(int partition, long from, long stamp, long timestampMs, long lost) {}

    /** @param rows in the order of the question; null for a partition that the broker does not lead or cannot read */
    public record Answer(List<Finding> rows) {}

    /**
     * The result of one search. {@code start}, {@code stable} and {@code end} are the log start offset, the last stable
     * offset and the high watermark.
     *
     * @param offset where the search has ended: at the first unread record, or else at or behind {@code end}
     * @param complete false if the search has ended early, in a long run of aborted batches
     * @param stamp while the leader has the same stamp, compaction has not removed the record
     * @param hold names the transaction at the last stable offset, if the search has ended there or behind it
     * @param lost the deleted offsets that no search had passed, so without a marker at which the group has finished
     * @param producer the producer id of the transaction at the last stable offset; null if none is open
     */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Finding(
            long start,
            long stable,
            long end,
            long offset,
            long timestampMs,
            boolean complete,
            long stamp,
            long retentionMs,
            String hold,
            long lost,
            Long producer) {}
}
