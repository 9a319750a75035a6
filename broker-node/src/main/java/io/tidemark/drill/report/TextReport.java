package io.tidemark.drill.report;

import io.tidemark.drill.judge.Change;
import io.tidemark.drill.judge.Silence;
import io.tidemark.drill.plan.Measure;
import io.tidemark.drill.report.DrillOutcome.Line;
import io.tidemark.model.Quantities;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Shows the outcome of a drill as text, for the terminal. */
public final class TextReport {
    private TextReport() {}

    /** Returns the whole report; its last line is the {@link #summary}. */
    public static String of(DrillOutcome outcome) {
        return head(outcome.drill().name(), outcome.run(), outcome.startMs()) + findings(outcome);
    }

    /** Returns the part of a report that says what was run, and what was done. */
    static String head(String name, RunRecord run, long startMs) {
        StringBuilder text = new StringBuilder("drill " + name + "\n");
        run.head().forEach((label, value) -> text.append(String.format("%-9s %s%n", label + ":", value)));
        text.append('\n').append(run.source().indent(4));
        text.append("\nwhat was done (times count from the start of the load):\n");
        run.journal().forEach(entry -> text.append(event(entry.timeMs() - startMs, entry.words())));
        return text + "\n";
    }

    private static String event(DrillOutcome outcome, long timeMs, String words) {
        return event(timeMs - outcome.startMs(), words);
    }

    private static String event(long atMs, String words) {
        return "  " + seconds(atMs) + " " + words + "\n";
    }

    private static String measure(Line line, String meaning) {
        return String.format(
                Locale.ROOT,
                "  %s %-18s %12s   expected %-12s %s%n",
                line.holds() ? "ok " : "NOT",
                line.measure().key(),
                line.value().map(String::valueOf).orElse("not measured"),
                line.expected(),
                meaning);
    }

    /** Returns the part of the report that the terminal has not shown during the run. */
    public static String findings(DrillOutcome outcome) {
        StringBuilder text = new StringBuilder();
        text.append(outcome.drill().promise()).append("\n\n");
        text.append(
                outcome.application().isPresent()
                        ? "the cluster, under the drill's own load (the application follows below):\n"
                        : "");
        for (Line line : outcome.lines()) {
            text.append(measure(line, line.measure().meaning()));
            examples(text, outcome.examples().getOrDefault(line.measure(), List.of()));
        }
        outcome.linesByPartition()
                .forEach((name, lines) -> lines.forEach(line -> text.append(measure(line, "in " + name + " alone"))));
        if (!outcome.incidents().isEmpty()) {
            text.append("\nincidents:\n");
            outcome.incidents()
                    .forEach(one -> text.append(event(
                            outcome, one.timeMs(), one.words().replace("\n", "\n" + " ".repeat(14)))));
        }
        if (!outcome.takeOvers().isEmpty()) {
            text.append("\ntake-overs of controllers:\n");
            outcome.takeOvers().forEach(takeOver -> text.append(event(outcome, takeOver.timeMs(), takeOver.words())));
        }
        text.append("\nchanges of leader or ISR, with the fault that explains each:\n");
        for (Change change : outcome.changes()) {
            text.append("  ")
                    .append(seconds(change.timeMs() - outcome.startMs()))
                    .append(' ')
                    .append(change.partition())
                    .append(": ")
                    .append(change.words())
                    .append("\n             <- ")
                    .append(outcome.explanation(change).orElse("UNEXPLAINED"))
                    .append('\n');
        }
        text.append("\ngaps:\n");
        outcome.partitions().forEach((name, partition) -> {
            for (Silence gap : outcome.silences(partition)) {
                text.append(event(outcome, gap.fromMs(), name + ": " + gap.words()));
            }
        });
        outcome.partitions()
                .forEach((name, partition) -> text.append(String.format(
                        Locale.ROOT,
                        "  %s: longest time without an ack %d ms, from %s%n",
                        name,
                        partition.availability().gapMs(),
                        seconds(partition.availability().fromMs() - outcome.startMs())
                                .strip())));
        outcome.notes().forEach(note -> text.append("  note: ").append(note).append('\n'));
        outcome.application().ifPresent(application -> text.append(application(application)));
        outcome.problems()
                .forEach(problem -> text.append("  PROBLEM: ").append(problem).append('\n'));
        text.append('\n').append(summary(outcome)).append('\n');
        return text.toString();
    }

    private static String application(ApplicationOutcome application) {
        StringBuilder text = new StringBuilder(
                "\nthe application (the output of its programs is in " + application.outputs() + "):\n");
        application.outages().ifPresent(words -> text.append("  " + words + "\n"));
        for (ApplicationOutcome.Row row : application.rows()) {
            text.append("  " + row.name() + " " + row.what() + "\n");
            examples(text, row.figures());
        }
        application.watch().limits().forEach(limit -> text.append("  note: " + limit + "\n"));
        text.append('\n');
        application
                .watch()
                .findings()
                .forEach(finding -> text.append("  " + (application.fails(finding) ? "NOT " : "allowed ")
                        + finding.kind().key() + ": " + finding.seen() + "\n        remedy: " + finding.remedy()
                        + "\n"));
        text.append(application.watch().findings().isEmpty() ? "  ok  the brokers saw no mistake\n" : "");
        return text + (application.checkPassed() ? "  ok  the check has passed\n" : "");
    }

    /** Returns the outcome in one line. */
    public static String summary(DrillOutcome outcome) {
        return String.format(
                Locale.ROOT,
                "%-4s %-28s %8d acked %4d lost %4d dup %4d acks-one-lost  unavailable %6s ms  full ISR %6s ms%s",
                outcome.held() ? "HELD" : "NOT",
                outcome.drill().name() + (outcome.kafka() ? " (Kafka)" : ""),
                outcome.acked(),
                outcome.found().getOrDefault(Measure.LOST, 0L) + outcome.found().getOrDefault(Measure.WRONG_OFFSET, 0L),
                outcome.found().getOrDefault(Measure.DUPLICATED, 0L),
                outcome.found().getOrDefault(Measure.ACKS_ONE_LOST, 0L),
                figure(outcome, Measure.UNAVAILABLE_MS),
                figure(outcome, Measure.FULL_ISR_MS),
                furtherMeasures(outcome)
                        + missedAdvice(outcome)
                        + outcome.application()
                                .map(one -> "  application: "
                                        + Quantities.count(one.failures().size(), "finding"))
                                .orElse(""));
    }

    private static String missedAdvice(DrillOutcome outcome) {
        return outcome.lines().stream()
                .filter(line -> !line.holds() && !line.failsTheDrill())
                .map(line -> "  MISSED " + line.measure().key())
                .collect(Collectors.joining());
    }

    private static String furtherMeasures(DrillOutcome outcome) {
        return outcome.lines().stream()
                .map(Line::measure)
                .filter(measure -> measure.isOfFurtherClients() || measure.isOfAllowedLoss())
                .map(measure -> "  " + figure(outcome, measure) + " " + measure.key())
                .collect(Collectors.joining());
    }

    private static String figure(DrillOutcome outcome, Measure measure) {
        Long value = outcome.found().get(measure);
        return value == null ? "-" : value.toString();
    }

    static void examples(StringBuilder text, List<String> examples) {
        examples.forEach(example -> text.append("        ").append(example).append('\n'));
    }

    static String seconds(long ms) {
        return String.format(Locale.ROOT, "%+9.3f s", ms / 1000.0);
    }
}
