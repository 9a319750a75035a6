package io.tidemark.drill.bench;

/** The clients of one cluster in an {@link Alternation}. They stay connected between their slices. */
interface SlicedLoad extends AutoCloseable {
    /** Writes for so long, waits for all acknowledgements, and returns the bytes of the records' values. */
    long write(long nanos);

    @Override
    void close();
}
