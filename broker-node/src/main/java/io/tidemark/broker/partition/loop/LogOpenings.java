package io.tidemark.broker.partition.loop;

import java.util.ArrayDeque;

/**
 * Lets the new partitions of one loop take up their roles, a slice of them in each turn (X22). Those of a large topic begin a
 * moment later, because their work on all brokers would hold up the answer to CreateTopics. Called on that loop only.
 */
final class LogOpenings {
    /** A change of more partitions than this counts as large. */
    static final int MANY = 100;

    static final long HEAD_START_MS = 200;

    private final PartitionLoop loop;
    private final ArrayDeque<Runnable> held = new ArrayDeque<>();
    private long notBeforeMs = Long.MIN_VALUE;

    LogOpenings(PartitionLoop loop) {
        this.loop = loop;
    }

    /** Called when the loop has received a change of the metadata that concerns so many of the broker's partitions. */
    void changed(int partitions) {
        if (partitions > MANY) {
            notBeforeMs = loop.now().ms() + HEAD_START_MS;
        }
    }

    void add(Runnable opening) {
        if (holds()) {
            held.add(opening);
        } else if (loop.now().ms() < notBeforeMs) {
            held.add(opening);
            loop.at(notBeforeMs, this::release);
        } else {
            loop.slices().execute(opening);
        }
    }

    boolean holds() {
        return !held.isEmpty();
    }

    private void release() {
        while (holds()) {
            loop.slices().execute(held.remove());
        }
    }
}
