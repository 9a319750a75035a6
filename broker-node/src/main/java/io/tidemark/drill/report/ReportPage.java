package io.tidemark.drill.report;

import io.tidemark.drill.plan.Drill;
import java.util.List;

/** Builds the self-contained HTML page of a drill or a soak: the frame, the style and the sections that both have. */
final class ReportPage {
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
                     vertical-align: top; white-space: pre-line; }
            .n { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap; width: 1%; }
            tr.bad td { color: #b3261e; font-weight: 600; }
            .small { color: #6b7885; font-size: 0.85rem; }
            .curves { display: grid; grid-template-columns: repeat(auto-fill, minmax(350px, 1fr)); gap: 0 1.2rem; }
            svg { width: 100%; height: auto; }
            pre { background: #f3f5f7; padding: 0.8rem; overflow-x: auto; font-size: 0.85rem; }
            """;

    private final StringBuilder html = new StringBuilder(32_000);
    private final RunRecord run;
    private final long startMs;

    /**
     * Begins the page with the drill's name, its promise and the verdict.
     *
     * @param remark follows the name, unless it is empty
     * @param startMs the start of the load, from which the times of events count
     */
    ReportPage(Drill drill, String remark, boolean held, RunRecord run, long startMs) {
        this.run = run;
        this.startMs = startMs;
        add("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>" + escape(drill.name()));
        add("</title><style>\n" + STYLE + "</style></head><body>\n<h1>" + escape(drill.name()));
        add(remark.isEmpty() ? "" : " <span class=\"small\">" + remark + "</span>");
        add("</h1>\n<p class=\"promise\">" + escape(drill.promise()) + "</p>\n");
        add("<div class=\"verdict " + (held ? "held\">held" : "not\">not held") + "</div>\n");
    }

    /** Adds HTML as it is, so the caller escapes any text in it. */
    void add(String markup) {
        html.append(markup);
    }

    /** Adds a sentence about the load, and says which run this was. */
    void introduce(String load) {
        add("<p>" + load + "</p>\n<p class=\"small\">");
        run.head().forEach((label, value) -> add(label + ": " + escape(value) + "<br>"));
        add("</p>\n");
    }

    /** Adds a row of a table, which is red unless it holds. */
    void row(boolean holds, String... cells) {
        add((holds ? "<tr>" : "<tr class=\"bad\">") + String.join("", cells) + "</tr>\n");
    }

    /** Adds a table with a row for each event, unless there is none. */
    void events(String title, List<RunRecord.Entry> events) {
        if (!events.isEmpty()) {
            add("<h2>" + title + "</h2>\n<table>\n");
            events.forEach(event -> row(true, timeCell(event.timeMs()), cell(event.words())));
            add("</table>\n");
        }
    }

    void journal() {
        events("What was done", run.journal());
    }

    void drillFile() {
        add("<h2>The drill's file</h2>\n<pre>" + escape(run.source()) + "</pre>\n");
    }

    /** Returns the whole page. */
    String end() {
        return html + "</body></html>\n";
    }

    String timeCell(long timeMs) {
        return numberCell(TextReport.seconds(timeMs - startMs));
    }

    static String numberCell(String number) {
        return "<td class=\"n\">" + number + "</td>";
    }

    static String cell(String text) {
        return cell(text, List.of());
    }

    /** Returns a cell with the examples in small print below its text. */
    static String cell(String text, List<String> examples) {
        StringBuilder cell = new StringBuilder("<td>").append(escape(text));
        examples.forEach(example -> cell.append("<br><span class=\"small\">" + escape(example) + "</span>"));
        return cell + "</td>";
    }

    static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
