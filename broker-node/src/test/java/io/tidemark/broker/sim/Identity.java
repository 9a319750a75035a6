package io.tidemark.broker.sim;

/** A producer id with one of its epochs, as clients and checks know it. */
record Identity(long id, short epoch) {
    static final Identity NONE = new Identity(-1, (short) -1);

    @Override
    public String toString() {
        return id + "/" + epoch;
    }
}
