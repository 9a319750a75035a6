package io.tidemark.drill.report;

import static io.tidemark.drill.report.ReportPage.escape;

import com.google.common.base.Ascii;
import io.tidemark.drill.judge.Change;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.judge.PartitionStateView;
import io.tidemark.drill.judge.Silence;
import io.tidemark.drill.judge.TakeOver;
import io.tidemark.drill.report.DrillOutcome.Partition;
import io.tidemark.tool.watch.judge.Wait;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Draws a drill over time. Faults are bands. Each partition has a row for every broker (leads, in ISR, in ELR, or out),
 * the high watermark as a line, and acks per 100 ms as columns.
 */
final class TimelineSvg {
    private static final int WIDTH = 1160;
    private static final int LEFT = 142;
    private static final int RIGHT = 12;
    private static final int FAULT_ROW = 17;
    private static final int BROKER_ROW = 16;
    private static final int CHART = 46;
    private static final int GAP = 12;
    private static final int BURST = 4;
    private static final int MOST_CLIENTS = 30;

    /** The width of a letter at most, in the units of the picture. */
    private static final double LETTER = 6.5;

    private static final String SILENT = "#d5dae0";

    private static final String LEADS = "#134f8c";
    private static final String IN_SYNC = "#8fbce6";
    private static final String FAULT = "#c8553d";
    private static final String MARK = "#5d3a9b";
    private static final String CUT = "#134d2e";
    private static final String ACKS = "#2f8f5b";

    private final DrillOutcome outcome;
    private final long from;
    private final long to;
    private final StringBuilder svg = new StringBuilder();
    private int y;

    TimelineSvg(DrillOutcome outcome) {
        this.outcome = outcome;
        this.from = outcome.startMs();
        this.to = Math.max(outcome.startMs() + 1, outcome.endMs());
    }

    String draw() {
        int top = 18 + Math.max(1, faults().size()) * FAULT_ROW + GAP;
        y = top;
        takeOvers();
        outcome.application()
                .ifPresent(application ->
                        application.rows().stream().limit(MOST_CLIENTS).forEach(this::client));
        outcome.partitions().forEach(this::partition);
        int height = y + 40;
        StringBuilder page = new StringBuilder();
        page.append("<svg viewBox=\"0 0 ")
                .append(WIDTH)
                .append(' ')
                .append(height)
                .append(
                        "\" xmlns=\"http://www.w3.org/2000/svg\" font-family=\"system-ui, sans-serif\" font-size=\"11\" "
                                + "role=\"img\" aria-label=\"timeline\">\n<defs><pattern id=\"elr\" width=\"6\" height=\"6\" "
                                + "patternUnits=\"userSpaceOnUse\" patternTransform=\"rotate(45)\"><rect width=\"6\" "
                                + "height=\"6\" fill=\"#f6e3b4\"/><rect width=\"2.5\" height=\"6\" fill=\"#d79a1e\"/></pattern>"
                                + "</defs>\n");
        bands(page, top);
        axis(page);
        page.append(svg);
        legend(page, height - 14);
        return page.append("</svg>\n").toString();
    }

    private List<Fault> faults() {
        return Stream.concat(
                        outcome.faults().stream(),
                        outcome.application().stream().flatMap(one -> one.faults().stream()))
                .toList();
    }

    /** Draws a row for a client or a group of the application: its writes or commits, and its longest wait. */
    private void client(ApplicationOutcome.Row row) {
        svg.append(text(LEFT - 8, y + 12, "end", ACKS, Ascii.truncate(row.name(), (int) (LEFT / LETTER), "...")));
        Wait wait = row.longestWait();
        Arrays.stream(row.workMs())
                .filter(ms -> ms >= from && ms <= to)
                .map(ms -> Math.round(x(ms) / 2) * 2)
                .distinct()
                .forEach(at -> svg.append(rect(at, y + 2, 2, BROKER_ROW - 4, ACKS, 1)));
        if (wait.lastedMs() > Silence.SHORTEST_MS && wait.toMs() > from) {
            double left = x(wait.fromMs());
            boolean fits = left < WIDTH * 0.7;
            svg.append(rect(left, y + 2, x(wait.toMs()) - left, BROKER_ROW - 4, SILENT, 0.8))
                    .append(text(
                            fits ? left : x(wait.toMs()),
                            y + BROKER_ROW + 9,
                            fits ? "start" : "end",
                            "#4a5866",
                            "waited " + wait.words()));
            y += GAP;
        }
        y += BROKER_ROW + 2;
    }

