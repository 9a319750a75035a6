package io.tidemark.drill.soak;

import com.google.common.math.Quantiles;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.IntStream;

/**
 * The values of one {@link Gauge} during a soak, and the rule that finds a leak in them.
 *
 * <p>The warm-up fills caches and logs, and does not count. The rest of the time has three equal parts. The growth goes
 * from the upper quartile of the first part to the lower quartile of the last, so the peaks and dips of single faults are
 * no growth. A curve leaks if that exceeds the gauge's slack, and if its median rises in both steps: by a quarter of the
 * slack in the first, and by a quarter of the growth in the second. So a small jump is no leak, nor is a curve that
 * levels off, and a longer soak finds slower leaks. A growth of four slacks is a leak in any shape.
 *
 * @param lengthMs the time that the points cover
 */
public record Curve(Gauge gauge, List<Point> points, long lengthMs) {
    /** Nothing expires sooner than a client may stall, so everything grows until then. */
    private static final long LEAST_WARM_UP_MS = Breach.PATIENCE_S * 1_000L;

    /** @param atMs from the start of the load */
    public record Point(long atMs, double value) {}

    public enum Trend {
        STEADY,
        LEAKS,
        /** A part has no point. That fails the drill too. */
        UNKNOWN
    }

    public Curve {
        points = List.copyOf(points);
    }

    /** Returns the part of a soak in which a time lies: 1 to 3, or 0 for the warm-up. */
    public static int partAt(long atMs, long lengthMs) {
        long warmMs = Math.max(LEAST_WARM_UP_MS, lengthMs / 4);
        return atMs <= warmMs ? 0 : (int) Math.min(3, 1 + 3 * (atMs - warmMs - 1) / (lengthMs - warmMs));
    }

    public Trend trend() {
        if (growth().isEmpty()) {
            return Trend.UNKNOWN;
        }
        double growth = growth().orElseThrow();
        boolean keepsRising = quartile(2, part(2)) - quartile(2, part(1)) > gauge.slack() / 4.0
                && quartile(2, part(3)) - quartile(2, part(2)) > growth / 4;
        return growth > (keepsRising ? 1 : 4) * gauge.slack() ? Trend.LEAKS : Trend.STEADY;
    }

    /** True if the curve has grown by more than its slack, but in a shape that does not prove a leak. */
    public boolean isDoubtful() {
        return trend() == Trend.STEADY && growth().orElseThrow() > gauge.slack();
    }

    /** Is empty if a part has no point. */
    public OptionalDouble growth() {
        return IntStream.rangeClosed(1, 3).anyMatch(number -> part(number).isEmpty())
                ? OptionalDouble.empty()
                : OptionalDouble.of(quartile(1, part(3)) - quartile(3, part(1)));
    }

    /** Returns the median of the last three points up to a time; empty if the soak was shorter. */
    public OptionalDouble at(long atMs) {
        List<Point> before = points.stream().filter(point -> point.atMs <= atMs).toList();
        return atMs > lengthMs || before.isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of(quartile(2, before.subList(Math.max(0, before.size() - 3), before.size())));
    }

    private List<Point> part(int number) {
        return points.stream()
                .filter(point -> partAt(point.atMs, lengthMs) == number)
                .toList();
    }

    /** @param number 2 for the median */
    private static double quartile(int number, List<Point> some) {
        return Quantiles.quartiles()
                .index(number)
                .compute(some.stream().mapToDouble(Point::value).toArray());
    }
}
