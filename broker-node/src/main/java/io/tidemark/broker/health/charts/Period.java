package io.tidemark.broker.health.charts;

/** The time that a chart shows, and its resolution. */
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
