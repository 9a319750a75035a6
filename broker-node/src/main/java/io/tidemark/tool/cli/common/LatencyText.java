package io.tidemark.tool.cli.common;

import io.tidemark.model.LatencySummary;
import io.tidemark.model.Quantities;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Puts a summary of slow requests into words, for {@code tidemark latency} and for a bundle. */
public final class LatencyText {
    private LatencyText() {}

    /** @param selects true if the summary explains only the slow requests of one topic or client */
    public static List<String> of(LatencySummary summary, boolean selects) {
        List<String> lines = new ArrayList<>(List.of(summary.verdict()));
        String period = summary.sinceMs() == 60_000
                ? "minute"
                : summary.sinceMs() % 60_000 == 0
                        ? summary.sinceMs() / 60_000 + " min"
                        : summary.sinceMs() / 1_000 + " s";
        for (LatencySummary.Kind kind : summary.kinds()) {
            lines.add(kind.request() + ", last " + period + ": " + figures(kind, summary.slowMs(), selects));
            kind.causes().stream()
                    .filter(share -> share.percent() >= 0.5)
                    .forEach(share ->
                            lines.add(String.format(Locale.ROOT, "%4.0f %%  %s", share.percent(), share.text())));
            kind.slowest().stream().limit(1).map(LatencyText::slowest).forEach(lines::add);
        }
        lines.addAll(summary.notes());
        return lines;
    }

    private static String figures(LatencySummary.Kind kind, long slowMs, boolean selects) {
        String all = String.format(Locale.ROOT, "%,d request%s", kind.requests(), kind.requests() == 1 ? "" : "s");
        String slow = kind.slow() == 0
                ? "none slow"
                : String.format(Locale.ROOT, "%,d slow (%d ms or more)", kind.slow(), slowMs);
        return all + (selects ? " of all topics and clients" : "") + ", median " + Quantities.millis(kind.medianMs())
                + ", p99 " + Quantities.millis(kind.p99Ms()) + (selects ? "; of the selected ones " : "; ") + slow;
    }

    private static String slowest(LatencySummary.Slow slow) {
        String time = DateTimeFormatter.ofPattern("HH:mm:ss.SSS")
                .format(Instant.ofEpochMilli(slow.timeMs()).atZone(ZoneId.systemDefault()));
        String partition = slow.topic() == null ? "" : " " + slow.topic() + "-" + slow.partition();
        return "  slowest: " + time + " " + slow.client() + partition + " at broker " + slow.broker() + ", "
                + slow.text();
    }
}
