package io.tidemark.drill.judge;

import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * One transaction of a processor, as the processor knows it.
 *
 * @param serial counts the transactions of all incarnations of the processor, from 1
 * @param results all that the processor meant to write in it
 */
public record Attempt(int serial, Outcome outcome, List<Result> results) {
    public Attempt {
        results = List.copyOf(results);
    }

    /** The outcome decides which results of the transaction a read_committed consumer must receive. */
    public enum Outcome {
        /** The commit succeeded: all results. */
        COMMITTED,
        /** The processor never asked for a commit: no result. */
        ABORTED,
        /** The commit failed or was not answered: all results or none. */
        UNKNOWN
    }

    /** A record that a processor reads. */
    public record Input(TopicPartition partition, long offset) {
        @Override
        public String toString() {
            return "offset " + offset + " of " + partition;
        }
    }

    /** @param number the key of the record; no other record of the drill has it in these topics */
    public record Result(long number, Input input, String topic) {}

    public Attempt with(Outcome other) {
        return new Attempt(serial, other, results);
    }
}
