package io.tidemark.drill.report;

import io.tidemark.drill.report.SoakOutcome.Latency;
import io.tidemark.drill.soak.Curve;
import io.tidemark.drill.soak.Trouble;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

/** Draws the pictures of a soak's page as SVG. Time runs from left to right in all of them. */
final class SoakCharts {
    private static final String LINE = "#134f8c";
    private static final String PALE = "#8fbce6";
    private static final String FAULT = "#c8553d";
    private static final String ACKS = "#2f8f5b";
    private static final String GRID = "#e3e8ee";

    private static final int ROW = 15;
    private static final int DECADE = 28;
    private static final List<String> DECADES = List.of("1 ms", "10 ms", "100 ms", "1 s", "10 s", "100 s");

    private final StringBuilder svg = new StringBuilder();
    private final int left;
    private final int right;
    private final long lengthMs;

    private SoakCharts(String title, int width, int height, int left, long lengthMs) {
        this.left = left;
        this.right = width - 22;
        this.lengthMs = lengthMs;
        add(
                "<svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\" font-size=\"11\" fill=\"#4a5866\">",
                width, height, title);
        for (int quarter = 0; quarter <= 4; quarter++) {
            double x = x(lengthMs * quarter / 4);
            add("<path d=\"M%.1f 20V%d\" stroke=\"%s\"/>", x, height - 20, GRID);
            text(x, height - 7, "middle", number(lengthMs * quarter / 4 / 60_000.0) + (quarter == 4 ? " min" : ""));
        }
    }

    /** Draws a row for each kind of fault, and below them the latency and the rate of the acknowledgements. */
    static String timeline(SoakOutcome outcome) {
        int latencyZero = 40 + Trouble.values().length * ROW + (DECADES.size() - 1) * DECADE + 10;
        int rateZero = latencyZero + 90;
        SoakCharts chart = new SoakCharts("faults and latency", 1160, rateZero + 20, 180, outcome.lengthMs());
        for (Trouble trouble : Trouble.values()) {
            chart.label(20 + trouble.ordinal() * ROW + 6, trouble.key());
        }
        for (Trouble.Span span : outcome.troubles()) {
            double from = chart.x(span.fromMs() - outcome.startMs());
            chart.add(
                    "<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"12\" fill=\"%s\"><title>%s</title></rect>",
                    from,
                    20 + span.trouble().ordinal() * ROW,
                    Math.max(1, chart.x(span.toMs() - outcome.startMs()) - from),
                    FAULT,
                    span.words());
        }
        for (int decade = 0; decade < DECADES.size(); decade++) {
            chart.label(latencyZero - decade * DECADE, DECADES.get(decade));
        }
        chart.text(
                chart.left,
                latencyZero - 5 * DECADE - 8,
                "start",
                "time until an acknowledgement: median (dark) and p99");
        List<Latency> acked =
                outcome.latencies().stream().filter(one -> one.acks() > 0).toList();
        chart.line(acked, Latency::atMs, one -> latencyZero - DECADE * decades(one.p99Ms()), PALE);
        chart.line(acked, Latency::atMs, one -> latencyZero - DECADE * decades(one.medianMs()), LINE);
        double most = Math.max(1, acked.stream().mapToLong(Latency::acks).max().orElse(0));
        chart.text(chart.left, rateZero - 68, "start", "acknowledgements between two points");
        chart.label(rateZero - 60, number(most));
        chart.label(rateZero, "0");
        chart.line(outcome.latencies(), Latency::atMs, one -> rateZero - 60 * one.acks() / most, ACKS);
        return chart.svg + "</svg>\n";
    }

    private static double decades(double ms) {
        return Math.min(DECADES.size() - 1, Math.log10(Math.max(1, ms)));
    }

    /** Draws one curve from zero, in red unless it is steady. */
    static String curve(Curve curve) {
        String title = curve.gauge().key() + " (" + curve.gauge().unit() + ")";
        SoakCharts chart = new SoakCharts(title, 370, 130, 48, curve.lengthMs());
        double most = Math.max(
                0.1,
                curve.points().stream().mapToDouble(Curve.Point::value).max().orElse(0));
        chart.text(chart.left, 13, "start", title);
        chart.label(24, number(most));
        chart.label(110, "0");
        chart.line(
                curve.points(),
                Curve.Point::atMs,
                point -> 110 - 86 * point.value() / most,
                curve.trend() == Curve.Trend.STEADY ? LINE : FAULT);
        return chart.svg + "</svg>\n";
    }

    private double x(double atMs) {
        return left + (right - left) * Math.min(1, atMs / lengthMs);
    }

    private <T> void line(List<T> points, ToDoubleFunction<T> atMs, ToDoubleFunction<T> y, String colour) {
        add("<polyline fill=\"none\" stroke=\"%s\" stroke-width=\"1.2\" points=\"", colour);
        points.forEach(point -> add("%.1f,%.1f ", x(atMs.applyAsDouble(point)), y.applyAsDouble(point)));
        add("\"/>");
    }

    /** Draws a line of the grid, with its label on the left. */
    private void label(int y, String words) {
        add("<path d=\"M%d %dH%d\" stroke=\"%s\"/>", left, y, right, GRID);
        text(left - 6, y + 4, "end", words);
    }

    private void text(double x, int y, String anchor, String words) {
        add("<text x=\"%.1f\" y=\"%d\" text-anchor=\"%s\">%s</text>", x, y, anchor, words);
    }

    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values));
    }

    private static String number(double value) {
        return SoakText.number(OptionalDouble.of(value));
    }
}
