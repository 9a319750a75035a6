package io.tidemark.broker.health.charts;

/** The time span that a chart of the console shows, as a number of points and the time between two of them. */
public enum Period {
    QUARTER_HOUR(5_000, 180),
    THREE_HOURS(60_000, 180),
    DAY(300_000, 288);

    public final long stepMs;
    public final int points;

    Period(long stepMs, int points) {
        this.stepMs = stepMs;
        this.points = points;
    }
}
