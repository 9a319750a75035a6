package io.tidemark.drill.plan;

import io.tidemark.common.watch.WatchedTopics;
import io.tidemark.drill.plan.ClusterPlan.TopicPlan;
import io.tidemark.tool.watch.RecordId;
import io.tidemark.tool.watch.judge.Finding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The user's application in a drill.
 *
 * @param programs their commands by their names; empty if the drill only watches clients that already run
 * @param topics those that a cluster of the drill's own gets before the programs start
 * @param check the user's command whose exit status is a part of the verdict
 * @param maxWaitMs see {@link io.tidemark.tool.watch.judge.Scene}
 * @param allowed the findings that do not fail the drill
 */
public record ApplicationPlan(
        Map<String, String> programs,
        WatchedTopics watch,
        List<TopicPlan> topics,
        RecordId id,
        Optional<String> check,
        long maxWaitMs,
        Set<Finding.Kind> allowed) {

    /** True if the name is that of a partition of a watched topic. */
    boolean watches(String partition) {
        return partition.matches(".+-[0-9]{1,9}") && watch.test(partition.substring(0, partition.lastIndexOf('-')));
    }

    static Optional<String> problem(Drill drill) {
        return drill.application()
                .flatMap(_ -> drill.source())
                .map(_ -> "a drill with a source cannot have an application");
    }
}
