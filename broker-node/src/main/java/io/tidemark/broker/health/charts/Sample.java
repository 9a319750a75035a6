package io.tidemark.broker.health.charts;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the figures of one moment from a broker's meters, for {@link Charts#add}. Not thread-safe. */
public final class Sample {
    /**
     * The most topics, and the most groups, in a frame. Each pair takes up to 83 kB in all frames of {@link Charts}, so
     * one for each megabyte keeps the charts below a tenth of a small heap.
     */
    static final int MOST_OF_A_KIND = (int) Math.min(1_000, Runtime.getRuntime().maxMemory() / 1_000_000);

    private record Figure(long key, ChartPoint point) {}

    private static final Comparator<Figure> HIGHEST_FIRST = Comparator.comparingDouble(
                    (Figure figure) -> figure.point().first() + figure.point().second())
            .reversed()
            .thenComparingLong(Figure::key);

    private final Map<Kind, List<Figure>> figures = new EnumMap<>(Kind.class);

    /** @param name of the topic or group; empty for the other kinds */
    public void add(Kind kind, String name, double first, double second) {
        add(kind, kind.key(name), new ChartPoint(first, second));
    }

    void add(Kind kind, long key, ChartPoint point) {
        figures.computeIfAbsent(kind, none -> new ArrayList<>()).add(new Figure(key, point));
    }

    /** Returns the points by key. Of too many topics or groups, the busiest and those furthest behind remain. */
    SortedMap<Long, ChartPoint> points() {
        SortedMap<Long, ChartPoint> points = new TreeMap<>();
        for (List<Figure> ofKind : figures.values()) {
            ofKind.stream()
                    .sorted(HIGHEST_FIRST)
                    .limit(MOST_OF_A_KIND)
                    .forEach(figure -> points.put(figure.key(), figure.point()));
        }
        return points;
    }
}
