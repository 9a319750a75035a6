package io.tidemark.drill.plan;

/**
 * The range that a measured number must be in, both ends inclusive.
 *
 * @param advisory true if the report only marks a number outside the range, and the drill holds
 */
public record Bound(long least, long most, boolean advisory) {
    public static final Bound ANY = new Bound(Long.MIN_VALUE, Long.MAX_VALUE);

    public Bound(long least, long most) {
        this(least, most, false);
    }

    public static Bound exactly(long value) {
        return new Bound(value, value);
    }

    public boolean holds(long value) {
        return value >= least && value <= most;
    }

    @Override
    public String toString() {
        if (least == most) {
            return Long.toString(least);
        }
        if (most == Long.MAX_VALUE) {
            return least == Long.MIN_VALUE ? "any" : least + " or more";
        }
        return least == Long.MIN_VALUE || least == 0 ? "at most " + most : least + " to " + most;
    }
}
