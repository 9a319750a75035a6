package io.tidemark.broker.health.hold;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.List;
import java.util.Map;

/**
 * Asks a broker what its groups and its replicas say against the deletion of old records in some partitions (G2.20).
 * {@link HoldAnswers} answers it.
 *
 * @param nowMs the asker's time, by which the rest of groups is judged
 */
public record HoldQuery(long nowMs, List<Row> rows) {
    public static final Question<HoldQuery, Answer> QUESTION =
            new Question<>(QuestionId.HOLDS, HoldQuery.class, Answer.class);

    /** @param agedMs records that arrived before this time have passed the retention; negative if that is not asked */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Row(String topicId, int partition, long agedMs) {
        PartitionId id() {
            return new PartitionId(TopicId.parse(topicId), partition);
        }
    }

    /**
     * @param coordinated the leader epoch of each partition of {@code __consumer_offsets} whose groups were all read
     * @param rows in the order of the question
     */
    public record Answer(Map<Integer, Integer> coordinated, List<Finding> rows) {}

    /**
     * @param reader the slowest of the broker's groups in the partition; null if none reads it
     * @param copy null if the broker has no open replica of the partition
     * @param unlisted true if the broker coordinates groups, but may have missed their offsets in this topic
     */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Finding(Reader reader, Copy copy, boolean unlisted) {}

    /** @param offset the first offset that the group has not finished */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Reader(String group, boolean queue, long offset) {
        Reader slower(Reader other) {
            return other.offset < offset ? other : this;
        }
    }

    /**
     * @param diskUsed the used fraction of the replica's disk; 1 if that lacks its reserve
     * @param agedTo all records below this offset arrived before the time of the question; -1 if that is unknown
     */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Copy(double diskUsed, long agedTo) {}
}
