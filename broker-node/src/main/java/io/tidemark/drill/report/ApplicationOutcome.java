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
import java.util.stream.Stream;

/**
 * What a drill has found out about the user's application.
 *
 * @param faults the steps that kept its programs from their work
 * @param outputs the folder with the output of its programs
 */
public record ApplicationOutcome(WatchReport watch, ApplicationPlan plan, List<Fault> faults, String outputs) {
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
                        watch.writers().stream().map(ApplicationOutcome::row),
                        watch.groups().stream().map(ApplicationOutcome::row))
                .toList();
    }

    private static Row row(Writer writer) {
        List<String> figures = new ArrayList<>(List.of(
                "longest time without a write: " + writer.longestWait().words(),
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

    private static Row row(Group group) {
        return new Row(
                group.group(),
                Names.group(group.group()),
                "read " + Quantities.countWithCommas(group.records(), "record") + " through "
                        + Reasons.some(Lists.transform(group.clients(), Names::client)),
                List.of(
                        "longest time with lag and without a commit: "
                                + group.longestWait().words(),
                        "records: " + number(group.skipped()) + " skipped, " + number(group.readAgain())
                                + " sent to it again",
                        "greatest lag: " + Quantities.countWithCommas(group.mostLag(), "record")
                                + (group.caughtUpMs() == null
                                        ? ", which it never committed"
                                        : ", which it had committed " + Quantities.exactTime(group.caughtUpMs())
                                                + " later")),
                group.longestWait(),
                group.commitMs());
    }

    private static String number(Long count) {
        return count == null ? "?" : String.format(Locale.ROOT, "%,d", count);
    }
}
