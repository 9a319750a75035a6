package io.tidemark.drill.bench;

import java.util.List;

/** The clients of one cluster in an {@link Alternation}. They stay connected between their slices. */
interface SlicedLoad extends AutoCloseable {
    /** Writes for so long, waits for all acknowledgements, and returns the bytes of the records' values. */
    long write(long nanos);

    /** Returns the last slice's times from the send of a record to its ack, in ms; empty if the load does not take them. */
    default List<Double> ackMs() {
        return List.of();
    }

    @Override
    void close();
}
