package io.tidemark.quorum.status;

import io.tidemark.model.Quantities;
import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.PartitionText;
import io.tidemark.quorum.status.SafeToStop.Answer;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the answer whether a node can be stopped, as text and as JSON. */
final class SafeToStopText {
    /** Longer lists of partitions are cut, so that the rest can be read. JSON has all of them. */
    private static final int MAX_ROWS = 20;

    private SafeToStopText() {}

    static void print(PrintStream out, List<Integer> nodes, SafeToStop answer) {
        String ids = nodes.stream().map(String::valueOf).collect(Collectors.joining(", "));
        String subject = nodes.size() == 1 ? "node " + ids + " is" : "nodes " + ids + " together are";
        out.println(subject + (answer.safe() ? " safe to stop" : " NOT safe to stop") + effect(answer, nodes.size()));
        answer.reasons().forEach(out::println);
        answer.notes().forEach(note -> out.println("note: " + note));
        List<Answer> rows = answer.against();
        rows.stream().limit(MAX_ROWS).forEach(row -> out.println(line(row)));
        if (rows.size() > MAX_ROWS) {
            out.println("  ... and " + (rows.size() - MAX_ROWS) + " more");
        }
    }

    /** Says what clients would notice. */
    private static String effect(SafeToStop answer, int nodes) {
        if (answer.partitions().isEmpty()) {
            return "";
        }
        if (answer.against().isEmpty() && answer.pauseMs() > 0) {
            long pausing = answer.partitions().stream()
                    .filter(one -> one.pauseMs() > 0)
                    .count();
            return ": no record is lost; writes pause for about " + Quantities.time(answer.pauseMs()) + " in " + pausing
                    + " of "
                    + answer.all()
                    + " partitions, which then commit without that rack. docs/operating/sites.md has the steps"
                    + " for a stop without a pause";
        } else if (answer.against().isEmpty()) {
            return ": all " + (nodes == 1 ? "its" : "their") + " partitions stay available";
        }
        long offline = answer.against().stream().filter(Answer::offline).count();
        return ": "
                + Stream.of(
                                count(offline, answer, "would have no leader"),
                                count(answer.against().size() - offline, answer, "would refuse acks=all"))
                        .filter(part -> !part.isEmpty())
                        .collect(Collectors.joining(", "));
    }

    private static String count(long affected, SafeToStop answer, String effect) {
        return affected == 0 ? "" : affected + " of " + answer.all() + " partitions " + effect;
    }

    private static String line(Answer row) {
        return "  " + row.partition().name() + ": "
                + PartitionText.inSync(row.partition().state()) + ", left " + row.left() + ": " + row.reason();
    }

    static String json(List<Integer> nodes, SafeToStop answer) {
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("node", nodes.get(0));
        root.put("nodes", nodes);
        root.put("safe", answer.safe());
        root.put("pauseMs", answer.pauseMs());
        root.put("reasons", answer.reasons());
        root.put("notes", answer.notes());
        root.put(
                "partitions",
                answer.partitions().stream().map(SafeToStopText::row).toList());
        return Json.of(root);
    }

    private static Map<String, Object> row(Answer answer) {
        Map<String, Object> row = StatusJson.of(answer.partition());
        row.put("left", answer.left());
        row.put("safe", answer.safe());
        row.put("reason", answer.reason());
        return row;
    }
}
