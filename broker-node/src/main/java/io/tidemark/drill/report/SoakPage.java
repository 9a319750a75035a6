package io.tidemark.drill.report;

import static io.tidemark.drill.report.HtmlReport.escape;

import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Curve;
import io.tidemark.drill.soak.Curve.Trend;
import java.util.List;

/** Shows the outcome of a soak as one self-contained HTML page: the verdict, the faults, the latency and the curves. */
public final class SoakPage {
    private SoakPage() {}

    public static String of(SoakOutcome outcome) {
        StringBuilder page = HtmlReport.begin(
                outcome.drill(), outcome.lengthMs() / 60_000 + " minutes of seed " + outcome.seed(), outcome.held());
        page.append("<p>").append(SoakText.work(outcome)).append("</p>\n");
        HtmlReport.describe(page, outcome.run());
        page.append("<h2>Promises</h2>\n<table><tr><th>breach</th><th class=\"n\">cases</th><th>meaning</th></tr>\n");
        for (Breach breach : Breach.values()) {
            long count = outcome.breaches().count(breach);
            StringBuilder meaning = new StringBuilder(escape(breach.meaning()));
            outcome.breaches()
                    .examples(breach)
                    .forEach(example -> meaning.append("<br><span class=\"small\">" + escape(example) + "</span>"));
            row(page, count == 0, breach.key(), List.of(Long.toString(count)), meaning.toString());
        }
        page.append("</table>\n<h2>Faults and latency</h2>\n").append(SoakCharts.timeline(outcome));
        page.append("<h2>Curves</h2>\n<div class=\"curves\">\n");
        outcome.curves().forEach(curve -> page.append(SoakCharts.curve(curve)));
        page.append("</div>\n<table><tr><th>curve</th>");
        SoakText.CURVE_COLUMNS.forEach(title -> page.append("<th class=\"n\">" + title + "</th>"));
        page.append("<th>meaning</th></tr>\n");
        for (Curve curve : outcome.curves()) {
            row(
                    page,
                    curve.trend() == Trend.STEADY,
                    curve.gauge().key(),
                    SoakText.cells(curve),
                    escape(SoakText.meaning(curve)));
        }
        page.append("</table>\n<p class=\"small\">The growth leaves out the warm-up, and the peaks and dips of"
                + " single faults. A curve fails if it rises evenly by more than its slack.</p>\n");
        page.append("<h2>The drill's file</h2>\n<pre>")
                .append(escape(outcome.run().source()))
                .append("</pre>\n");
        HtmlReport.events(
                page, outcome.startMs(), "What was done", outcome.run().journal());
        return page.append("</body></html>\n").toString();
    }

    private static void row(StringBuilder page, boolean holds, String key, List<String> numbers, String meaning) {
        page.append(holds ? "<tr><td>" : "<tr class=\"bad\"><td>").append(key).append("</td>");
        numbers.forEach(number -> page.append("<td class=\"n\">" + number + "</td>"));
        page.append("<td>").append(meaning).append("</td></tr>\n");
    }
}
