package io.tidemark.broker.core.transaction;

/** A producer id with one of its epochs. */
public record Producer(long id, short epoch) {
    public static final short NO_EPOCH = -1;
    public static final Producer NONE = new Producer(-1, NO_EPOCH);

    /** T2.8: the last epoch that a client is given. The one above it is left for the markers that fence the client. */
    public static final short LAST_EPOCH = Short.MAX_VALUE - 1;

    static Producer first(long id) {
        return new Producer(id, (short) 0);
    }

    /** True if a client must not be given the next epoch. */
    boolean exhausted() {
        return epoch >= LAST_EPOCH;
    }

    Producer next() {
        return new Producer(id, (short) (epoch + 1));
    }

    @Override
    public String toString() {
        return "producer " + id + " epoch " + epoch;
    }
}
