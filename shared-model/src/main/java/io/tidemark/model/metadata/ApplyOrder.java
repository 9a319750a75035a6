package io.tidemark.model.metadata;

import java.util.List;
import java.util.Map;

/** The changes of {@code tidemark apply} for which Kafka has no request. They are orders of {@link OwnResource#APPLY}. */
public sealed interface ApplyOrder {
    /** The most rows in one order. */
    int MOST_ROWS = 2_000;

    /** True if the order is only to be checked. */
    boolean trial();

    /** Changes all of these {@link Ownership} marks, or none (R7.150). */
    record Marks(List<Mark> marks, boolean trial) implements ApplyOrder {}

    /**
     * One row of {@link Marks}. An empty text stands for no mark.
     *
     * @param before the mark that the plan has seen
     */
    record Mark(String key, String before, String after) {}

    /**
     * Gives each of these topics another replication factor (R7.151).
     *
     * @param planned lets a policy judge the topics as the earlier steps of the plan will leave them; the controllers ignore it
     */
    record Replicas(Map<String, Integer> topics, boolean trial, Map<String, Shape> planned) implements ApplyOrder {}

    /** @param partitions 0 if they stay */
    record Shape(int partitions, Map<String, String> settings) {
        @Override
        public String toString() {
            return "Shape[partitions=" + partitions + ", settings=" + Secret.hideValues(settings) + "]";
        }
    }
}
