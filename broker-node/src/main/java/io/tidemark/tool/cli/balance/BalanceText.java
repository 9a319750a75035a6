package io.tidemark.tool.cli.balance;

import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats the balancer's report for {@code tidemark balance}: a summary, the load of each broker, the first moves and
 * the obstacles. {@link Retire} shows the summary as its progress.
 */
final class BalanceText {
    private static final int MOVES = 10;

    private BalanceText() {}

    static List<String> lines(BalanceReport report) {
        List<String> lines = new ArrayList<>();
        lines.add("the balancer " + (report.mode().equals("advise") ? "only advises" : "is " + report.mode()) + ": "
                + summary(report)
                + (report.pinned() == 0 ? "" : "; " + Text.count(report.pinned(), "partition") + " placed by hand"));
        lines.add("");
        Table brokers =
                new Table("broker", "rack", "state", "replicas", "leaders", "logs", "disk", "written", "served");
        for (BalanceReport.Broker row : report.brokers()) {
            brokers.row(
                    row.id(),
                    row.rack(),
                    (row.present() ? "live" : "absent") + (row.retiring() ? ", retiring" : ""),
                    row.replicas(),
                    row.leaders(),
                    row.diskPercent() < 0 ? null : Quantities.bytes(row.bytes()),
                    row.diskPercent() < 0 ? null : row.diskPercent() + " %",
                    Quantities.bytes(row.writeRate()) + "/s",
                    Quantities.bytes(row.servedRate()) + "/s");
        }
        lines.addAll(brokers.lines());
        if (!report.moves().isEmpty()) {
            Table moves = new Table("partition", "from", "to", "state", "left", "why");
            report.moves().stream()
                    .limit(MOVES)
                    .forEach(move -> moves.row(
                            move.topic() + "-" + move.partition(),
                            move.from(),
                            move.to(),
                            move.running() ? "running" : "next",
                            Quantities.bytes(move.bytesLeft()),
                            move.why()));
            lines.add("");
            lines.addAll(moves.lines());
            lines.addAll(
                    report.moves().size() > MOVES
                            ? List.of("and " + (report.moves().size() - MOVES) + " more; --json lists them")
                            : List.of());
        }
        lines.addAll(report.obstacles().isEmpty() ? List.of() : List.of("", "in its way:"));
        report.obstacles().forEach(obstacle -> lines.add("  " + obstacle));
        return lines;
    }

    static String summary(BalanceReport report) {
        long running =
                report.moves().stream().filter(BalanceReport.Move::running).count();
        String toCopy = Quantities.bytes(report.bytesLeft()) + " to copy";
        return report.moves().isEmpty()
                ? (report.bytesLeft() > 0 ? toCopy + " in topics that you may not describe" : "no move is planned")
                : Text.count(running, "move") + " running and "
                        + (report.moves().size() - running) + " next, " + toCopy
                        + " in about " + Quantities.time(1_000 * Math.max(1, report.secondsLeft()));
    }
}
