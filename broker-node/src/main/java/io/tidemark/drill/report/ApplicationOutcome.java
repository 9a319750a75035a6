package io.tidemark.drill.report;

import com.google.common.collect.Lists;
import io.tidemark.common.client.Reasons;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.plan.ApplicationPlan;
import io.tidemark.model.Quantities;
import io.tidemark.tool.watch.judge.Finding;
import io.tidemark.tool.watch.judge.Names;
import io.tidemark.tool.watch.judge.Wait;
import io.tidemark.tool.watch.judge.WatchReport;
import io.tidemark.tool.watch.judge.WatchReport.Group;
import io.tidemark.tool.watch.judge.WatchReport.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds a drill's figures and findings for the user's application.
 *
 * @param faults the steps that kept its programs from their work
 * @param outputs the folder with the output of its programs
 * @param startMs the start of the load, from which the times of a report count
 */
public record ApplicationOutcome(
        WatchReport watch, ApplicationPlan plan, List<Fault> faults, String outputs, long startMs) {
    /** A client or a group, with its figures in words. */
    record Row(String subject, String name, String what, List<String> figures, Wait longestWait, long[] workMs) {}

    boolean fails(Finding finding) {
        return !plan.allowed().contains(finding.kind());
    }

    List<Finding> failures() {
        return watch.findings().stream().filter(this::fails).toList();
    }

    /** True if the user has a check, and it has passed. */
    boolean checkPassed() {
        return plan.check().isPresent()
                && watch.findings().stream().noneMatch(finding -> finding.kind() == Finding.Kind.CHECK);
    }

    List<Row> rows() {
        return Stream.concat(
                        watch.writers().stream().map(this::row),
                        watch.groups().stream().map(this::row))
                .toList();
    }

    private Row row(Writer writer) {
        List<String> figures = new ArrayList<>(List.of(
                "longest time without a write: " + words(writer.longestWait()),
                "records: " + number(writer.truncated()) + " truncated, " + number(writer.storedTwice())
                        + " stored twice, " + number(writer.refused()) + " refused, " + number(writer.neverStored())
                        + " of those given up"));
        if (writer.abortedTransactions() + writer.openTransactions() > 0) {
            figures.add("transactions: " + number(writer.abortedTransactions()) + " aborted, "
                    + number(writer.openTransactions()) + " open at the end");
        }
        return new Row(
                writer.client(),
                Names.client(writer.client()),
                "wrote " + Quantities.countWithCommas(writer.records(), "record") + " with acks=" + writer.acks()
                        + (writer.idempotent() ? " and idempotence" : ", without idempotence"),
                figures,
                writer.longestWait(),
                writer.ackMs());
    }

    private Row row(Group group) {
        return new Row(
                group.group(),
                Names.group(group.group()),
                "read " + Quantities.countWithCommas(group.records(), "record") + " through "
                        + Reasons.some(Lists.transform(group.clients(), Names::client)),
                List.of(
                        "longest time with lag and without a commit: " + words(group.longestWait()),
                        "records: " + number(group.skipped()) + " skipped, " + number(group.readAgain())
                                + " sent to it again",
                        "greatest lag: " + Quantities.countWithCommas(group.mostLag(), "record")
                                + (group.mostLag() == 0 ? "" : " at " + time(group.mostLagAtMs()))
                                + (group.caughtUpMs() == null
                                        ? "; it never committed them"
                                        : "; it had caught up with them " + Quantities.exactTime(group.caughtUpMs())
                                                + " later")),
                group.longestWait(),
                group.commitMs());
    }

    /** Says which partitions the faults have hit; empty if none. */
    Optional<String> outages() {
        List<String> each = watch.unavailableMs().entrySet().stream()
                .map(one -> one.getKey() + " for " + Quantities.exactTime(one.getValue()))
                .toList();
        return each.isEmpty()
                ? Optional.empty()
                : Optional.of("These partitions were unavailable: " + Reasons.some(each) + ".");
    }

    private String words(Wait wait) {
        return wait.words() + (wait.lastedMs() == 0 ? "" : ", from " + time(wait.fromMs()));
    }

    private String time(long ms) {
        return TextReport.seconds(ms - startMs).strip();
    }

    private static String number(Long count) {
        return count == null ? "?" : String.format(Locale.ROOT, "%,d", count);
    }
}
