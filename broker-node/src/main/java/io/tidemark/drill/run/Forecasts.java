package io.tidemark.drill.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.judge.Findings;
import io.tidemark.drill.judge.SiteMeasures;
import io.tidemark.drill.plan.Layout;
import io.tidemark.drill.plan.Step;
import io.tidemark.drill.report.DrillOutcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** Asks {@code tidemark cluster racks} before each step that takes a whole rack away, so that the drill can check its answer. */
final class Forecasts {
    private final DrillCluster cluster;
    private final Consumer<String> tell;
    private final List<SiteMeasures.Forecast> asked = new ArrayList<>();
    /** The racks that the last step took away. A rack that is silenced and then killed is lost only once. */
    private List<String> justLost = List.of();

    Forecasts(DrillCluster cluster, Consumer<String> tell) {
        this.cluster = cluster;
        this.tell = tell;
    }

    void before(Step step) {
        List<String> racks = step.nodeWords().stream()
                .filter(words -> step.harms() && words.startsWith(Layout.RACK))
                .map(words -> words.substring(Layout.RACK.length()))
                .toList();
        if (racks.size() == 1 && !racks.equals(justLost)) {
            ask(racks.get(0));
        }
        justLost = racks;
    }

    private void ask(String rack) {
        JsonNode row = Streams.stream(cluster.racks().path("racks"))
                .filter(candidate -> candidate.path("rack").asText().equals(rack))
                .findFirst()
                .orElseThrow(() -> new DrillException("cluster racks does not know the rack " + rack));
        row.path("lines").forEach(line -> tell.accept("if " + rack + " is lost: " + line.asText()));
        JsonNode now = row.path("now");
        asked.add(new SiteMeasures.Forecast(
                System.currentTimeMillis(),
                rack,
                now.path("losesRecords").asBoolean(),
                now.path("stopsWrites").asBoolean(),
                now.path("pauseMs").asLong()));
    }

    Findings judge(List<Fault> faults, Collection<DrillOutcome.Partition> partitions, long lost) {
        List<SiteMeasures.Course> courses = partitions.stream()
                .map(partition ->
                        new SiteMeasures.Course(partition.id().toString(), partition.changes(), partition.ackMs()))
                .toList();
        return SiteMeasures.of(asked, faults, courses, lost);
    }
}
