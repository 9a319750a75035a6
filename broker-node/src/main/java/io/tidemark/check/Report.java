package io.tidemark.check;

import io.tidemark.check.Finding.Level;
import io.tidemark.model.Quantities;
import io.tidemark.model.codec.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** All findings of a check. The gravest come last, where a terminal still shows them. */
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

    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (Finding finding : findings) {
            String head = String.format("%-8s %s: %s", finding.level(), finding.subject(), finding.measured());
            lines.addAll(
                    finding.is(Level.OK)
                            ? List.of(head)
                            : List.of(
                                    "",
                                    head + " [" + finding.check() + "]",
                                    INDENT + finding.consequence(),
                                    INDENT + finding.remedy()));
        }
        lines.add("");
        lines.add(Quantities.count(dangers, "danger") + ", " + Quantities.count(warnings, "warning")
                + (unknown > 0 ? ", " + unknown + " not examined" : ""));
        return lines;
    }
}
