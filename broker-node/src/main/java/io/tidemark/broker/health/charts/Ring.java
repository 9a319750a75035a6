package io.tidemark.broker.health.charts;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A ring buffer with one time series of {@link Charts} over one {@link Period}. A point is the mean of its samples. Not
 * thread-safe.
 */
final class Ring {
    private final Period period;
    /** Holds NaN for a step without a sample. */
    private final float[] points;
    /** The step of the last sample: its time divided by the length of a step. */
    private long newest;
    /** The number of samples in that step. */
    private int samples;

    Ring(Period period) {
        this.period = period;
        this.points = new float[period.points];
        Arrays.fill(points, Float.NaN);
    }

    void add(long nowMs, double value) {
        long step = nowMs / period.stepMs;
        if (step != newest) {
            // A sample that is a little late skips a step, which is no gap. A clock that was set back leaves one.
            float skipped = step - newest == 2 && period == Period.QUARTER_HOUR ? (float) value : Float.NaN;
            long low = Math.min(step, newest);
            for (long i = 1; i <= Math.min(Math.abs(step - newest), points.length); i++) {
                points[Math.floorMod(low + i, points.length)] = skipped;
            }
            newest = step;
            samples = 0;
        }
        int at = Math.floorMod(step, points.length);
        points[at] = (float) (samples == 0 ? value : (points[at] * (double) samples + value) / (samples + 1));
        samples++;
    }

    /** Returns the points up to that time, oldest first; null where there was no sample. */
    List<Float> upTo(long endMs) {
        List<Float> line = new ArrayList<>();
        long last = endMs / period.stepMs;
        for (long step = last - points.length + 1; step <= last; step++) {
            float point = points[Math.floorMod(step, points.length)];
            line.add(step > newest || step <= newest - points.length || Float.isNaN(point) ? null : point);
        }
        return line;
    }
}