    private void bands(StringBuilder page, int top) {
        int row = 18;
        for (Fault fault : faults()) {
            double left = x(fault.startMs());
            double width = Math.max(2, x(fault.endMs()) - left);
            page.append(rect(left, row, width, y - row, FAULT, 0.08)).append(rect(left, row, width, 3, FAULT, 1));
            boolean fits = left < WIDTH * 0.7;
            page.append(text(fits ? left + 4 : left - 4, row + 14, fits ? "start" : "end", "#8a2f1b", fault.words()));
            row += FAULT_ROW;
        }
        page.append("<line x1=\"")
                .append(LEFT)
                .append("\" x2=\"")
                .append(WIDTH - RIGHT)
                .append("\" y1=\"")
                .append(top - GAP / 2)
                .append("\" y2=\"")
                .append(top - GAP / 2)
                .append("\" stroke=\"#cfd6dd\"/>\n");
    }

    private void axis(StringBuilder page) {
        long seconds = (to - from) / 1000;
        long step = seconds > 60 ? 10 : seconds > 24 ? 5 : seconds > 10 ? 2 : 1;
        for (long second = 0; second <= seconds; second += step) {
            double at = x(from + second * 1000);
            page.append(String.format(
                    Locale.ROOT,
                    "<line x1=\"%.1f\" x2=\"%.1f\" y1=\"16\" y2=\"%d\" stroke=\"#e3e8ee\"/>%n",
                    at,
                    at,
                    y));
            page.append(text(at, 11, "middle", "#6b7885", second + " s"));
        }
    }

    /** Draws a row for each election of an active controller. */
    private void takeOvers() {
        for (TakeOver takeOver : outcome.takeOvers()) {
            double at = x(takeOver.timeMs());
            boolean fits = at < WIDTH * 0.6;
            svg.append(rect(at, y, 2, BROKER_ROW - 2, "#1c2733", 1))
                    .append(text(fits ? at + 6 : at - 4, y + 11, fits ? "start" : "end", "#1c2733", takeOver.words()));
            y += BROKER_ROW;
        }
    }

    /** Shades the gaps of the next chart. A gap has its reason as a tooltip, and as a label if that fits. */
    private void gaps(Partition partition, String missing) {
        for (Silence gap : outcome.silences(partition)) {
            if (!gap.missing().equals(missing)) {
                continue;
            }
            double left = x(gap.fromMs());
            double width = x(gap.toMs()) - left;
            svg.append("<g><title>")
                    .append(escape(gap.words()))
                    .append("</title>")
                    .append(rect(left, y + 4, width, CHART - 6, SILENT, 0.6));
            Stream.of(gap.reason(), missing, "gap")
                    .filter(label -> label.length() * LETTER < width)
                    .findFirst()
                    .ifPresent(label ->
                            svg.append(text(left + width / 2, y + CHART / 2.0 + 4, "middle", "#4a5866", label)));
            svg.append("</g>\n");
        }
    }

    private void partition(String name, Partition partition) {
        svg.append("<text x=\"0\" y=\"")
                .append(y + 12)
                .append("\" font-weight=\"600\" font-size=\"12\">")
                .append(escape(name))
                .append("</text>\n");
        y += BROKER_ROW;
        TreeSet<Integer> brokers = new TreeSet<>();
        partition.changes().forEach(change -> brokers.addAll(change.after().replicas()));
        List<Span> spans = spans(partition);
        for (int broker : brokers) {
            svg.append(text(LEFT - 8, y + 12, "end", "#1c2733", "broker " + broker));
            svg.append(rect(LEFT, y + 2, WIDTH - RIGHT - LEFT, BROKER_ROW - 4, "#f3f5f7", 1));
            for (Span span : spans) {
                String fill = fill(span.state, broker);
                if (fill != null) {
                    svg.append(rect(x(span.from), y + 2, x(span.to) - x(span.from), BROKER_ROW - 4, fill, 1));
                }
            }
            y += BROKER_ROW;
        }
        leaderless(spans);
        gaps(partition, DrillOutcome.NO_SAMPLE);
        marks(partition);
        gaps(partition, DrillOutcome.NO_ACK);
        acks(partition);
        y += GAP;
    }

    /** Writes "no leader" once for each period without a leader, whatever else changes during it. */
    private void leaderless(List<Span> spans) {
        long begin = -1;
        for (Span span : spans) {
            if (span.state.leader() < 0 && begin < 0) {
                begin = span.from;
            }
            boolean ends = span.state.leader() >= 0 || span.to >= to;
            if (begin >= 0 && ends) {
                double middle = (x(begin) + x(span.state.leader() >= 0 ? span.from : span.to)) / 2;
                svg.append(text(middle, y - BROKER_ROW / 2.0, "middle", "#b3261e", "no leader"));
                begin = -1;
            }
        }
    }

    /** The period during which a partition was in a state. */
    private record Span(long from, long to, PartitionStateView state) {}

    private List<Span> spans(Partition partition) {
        List<Span> spans = new ArrayList<>();
        List<Change> changes = partition.changes();
        for (int i = 0; i < changes.size(); i++) {
            long begin = Math.max(from, changes.get(i).timeMs());
            long end = Math.min(to, i + 1 < changes.size() ? changes.get(i + 1).timeMs() : to);
            if (end > begin) {
                spans.add(new Span(begin, end, changes.get(i).after()));
            }
        }
        return spans;
    }

