package io.tidemark.drill.bench;

import com.google.common.math.Stats;
import java.util.List;
import java.util.Locale;

/**
 * The geometric mean of several measured ratios, with the range in which the true ratio lies with a probability of 95 %.
 */
record Ratio(double mean, double low, double high) {
    /** Student's t for 1 to 10 degrees of freedom. */
    private static final double[] T = {12.71, 4.30, 3.18, 2.78, 2.57, 2.45, 2.36, 2.31, 2.26, 2.23};

    /** @param samples two at least */
    static Ratio of(List<Double> samples) {
        Stats logs = Stats.of(samples.stream().mapToDouble(Math::log));
        int freedom = samples.size() - 1;
        double t = freedom <= T.length ? T[freedom - 1] : 1.96 + 2.7 / freedom;
        double error = t * logs.sampleStandardDeviation() / Math.sqrt(samples.size());
        return new Ratio(Math.exp(logs.mean()), Math.exp(logs.mean() - error), Math.exp(logs.mean() + error));
    }

    /** True if the range leaves out 1. */
    boolean differs() {
        return low > 1 || high < 1;
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%.3f (%.3f to %.3f)", mean, low, high);
    }
}
