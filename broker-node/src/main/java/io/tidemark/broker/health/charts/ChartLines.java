package io.tidemark.broker.health.charts;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/**
 * The two lines of one broker in one chart, with the oldest value first. A value is null where nothing was measured.
 * Both lines are empty if there is no value at all.
 */
public record ChartLines(List<Float> first, List<Float> second) {
    static final ChartLines NONE = new ChartLines(List.of(), List.of());

    /** @param points returns null for a gap */
    static ChartLines of(int length, IntFunction<ChartPoint> points) {
        ChartLines lines = new ChartLines(new ArrayList<>(), new ArrayList<>());
        for (int i = 0; i < length; i++) {
            ChartPoint point = points.apply(i);
            lines.first.add(point == null ? null : (float) point.first());
            lines.second.add(point == null ? null : (float) point.second());
        }
        return lines.first.stream().allMatch(Objects::isNull) ? NONE : lines;
    }

    /** Fills the gaps with the points of the other lines. */
    ChartLines or(ChartLines other) {
        return of(Math.max(first.size(), other.first.size()), i -> point(i) == null ? other.point(i) : point(i));
    }

    /** Leaves a gap wherever the other lines have a point. */
    ChartLines except(ChartLines other) {
        return of(first.size(), i -> other.point(i) == null ? point(i) : null);
    }

    private ChartPoint point(int i) {
        return i >= first.size() || first.get(i) == null ? null : new ChartPoint(first.get(i), second.get(i));
    }
}
