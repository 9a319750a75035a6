package io.tidemark.broker.health.charts;

import static io.tidemark.broker.health.charts.Period.QUARTER_HOUR;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The frames of one broker, in a ring buffer for each {@link Period}. A frame stays until another takes its place, so a
 * clock that jumps and returns costs only the frames that were replaced meanwhile. Not thread-safe.
 */
final class Rings {
    private final Map<Period, ChartFrame[]> rings = new EnumMap<>(Period.class);

    Rings() {
        for (Period period : Period.values()) {
            rings.put(period, new ChartFrame[period.points]);
        }
    }

    void put(ChartFrame frame) {
        rings.get(frame.period)[Math.floorMod(frame.step, frame.period.points)] = frame;
    }

    void putIfNewer(ChartFrame frame) {
        ChartFrame present = inPlaceOf(frame.period, frame.step);
        if (present == null || present.step < frame.step) {
            put(frame);
        }
    }

    private ChartFrame inPlaceOf(Period period, long step) {
        return rings.get(period)[Math.floorMod(step, period.points)];
    }

    boolean has(Period period, long step) {
        ChartFrame present = inPlaceOf(period, step);
        return present != null && present.step == step;
    }

    Stream<ChartFrame> frames() {
        return rings.values().stream().flatMap(Arrays::stream).filter(Objects::nonNull);
    }

    /** Makes the frame of each step of a long period that has ended, also if it ended while the broker was down. */
    void closeSteps(Period period, long nowMs) {
        long current = nowMs / period.stepMs;
        for (ChartFrame frame : rings.get(QUARTER_HOUR)) {
            if (frame != null) {
                long step = frame.startMs() / period.stepMs;
                if (step < current && step > current - period.points && !has(period, step)) {
                    put(ChartFrame.of(frame.broker, period, step, combine(covering(period, step))));
                }
            }
        }
    }

    private static Sample combine(List<ChartFrame> frames) {
        Sample sample = new Sample();
        for (Kind kind : Kind.values()) {
            Map<Long, List<ChartPoint>> byKey = new HashMap<>();
            for (ChartFrame frame : frames) {
                frame.forEach(
                        kind,
                        (key, point) -> byKey.computeIfAbsent(key, none -> new ArrayList<>())
                                .add(point));
            }
            byKey.forEach((key, points) -> sample.add(kind, key, kind.combine(points, frames.size())));
        }
        return sample;
    }

    /** Returns the frame of a step. A step that still lasts, or in which the broker died, has only shorter frames. */
    private List<ChartFrame> covering(Period period, long step) {
        if (has(period, step)) {
            return List.of(inPlaceOf(period, step));
        }
        List<ChartFrame> frames = new ArrayList<>();
        long parts = period.stepMs / QUARTER_HOUR.stepMs;
        for (long part = step * parts; part < (step + 1) * parts; part++) {
            if (has(QUARTER_HOUR, part)) {
                frames.add(inPlaceOf(QUARTER_HOUR, part));
            }
        }
        return frames;
    }

    ChartLines lines(Charts.Wanted wanted) {
        Period period = wanted.period();
        long key = wanted.kind().key(wanted.name());
        long start = wanted.endMs() / period.stepMs - period.points + 1;
        return ChartLines.of(period.points, i -> {
            List<ChartFrame> frames = covering(period, start + i);
            List<ChartPoint> points = frames.stream()
                    .map(frame -> frame.point(key))
                    .filter(Objects::nonNull)
                    .toList();
            return points.isEmpty() ? null : wanted.kind().combine(points, frames.size());
        });
    }
}
