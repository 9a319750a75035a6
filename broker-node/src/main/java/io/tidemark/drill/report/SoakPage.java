package io.tidemark.drill.report;

import static io.tidemark.drill.report.ReportPage.cell;
import static io.tidemark.drill.report.ReportPage.numberCell;

import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Curve;
import io.tidemark.drill.soak.Curve.Trend;
import java.util.List;
import java.util.stream.Collectors;

/** Shows the outcome of a soak as one self-contained HTML page: the verdict, the faults, the latency and the curves. */
public final class SoakPage {
    private SoakPage() {}

    public static String of(SoakOutcome outcome) {
        String remark = outcome.lengthMs() / 60_000 + " minutes of seed " + outcome.seed();
        ReportPage page = new ReportPage(outcome.drill(), remark, outcome.held(), outcome.run(), outcome.startMs());
        page.introduce(SoakText.work(outcome));
        page.add("<h2>Promises</h2>\n<table><tr><th>breach</th><th class=\"n\">cases</th><th>meaning</th></tr>\n");
        for (Breach breach : Breach.values()) {
            long count = outcome.breaches().count(breach);
            List<String> examples = outcome.breaches().examples(breach);
            page.row(
                    count == 0, cell(breach.key()), numberCell(Long.toString(count)), cell(breach.meaning(), examples));
        }
        page.add("</table>\n<h2>Faults and latency</h2>\n" + SoakCharts.timeline(outcome));
        page.add("<h2>Curves</h2>\n<div class=\"curves\">\n");
        outcome.curves().forEach(curve -> page.add(SoakCharts.curve(curve)));
        page.add("</div>\n<table><tr><th>curve</th>");
        SoakText.CURVE_COLUMNS.forEach(title -> page.add("<th class=\"n\">" + title + "</th>"));
        page.add("<th>meaning</th></tr>\n");
        for (Curve curve : outcome.curves()) {
            String numbers =
                    SoakText.cells(curve).stream().map(ReportPage::numberCell).collect(Collectors.joining());
            page.row(curve.trend() == Trend.STEADY, cell(curve.gauge().key()), numbers, cell(SoakText.meaning(curve)));
        }
        page.add("</table>\n<p class=\"small\">The growth leaves out the warm-up, and the peaks and dips of"
                + " single faults. A curve fails if it rises evenly by more than its slack.</p>\n");
        page.drillFile();
        page.journal();
        return page.end();
    }
}
