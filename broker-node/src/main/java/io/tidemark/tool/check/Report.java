package io.tidemark.tool.check;

import io.tidemark.common.check.Finding;
import io.tidemark.common.check.Finding.Level;
import io.tidemark.model.Quantities;
import io.tidemark.model.codec.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** All findings of a check. In JSON they are in ascending order of their level. */
public record Report(long dangers, long warnings, long unknown, List<Finding> findings) implements Json.Output {
    private static final String INDENT = " ".repeat(9);

    public static Report of(List<Finding> findings) {
        return new Report(
                with(findings, Level.DANGER).count(),
                with(findings, Level.WARNING).count(),
                with(findings, Level.UNKNOWN).count(),
                Stream.of(Level.values())
                        .flatMap(level -> with(findings, level))
                        .toList());
    }

    private static Stream<Finding> with(List<Finding> findings, Level level) {
        return findings.stream().filter(finding -> finding.is(level));
    }

    /**
     * Returns the text: the worst findings first, and the counts last.
     *
     * @param all false to only count what is ok
     */
    public List<String> lines(boolean all) {
        List<String> lines = new ArrayList<>();
        Stream.of(Level.DANGER, Level.WARNING, Level.UNKNOWN)
                .flatMap(level -> with(findings, level))
                .forEach(finding -> lines.addAll(List.of(
                        head(finding) + " [" + finding.check() + "]",
                        INDENT + finding.consequence(),
                        INDENT + finding.remedy(),
                        "")));
        List<String> ok = with(findings, Level.OK).map(Report::head).toList();
        if (all && !ok.isEmpty()) {
            lines.addAll(ok);
            lines.add("");
        }
        lines.add(Quantities.count(dangers, "danger") + ", " + Quantities.count(warnings, "warning")
                + (unknown > 0 ? ", " + unknown + " not examined" : "")
                + ", " + ok.size() + " ok" + (all || ok.isEmpty() ? "" : " (--all shows them)"));
        return lines;
    }

    private static String head(Finding finding) {
        return String.format("%-8s %s: %s", finding.level(), finding.subject(), finding.measured());
    }
}
