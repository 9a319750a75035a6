package io.tidemark.drill.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import io.tidemark.common.json.Mappers;
import io.tidemark.drill.judge.Change;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.judge.PartitionStateView;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.plan.Measure;
import io.tidemark.drill.report.DrillOutcome.Line;
import io.tidemark.drill.report.DrillOutcome.Partition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Shows the outcome of a drill as JSON, for programs; docs/reference/drill-reports.md describes the fields. */
public final class JsonReport {
    private JsonReport() {}

    /** Returns the fields with which the report of every drill begins. */
    static Map<String, Object> head(Drill drill, boolean kafka, boolean held, RunRecord run) {
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("drill", drill.name());
        root.put("promise", drill.promise());
        root.put("target", kafka ? "kafka" : "tidemark");
        root.put("held", held);
        root.put("date", run.date());
        root.put("durationMs", run.durationMs());
        root.put("version", run.version());
        root.put("cluster", run.cluster());
        root.put("file", run.file());
        root.put("source", run.source());
        root.put("journal", run.journal());
        return root;
    }

    /** Returns one JSON object. */
    public static String of(DrillOutcome outcome) {
        Map<String, Object> root = head(outcome.drill(), outcome.kafka(), outcome.held(), outcome.run());
        root.put("takeOvers", outcome.takeOvers());
        root.put("incidents", outcome.incidents());
        outcome.application().ifPresent(application -> root.put("application", application(application)));
        root.put("startMs", outcome.startMs());
        root.put("endMs", outcome.endMs());
        root.put("acked", outcome.acked());
        root.put("ackedOne", outcome.ackedOne());
        Map<String, Object> measures = new LinkedHashMap<>();
        outcome.lines().forEach(line -> measures.put(line.measure().key(), measure(line, outcome.examples())));
        root.put("measures", measures);
        root.put("faults", outcome.faults().stream().map(JsonReport::fault).toList());
        root.put(
                "changes",
                outcome.changes().stream()
                        .map(change -> change(outcome, change))
                        .toList());
        Map<String, Object> partitions = new LinkedHashMap<>();
        outcome.partitions().forEach((name, partition) -> partitions.put(name, partition(outcome, partition)));
        root.put("partitions", partitions);
        root.put("problems", outcome.problems());
        root.put("notes", outcome.notes());
        return write(root);
    }

    /** Returns the input of the user's check. */
    public static String ofFaults(List<Fault> faults, long startMs, long endMs) {
        return write(ImmutableMap.of(
                "startMs", startMs, "endMs", endMs, "faults", Lists.transform(faults, JsonReport::fault)));
    }

    private static ObjectNode application(ApplicationOutcome application) {
        ObjectNode row = Mappers.strict().valueToTree(application.watch());
        row.putPOJO("allowed", new TreeSet<>(application.plan().allowed()));
        row.putPOJO("faults", Lists.transform(application.faults(), JsonReport::fault));
        return row.put("outputs", application.outputs());
    }

    static String write(Map<String, Object> root) {
        try {
            return Mappers.strict().writerWithDefaultPrettyPrinter().writeValueAsString(root);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Map<String, Object> measure(Line line, Map<Measure, List<String>> examples) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("value", line.value().orElse(null));
        row.put("expected", line.expected().toString());
        row.put("advisory", line.expected().advisory());
        row.put("holds", line.holds());
        row.put("examples", examples.getOrDefault(line.measure(), List.of()));
        return row;
    }

    private static Map<String, Object> fault(Fault fault) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("startMs", fault.startMs());
        row.put("endMs", fault.endMs());
        row.put("action", fault.action().key());
        row.put("nodes", new TreeSet<>(fault.nodes()));
        row.put("words", fault.words());
        return row;
    }

    private static Map<String, Object> change(DrillOutcome outcome, Change change) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("timeMs", change.timeMs());
        row.put("partition", change.partition().toString());
        row.put("before", state(change.before()));
        row.put("after", state(change.after()));
        row.put("cause", change.kind());
        row.put("words", change.words());
        row.put("explainedBy", outcome.explanation(change).orElse(null));
        return row;
    }

    private static Map<String, Object> state(PartitionStateView state) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("leader", state.leader());
        row.put("leaderEpoch", state.leaderEpoch());
        row.put("replicas", state.replicas());
        row.put("isr", state.isr());
        row.put("elr", state.elr());
        return row;
    }

    private static Map<String, Object> partition(DrillOutcome outcome, Partition partition) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("unavailableMs", partition.availability().gapMs());
        row.put("unavailableFromMs", partition.availability().fromMs());
        row.put("acksPer100Ms", partition.acksPerSlice(outcome.startMs(), outcome.endMs()));
        row.put("highWatermarks", partition.marks());
        row.put("gaps", outcome.silences(partition));
        Map<String, Object> measures = new LinkedHashMap<>();
        outcome.linesByPartition()
                .get(partition.id().toString())
                .forEach(line -> measures.put(line.measure().key(), measure(line, Map.of())));
        row.put("measures", measures);
        return row;
    }
}
