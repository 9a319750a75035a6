package io.tidemark.broker.health.charts;

import io.tidemark.broker.net.relay.Question;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the time series for the console's charts in memory: two for this broker, and two for each of its topics and
 * groups (see {@link Kind}). A periodic job adds samples, and consoles read them with {@link #QUESTION}. Thread-safe.
 */
public final class Charts {
    public static final Question<Wanted, Lines> QUESTION = new Question<>(-3, Wanted.class, Lines.class);

    /** For topics and for groups; a chart takes 5.5 KB. */
    static final int MOST_OF_A_KIND = 1_000;

    private static final long KEPT_MS = Period.DAY.stepMs * Period.DAY.points;

    /** Brokers and topics have the bytes in and out per second; groups their lag in records and in seconds. */
    public enum Kind {
        BROKER,
        TOPIC,
        GROUP
    }

    /** @param name empty for the broker */
    public record Wanted(Kind kind, String name, Period period, long endMs) {}

    /** A point is null where this broker has measured nothing. Both lines are empty if it has no such chart. */
    public record Lines(List<Float> first, List<Float> second) {}

    private static final class Chart {
        private final Map<Period, List<Ring>> rings = new EnumMap<>(Period.class);
        private long sampledMs;
        /** The wall clock at the last sample above zero. */
        private long busyMs;

        void add(long nowMs, double first, double second) {
            for (Period period : Period.values()) {
                List<Ring> pair = rings.computeIfAbsent(period, own -> List.of(new Ring(own), new Ring(own)));
                pair.get(0).add(nowMs, first);
                pair.get(1).add(nowMs, second);
            }
            sampledMs = nowMs;
            busyMs = first > 0 || second > 0 ? nowMs : busyMs;
        }
    }

    private final Map<Kind, Map<String, Chart>> charts = new EnumMap<>(Kind.class);

    /** Idle topics and groups get at most half of the charts. */
    public synchronized void add(Kind kind, String name, long nowMs, double first, double second) {
        Map<String, Chart> named = charts.computeIfAbsent(kind, none -> new HashMap<>());
        if (named.containsKey(name) || named.size() < (first > 0 || second > 0 ? MOST_OF_A_KIND : MOST_OF_A_KIND / 2)) {
            named.computeIfAbsent(name, none -> new Chart()).add(nowMs, first, second);
        }
    }

    /** Drops the charts without a point, and those that show only zeros if others need their place. */
    public synchronized void prune(long nowMs) {
        for (Map<String, Chart> named : charts.values()) {
            boolean full = named.size() >= MOST_OF_A_KIND;
            named.values().removeIf(chart -> nowMs - (full ? chart.busyMs : chart.sampledMs) > KEPT_MS);
        }
    }

    public synchronized Lines lines(Wanted wanted) {
        Chart chart = charts.getOrDefault(wanted.kind(), Map.of()).get(wanted.name());
        if (chart == null) {
            return new Lines(List.of(), List.of());
        }
        List<Ring> pair = chart.rings.get(wanted.period());
        return new Lines(pair.get(0).upTo(wanted.endMs()), pair.get(1).upTo(wanted.endMs()));
    }
}
