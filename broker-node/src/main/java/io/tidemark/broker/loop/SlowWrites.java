package io.tidemark.broker.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/**
 * Adds up the slow writes of one turn, and reports the sum to their partitions in the next turn (B25). Each partition
 * has waited for all of these writes, not only for its own. Called on the partition loop only.
 */
final class SlowWrites {
    private final Executor nextTurn;
    private final List<LongConsumer> writers = new ArrayList<>();
    private long totalMs;

    SlowWrites(Executor nextTurn) {
        this.nextTurn = nextTurn;
    }

    void add(long tookMs, LongConsumer writer) {
        if (writers.isEmpty()) {
            nextTurn.execute(this::report);
        }
        writers.add(writer);
        totalMs += tookMs;
    }

    private void report() {
        List<LongConsumer> waiting = List.copyOf(writers);
        long stoodMs = totalMs;
        writers.clear();
        totalMs = 0;
        waiting.forEach(writer -> writer.accept(stoodMs));
    }
}
