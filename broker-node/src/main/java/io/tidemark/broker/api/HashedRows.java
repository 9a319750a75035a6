package io.tidemark.broker.api;

/** Sizes the hash tables of Kafka's responses, which need cubic time to grow if their keys collide (X22). */
public final class HashedRows {
    private HashedRows() {}

    /** Returns the size to ask for. A table that is created for exactly these rows still grows at the last one. */
    public static int roomFor(int rows) {
        return rows + 2;
    }
}
