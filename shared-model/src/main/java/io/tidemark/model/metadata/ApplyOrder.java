package io.tidemark.model.metadata;

import java.util.List;
import java.util.Map;

/** The changes of {@code tidemark apply} for which Kafka has no request. They are orders of {@link OwnResource#APPLY}. */
public sealed interface ApplyOrder {
    /** The most rows in one order. */
    int MOST_ROWS = 2_000;

    /** Changes all of these {@link Ownership} marks, or none (R7.150). */
    record Marks(List<Mark> marks) implements ApplyOrder {}

    /**
     * One row of {@link Marks}. An empty text stands for no mark.
     *
     * @param before the mark that the plan has seen
     */
    record Mark(String key, String before, String after) {}

    /**
     * Gives each of these topics another replication factor (R7.151).
     *
     * @param trial true to check the change only
     */
    record Replicas(Map<String, Integer> topics, boolean trial) implements ApplyOrder {}
}
