package io.tidemark.drill.soak;

import com.google.common.math.Quantiles;
import java.util.List;
import java.util.OptionalDouble;

/**
 * The values of one {@link Gauge} during a soak, and the rule that finds a leak in them.
 *
 * <p>The first quarter of the time fills caches and logs, and does not count. Each later quarter has its median, which
 * ignores the peaks of single faults. A curve leaks if it gains more than the gauge's slack from the second quarter to
 * the fourth. The first of these two steps must exceed a quarter of the slack, and the second a quarter of the gain.
 * So a single jump is no leak, nor is a curve that levels off, and a longer soak finds slower leaks.
 *
 * @param lengthMs the time that the points cover
 */
public record Curve(Gauge gauge, List<Point> points, long lengthMs) {
    private static final int LEAST_POINTS = 2;

    /** @param atMs from the start of the load */
    public record Point(long atMs, double value) {}

    public enum Trend {
        STEADY,
        LEAKS,
        /** A quarter has too few points. That fails the drill too. */
        UNKNOWN
    }

    public Curve {
        points = List.copyOf(points);
    }

    public Trend trend() {
        if (growth().isEmpty() || quarter(3).isEmpty()) {
            return Trend.UNKNOWN;
        }
        double growth = growth().orElseThrow();
        double firstStep = quarter(3).orElseThrow() - quarter(2).orElseThrow();
        return growth > gauge.slack() && firstStep > gauge.slack() / 4.0 && growth - firstStep > growth / 4
                ? Trend.LEAKS
                : Trend.STEADY;
    }

    /** Returns the gain from the second quarter to the fourth. */
    public OptionalDouble growth() {
        return quarter(2).isEmpty() || quarter(4).isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of(quarter(4).orElseThrow() - quarter(2).orElseThrow());
    }

    /** Returns the median of the last three points up to a time; empty if the soak was shorter. */
    public OptionalDouble at(long atMs) {
        List<Point> before = points.stream().filter(point -> point.atMs <= atMs).toList();
        return atMs > lengthMs
                ? OptionalDouble.empty()
                : median(before.subList(Math.max(0, before.size() - 3), before.size()));
    }

    /** @param number from 1 */
    private OptionalDouble quarter(int number) {
        return median(points.stream()
                .filter(point -> point.atMs * 4 > (number - 1) * lengthMs && point.atMs * 4 <= number * lengthMs)
                .toList());
    }

    private static OptionalDouble median(List<Point> some) {
        return some.size() < LEAST_POINTS
                ? OptionalDouble.empty()
                : OptionalDouble.of(Quantiles.median()
                        .compute(some.stream().mapToDouble(Point::value).toArray()));
    }
}
