package io.tidemark.drill.report;

import static io.tidemark.drill.report.ReportPage.cell;
import static io.tidemark.drill.report.ReportPage.escape;
import static io.tidemark.drill.report.ReportPage.numberCell;

import io.tidemark.drill.judge.Change;
import io.tidemark.drill.report.DrillOutcome.Line;
import io.tidemark.model.Quantities;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Shows the outcome of a drill as one self-contained HTML page: the verdict, the timeline as a picture, and every
 * change with its cause.
 */
public final class HtmlReport {
    private HtmlReport() {}

    public static String of(DrillOutcome outcome) {
        ReportPage page = new ReportPage(
                outcome.drill(), outcome.kafka() ? "on Kafka" : "", outcome.held(), outcome.run(), outcome.startMs());
        page.introduce(String.format(
                Locale.ROOT,
                "%s%,d records acknowledged with acks=all, %,d with acks=1, in %.1f s of load.",
                outcome.application()
                        .map(one -> "The application has "
                                + Quantities.count(one.failures().size(), "finding") + ". The drill's own clients had ")
                        .orElse(""),
                outcome.acked(),
                outcome.ackedOne(),
                (outcome.endMs() - outcome.startMs()) / 1000.0));
        outcome.problems().forEach(problem -> page.add("<p class=\"verdict not\">" + escape(problem) + "</p>\n"));
        outcome.application().ifPresent(application -> application(page, application));
        page.add("<h2>Timeline</h2>\n" + new TimelineSvg(outcome).draw());
        page.events("Incidents", outcome.incidents());
        measures(page, outcome);
        page.events("Gaps in the timeline", gaps(outcome));
        page.journal();
        page.events(
                "Take-overs of controllers",
                outcome.takeOvers().stream()
                        .map(takeOver -> new RunRecord.Entry(takeOver.timeMs(), takeOver.words()))
                        .toList());
        changes(page, outcome);
        page.drillFile();
        outcome.notes().forEach(note -> page.add("<p class=\"small\">" + escape(note) + "</p>\n"));
        return page.end();
    }

    private static void application(ReportPage page, ApplicationOutcome application) {
        page.add("<h2>The application</h2>\n<p>" + escape(application.outages().orElse("")) + "</p>\n<table>\n");
        application
                .watch()
                .findings()
                .forEach(finding -> page.row(
                        !application.fails(finding),
                        cell(finding.kind().key() + (application.fails(finding) ? "" : " (allowed)")),
                        cell(finding.seen(), List.of("remedy: " + finding.remedy()))));
        if (application.checkPassed()) {
            page.row(true, cell("check"), cell("has passed"));
        }
        application.rows().forEach(row -> page.row(true, cell(row.name()), cell(row.what(), row.figures())));
        page.add("</table>\n");
        application.watch().limits().forEach(limit -> page.add("<p class=\"small\">" + escape(limit) + "</p>\n"));
    }

    private static void measures(ReportPage page, DrillOutcome outcome) {
        page.add("<h2>What was measured</h2>\n<table><tr><th>measure</th><th class=\"n\">value</th><th>expected</th>"
                + "<th>meaning</th></tr>\n");
        for (Line line : outcome.lines()) {
            measure(page, line, line.measure().meaning(), outcome.examples().getOrDefault(line.measure(), List.of()));
        }
        outcome.linesByPartition()
                .forEach((name, lines) ->
                        lines.forEach(line -> measure(page, line, "in " + name + " alone", List.of())));
        page.add("</table>\n");
    }

    private static void measure(ReportPage page, Line line, String meaning, List<String> examples) {
        String value = line.value()
                .map(found -> String.format(Locale.ROOT, "%,d", found))
                .orElse("not measured");
        page.row(
                line.holds(),
                cell(line.measure().key()),
                numberCell(value),
                cell(line.expected().toString()),
                cell(meaning, examples));
    }

    private static List<RunRecord.Entry> gaps(DrillOutcome outcome) {
        return outcome.partitions().values().stream()
                .flatMap(partition -> outcome.silences(partition).stream()
                        .map(gap -> new RunRecord.Entry(gap.fromMs(), partition.id() + ": " + gap.words())))
                .toList();
    }

    private static void changes(ReportPage page, DrillOutcome outcome) {
        page.add("<h2>Changes of leader and ISR</h2>\n<table><tr><th class=\"n\">at</th><th>partition</th><th>change"
                + " and cause</th><th>explained by</th></tr>\n");
        for (Change change : outcome.changes()) {
            Optional<String> by = outcome.explanation(change);
            page.row(
                    by.isPresent(),
                    page.timeCell(change.timeMs()),
                    cell(change.partition().toString()),
                    cell(change.words()),
                    cell(by.orElse("no fault")));
        }
        page.add("</table>\n");
    }
}
