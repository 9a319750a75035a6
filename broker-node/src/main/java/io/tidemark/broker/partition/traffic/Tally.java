package io.tidemark.broker.partition.traffic;

/** The counters of one loop. Called on the partition loop only, so that counting costs no more than an addition. */
public final class Tally {
    private static final Counted[] ALL = Counted.values();

    private final long[] counts = new long[ALL.length];
    /** Null until it is first used: each topic has a tally too. */
    private RackBytes racks;

    public void add(Counted what, long number) {
        counts[what.ordinal()] += number;
    }

    public long of(Counted what) {
        return counts[what.ordinal()];
    }

    public RackBytes racks() {
        if (racks == null) {
            racks = new RackBytes();
        }
        return racks;
    }

    /** Returns the sum of several tallies. */
    public static Tally sum(Iterable<Tally> tallies) {
        Tally sum = new Tally();
        for (Tally tally : tallies) {
            sum.addAll(tally);
        }
        return sum;
    }

    /** Returns a copy of the current state, for another thread. */
    public Tally copy() {
        Tally copy = new Tally();
        copy.addAll(this);
        return copy;
    }

    private void addAll(Tally other) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] += other.counts[i];
        }
        if (other.racks != null) {
            racks().addAll(other.racks);
        }
    }
}