    private static String fill(PartitionStateView state, int broker) {
        if (state.leader() == broker) {
            return LEADS;
        }
        if (state.isr().contains(broker)) {
            return IN_SYNC;
        }
        return state.elr().contains(broker) ? "url(#elr)" : null;
    }

    private void marks(Partition partition) {
        svg.append(text(LEFT - 8, y + CHART / 2 + 4, "end", MARK, "high watermark"));
        var shown = partition.marks().subMap(from, to + 1);
        if (!shown.isEmpty()) {
            long least =
                    shown.values().stream().mapToLong(Long::longValue).min().orElse(0);
            long most = Math.max(
                    least + 1,
                    shown.values().stream().mapToLong(Long::longValue).max().orElse(1));
            StringBuilder points = new StringBuilder();
            long before = from;
            for (Map.Entry<Long, Long> mark : shown.entrySet()) {
                if (mark.getKey() - before > Silence.SHORTEST_MS) {
                    line(points);
                }
                before = mark.getKey();
                double share = (mark.getValue() - least) / (double) (most - least);
                points.append(String.format(
                        Locale.ROOT, "%.1f,%.1f ", x(mark.getKey()), y + CHART - 4 - share * (CHART - 10)));
            }
            line(points);
            svg.append(text(LEFT - 8, y + CHART / 2 + 17, "end", MARK, String.format(Locale.ROOT, "to %,d", most)));
        }
        y += CHART;
    }

    /** Ends the current line, so that a longer time without a sample is a gap. */
    private void line(StringBuilder points) {
        if (points.length() > 0) {
            svg.append("<polyline fill=\"none\" stroke=\"")
                    .append(MARK)
                    .append("\" stroke-width=\"1.6\" points=\"")
                    .append(points)
                    .append("\"/>\n");
            points.setLength(0);
        }
    }

    private void acks(Partition partition) {
        svg.append(text(LEFT - 8, y + CHART / 2 + 4, "end", ACKS, "acks per 100 ms"));
        int[] counts = partition.acksPerSlice(from, to);
        int most = Arrays.stream(counts).max().orElse(0);
        int top = Math.min(Math.max(1, most), usual(counts) * BURST);
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] > 0) {
                double height = Math.max(1, Math.min(1, counts[i] / (double) top) * (CHART - 6));
                double left = x(from + i * DrillOutcome.SLICE_MS);
                double width = Math.max(0.6, x(from + (i + 1) * DrillOutcome.SLICE_MS) - left - 0.4);
                svg.append(rect(left, y + CHART - height, width, height, ACKS, 1));
                if (counts[i] > top) {
                    svg.append(rect(left, y + CHART - height, width, 4, CUT, 1));
                }
            }
        }
        String scale = "up to " + most + (most > top ? ", cut at " + top : "");
        svg.append(text(LEFT - 8, y + CHART / 2.0 + 17, "end", ACKS, scale));
        y += CHART;
    }

    /**
     * Returns the median of the slices that have acks. After an outage, the producers catch up at many times that rate,
     * which must not set the scale.
     */
    private static int usual(int[] counts) {
        int[] sorted = Arrays.stream(counts).filter(count -> count > 0).sorted().toArray();
        return sorted.length == 0 ? 1 : sorted[sorted.length / 2];
    }

    private void legend(StringBuilder page, int at) {
        String[][] entries = {
            {LEADS, "leads"},
            {IN_SYNC, "in ISR"},
            {"url(#elr)", "in ELR"},
            {"#f3f5f7", "out"},
            {FAULT, "fault"},
            {SILENT, "gap, explained below"}
        };
        int left = LEFT;
        for (String[] entry : entries) {
            page.append(rect(left, at - 9, 16, 10, entry[0], 1))
                    .append(text(left + 21, at, "start", "#1c2733", entry[1]));
            left += 85;
        }
    }

    private double x(long timeMs) {
        long clamped = Math.max(from, Math.min(to, timeMs));
        return LEFT + (clamped - from) / (double) (to - from) * (WIDTH - LEFT - RIGHT);
    }

    private static String rect(double x, double y, double width, double height, String fill, double opacity) {
        return String.format(
                Locale.ROOT,
                "<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" fill=\"%s\" fill-opacity=\"%.2f\"/>%n",
                x,
                y,
                width,
                height,
                fill,
                opacity);
    }

    private static String text(double x, double y, String anchor, String fill, String words) {
        return String.format(
                Locale.ROOT,
                "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\" fill=\"%s\" stroke=\"#fff\" stroke-width=\"2\" "
                        + "paint-order=\"stroke\">%s</text>%n",
                x,
                y,
                anchor,
                fill,
                escape(words));
    }
}
