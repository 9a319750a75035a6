package io.tidemark.drill.report;

import io.tidemark.drill.judge.Change;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.report.DrillOutcome.Line;
import java.util.List;
import java.util.Locale;

/**
 * Shows the outcome of a drill as one self-contained HTML page: the verdict, the timeline as a picture, and every
 * change with its cause.
 */
public final class HtmlReport {
    private static final String STYLE = """
            body { font: 15px/1.45 system-ui, sans-serif; margin: 2rem auto; max-width: 1180px; padding: 0 1rem;
                   color: #1c2733; background: #fff; }
            h1 { font-size: 1.5rem; margin-bottom: 0.2rem; }
            h2 { font-size: 1.1rem; margin-top: 2rem; }
            .promise { color: #4a5866; max-width: 60rem; }
            .verdict { display: inline-block; padding: 0.3rem 0.9rem; border-radius: 4px; color: #fff;
                       font-weight: 600; margin: 0.6rem 0; }
            .held { background: #1d7a46; } .not { background: #b3261e; }
            table { border-collapse: collapse; width: 100%; }
            td, th { text-align: left; padding: 0.3rem 0.8rem 0.3rem 0; border-bottom: 1px solid #e3e8ee;
                     vertical-align: top; }
            .n { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap; width: 1%; }
            tr.bad td { color: #b3261e; font-weight: 600; }
            .small { color: #6b7885; font-size: 0.85rem; }
            .curves { display: grid; grid-template-columns: repeat(auto-fill, minmax(350px, 1fr)); gap: 0 1.2rem; }
            svg { width: 100%; height: auto; }
            pre { background: #f3f5f7; padding: 0.8rem; overflow-x: auto; font-size: 0.85rem; }
            """;

    private HtmlReport() {}

    public static String of(DrillOutcome outcome) {
        StringBuilder page = begin(outcome.drill(), outcome.kafka() ? "on Kafka" : "", outcome.held());
        page.append("<p>")
                .append(String.format(
                        Locale.ROOT,
                        "%,d records acknowledged with acks=all, %,d with acks=1, in %.1f s of load.",
                        outcome.acked(),
                        outcome.ackedOne(),
                        (outcome.endMs() - outcome.startMs()) / 1000.0))
                .append("</p>\n");
        describe(page, outcome.run());
        outcome.problems()
                .forEach(problem -> page.append("<p class=\"verdict not\">")
                        .append(escape(problem))
                        .append("</p>\n"));
        page.append("<h2>Timeline</h2>\n").append(new TimelineSvg(outcome).draw());
        measures(page, outcome);
        events(page, outcome.startMs(), "Gaps in the timeline", gaps(outcome));
        events(page, outcome.startMs(), "What was done", outcome.run().journal());
        events(
                page,
                outcome.startMs(),
                "Take-overs of controllers",
                outcome.takeOvers().stream()
                        .map(takeOver -> new RunRecord.Entry(takeOver.timeMs(), takeOver.words()))
                        .toList());
        changes(page, outcome);
        page.append("<h2>The drill's file</h2>\n<pre>")
                .append(escape(outcome.run().source()))
                .append("</pre>\n");
        outcome.notes()
                .forEach(note ->
                        page.append("<p class=\"small\">").append(escape(note)).append("</p>\n"));
        return page.append("</body></html>\n").toString();
    }

    /** Returns the beginning of a page, up to its verdict. */
    static StringBuilder begin(Drill drill, String remark, boolean held) {
        return new StringBuilder(32_000)
                .append("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>")
                .append(escape(drill.name()))
                .append("</title><style>\n")
                .append(STYLE)
                .append("</style></head><body>\n<h1>")
                .append(escape(drill.name()))
                .append(remark.isEmpty() ? "" : " <span class=\"small\">" + remark + "</span>")
                .append("</h1>\n<p class=\"promise\">")
                .append(escape(drill.promise()))
                .append("</p>\n<div class=\"verdict ")
                .append(held ? "held\">held" : "not\">not held")
                .append("</div>\n");
    }

    static void describe(StringBuilder page, RunRecord run) {
        page.append("<p class=\"small\">");
        run.head()
                .forEach((label, value) ->
                        page.append(label).append(": ").append(escape(value)).append("<br>"));
        page.append("</p>\n");
    }

    private static void measures(StringBuilder page, DrillOutcome outcome) {
        page.append("<h2>What was measured</h2>\n<table><tr><th>measure</th><th class=\"n\">value</th><th>expected</th>"
                + "<th>meaning</th></tr>\n");
        for (Line line : outcome.lines()) {
            measure(page, line, line.measure().meaning(), outcome.examples().getOrDefault(line.measure(), List.of()));
        }
        outcome.linesByPartition()
                .forEach((name, lines) ->
                        lines.forEach(line -> measure(page, line, "in " + name + " alone", List.of())));
        page.append("</table>\n");
    }

    private static void measure(StringBuilder page, Line line, String meaning, List<String> examples) {
        page.append(line.holds() ? "<tr><td>" : "<tr class=\"bad\"><td>")
                .append(line.measure().key())
                .append("</td><td class=\"n\">")
                .append(line.value()
                        .map(value -> String.format(Locale.ROOT, "%,d", value))
                        .orElse("not measured"))
                .append("</td><td>")
                .append(line.expected())
                .append("</td><td>")
                .append(escape(meaning));
        examples.forEach(example -> page.append("<br><span class=\"small\">")
                .append(escape(example))
                .append("</span>"));
        page.append("</td></tr>\n");
    }

    private static List<RunRecord.Entry> gaps(DrillOutcome outcome) {
        return outcome.partitions().values().stream()
                .flatMap(partition -> outcome.silences(partition).stream()
                        .map(gap -> new RunRecord.Entry(gap.fromMs(), partition.id() + ": " + gap.words())))
                .toList();
    }

    /** Adds a table with a row for each event, unless there is none. */
    static void events(StringBuilder page, long startMs, String title, List<RunRecord.Entry> events) {
        if (events.isEmpty()) {
            return;
        }
        page.append("<h2>").append(title).append("</h2>\n<table>\n");
        for (RunRecord.Entry event : events) {
            page.append("<tr><td class=\"n\">")
                    .append(TextReport.seconds(event.timeMs() - startMs))
                    .append("</td><td>")
                    .append(escape(event.words()))
                    .append("</td></tr>\n");
        }
        page.append("</table>\n");
    }

    private static void changes(StringBuilder page, DrillOutcome outcome) {
        page.append("<h2>Changes of leader and ISR</h2>\n<table><tr><th class=\"n\">at</th><th>partition</th><th>change"
                + " and cause</th><th>explained by</th></tr>\n");
        for (Change change : outcome.changes()) {
            String by = outcome.explanation(change).orElse(null);
            page.append(by == null ? "<tr class=\"bad\"><td class=\"n\">" : "<tr><td class=\"n\">")
                    .append(TextReport.seconds(change.timeMs() - outcome.startMs()))
                    .append("</td><td>")
                    .append(escape(change.partition().toString()))
                    .append("</td><td>")
                    .append(escape(change.words()))
                    .append("</td><td>")
                    .append(by == null ? "no fault" : escape(by))
                    .append("</td></tr>\n");
        }
        page.append("</table>\n");
    }

    static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
