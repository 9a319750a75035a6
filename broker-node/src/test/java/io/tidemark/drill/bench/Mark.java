package io.tidemark.drill.bench;

import java.util.Locale;

/**
 * The target of a figure.
 *
 * @param aim a limit that the project strives for, and that no run must reach; NaN if there is none
 */
record Mark(Kind kind, double limit, double aim) {
    /** No target: the figure only helps to explain others. */
    static final Mark NONE = new Mark(Kind.NONE, 0);
    /** Tidemark's value must be zero, whatever Kafka's is. */
    static final Mark ZERO = new Mark(Kind.ZERO, 0);

    /** What the limit applies to. */
    enum Kind {
        NONE,
        ZERO,
        RATIO_AT_LEAST,
        RATIO_AT_MOST,
        OWN_AT_MOST,
        OWN_AT_LEAST
    }

    private Mark(Kind kind, double limit) {
        this(kind, limit, Double.NaN);
    }

    Mark aimingAt(double better) {
        return new Mark(kind, limit, better);
    }

    static Mark atLeast(double ratio) {
        return new Mark(Kind.RATIO_AT_LEAST, ratio);
    }

    static Mark atMost(double ratio) {
        return new Mark(Kind.RATIO_AT_MOST, ratio);
    }

    /** A limit for Tidemark's value, whatever Kafka's is. */
    static Mark ownAtMost(double value) {
        return new Mark(Kind.OWN_AT_MOST, value);
    }

    static Mark ownAtLeast(double value) {
        return new Mark(Kind.OWN_AT_LEAST, value);
    }

    /** True if the target is a ratio to Kafka's value. */
    boolean needsKafka() {
        return kind == Kind.RATIO_AT_LEAST || kind == Kind.RATIO_AT_MOST;
    }

    /** True if the target is reached. NaN, which stands for a value that was not measured, reaches no target. */
    boolean isReached(double tidemark, double kafka) {
        return switch (kind) {
            case NONE -> true;
            case ZERO -> tidemark == 0;
            case OWN_AT_LEAST -> tidemark >= limit;
            case OWN_AT_MOST -> tidemark <= limit;
            case RATIO_AT_LEAST -> tidemark / kafka >= limit;
            case RATIO_AT_MOST -> tidemark / kafka <= limit;
        };
    }

    @Override
    public String toString() {
        return Double.isNaN(aim) ? limitInWords() : limitInWords() + String.format(Locale.ROOT, " (aim %.2f)", aim);
    }

    private String limitInWords() {
        return switch (kind) {
            case NONE -> "";
            case ZERO -> "0";
            case OWN_AT_LEAST -> String.format(Locale.ROOT, "own >= %s", limit);
            case OWN_AT_MOST -> String.format(Locale.ROOT, "own <= %.1f", limit);
            case RATIO_AT_LEAST -> String.format(Locale.ROOT, ">= %.2f", limit);
            case RATIO_AT_MOST -> String.format(Locale.ROOT, "<= %.2f", limit);
        };
    }
}
