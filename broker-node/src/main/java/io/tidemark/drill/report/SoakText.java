package io.tidemark.drill.report;

import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Curve;
import io.tidemark.drill.soak.Curve.Trend;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.Collectors;

/** Shows the outcome of a soak as text, for the terminal. */
public final class SoakText {
    static final List<String> CURVE_COLUMNS = List.of("unit", "after 20 min", "at the end", "growth", "slack");

    private static final String CURVE_ROW = "  %-3s %-22s %-8s %12s %12s %9s %9s   %s%n";

    private SoakText() {}

    /** Returns the whole report; its last line is a summary. */
    public static String of(SoakOutcome outcome) {
        return TextReport.head(outcome.drill().name(), outcome.run(), outcome.startMs()) + findings(outcome);
    }

    /** Returns the part of the report that the terminal has not shown during the run. */
    public static String findings(SoakOutcome outcome) {
        StringBuilder text = new StringBuilder(outcome.drill().promise()).append("\n\n");
        for (Breach breach : Breach.values()) {
            long count = outcome.breaches().count(breach);
            text.append(String.format(
                    Locale.ROOT,
                    "  %-3s %-22s %8d   %s%n",
                    count == 0 ? "ok" : "NOT",
                    breach.key(),
                    count,
                    breach.meaning()));
            TextReport.examples(text, outcome.breaches().examples(breach));
        }
        text.append('\n').append(row("", "curve", CURVE_COLUMNS, ""));
        for (Curve curve : outcome.curves()) {
            text.append(row(
                    curve.trend() == Trend.STEADY ? "ok" : "NOT", curve.gauge().key(), cells(curve), meaning(curve)));
        }
        text.append("\n  ").append(work(outcome)).append("\n\n");
        return text.append(String.format(
                        Locale.ROOT,
                        "%-4s %-28s %8d acked %4d lost %4d dup  %d faults in %d min of seed %d, %d curves leak%n",
                        outcome.held() ? "HELD" : "NOT",
                        outcome.drill().name(),
                        outcome.work().get("acked"),
                        outcome.breaches().count(Breach.LOST),
                        outcome.breaches().count(Breach.DUPLICATED),
                        outcome.troubles().size(),
                        outcome.lengthMs() / 60_000,
                        outcome.seed(),
                        outcome.curves().stream()
                                .filter(curve -> curve.trend() == Trend.LEAKS)
                                .count()))
                .toString();
    }

    private static String row(String verdict, String key, List<String> cells, String meaning) {
        return String.format(
                Locale.ROOT,
                CURVE_ROW,
                verdict,
                key,
                cells.get(0),
                cells.get(1),
                cells.get(2),
                cells.get(3),
                cells.get(4),
                meaning);
    }

    /** Returns the values for the {@link #CURVE_COLUMNS}. */
    static List<String> cells(Curve curve) {
        return List.of(
                curve.gauge().unit(),
                number(curve.at(SoakOutcome.WARM_MS)),
                number(curve.at(curve.lengthMs())),
                number(curve.growth()),
                Integer.toString(curve.gauge().slack()));
    }

    static String meaning(Curve curve) {
        String remark = curve.isDoubtful() ? ": it grew, but not evenly; a longer run decides" : "";
        return curve.gauge().meaning() + (curve.trend() == Trend.UNKNOWN ? ": too few samples" : remark);
    }

    static String work(SoakOutcome outcome) {
        return outcome.work().entrySet().stream()
                .map(one -> String.format(Locale.ROOT, "%s: %,d", one.getKey(), one.getValue()))
                .collect(Collectors.joining("; "));
    }

    static String number(OptionalDouble value) {
        return value.isEmpty()
                ? "-"
                : String.format(Locale.ROOT, "%.1f", value.getAsDouble())
                        .replaceAll("\\.0$", "")
                        .replaceAll("^-0$", "0");
    }
}
