package io.tidemark.drill.bench;

/**
 * Holds the cost of a cluster's work: seconds of CPU by the kind of thread, the number of times that an event loop was
 * given a processor, and seconds of the clock.
 */
record Effort(double loops, double compilers, double others, double switches, double seconds) {
    static final Effort NONE = new Effort(0, 0, 0, 0, 0);

    double cpu() {
        return loops + compilers + others;
    }

    Effort plus(Effort more) {
        return new Effort(
                loops + more.loops,
                compilers + more.compilers,
                others + more.others,
                switches + more.switches,
                seconds + more.seconds);
    }
}
