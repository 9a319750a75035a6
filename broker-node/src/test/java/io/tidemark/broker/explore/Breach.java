package io.tidemark.broker.explore;

/** Thrown if an invariant does not hold. */
public final class Breach extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Breach(String message) {
        super(message);
    }
}
