package io.tidemark.junit.server;

import com.google.common.base.Preconditions;
import io.tidemark.common.json.Mappers;
import io.tidemark.common.watch.WatchedTopics;
import io.tidemark.junit.Wire;
import io.tidemark.tool.watch.RecordId;
import io.tidemark.tool.watch.Watcher;
import io.tidemark.tool.watch.judge.Scene;
import io.tidemark.tool.watch.judge.WatchReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Collectors;

/** The watches of one test, by their ids. Each keeps its report once that was asked for. Not thread-safe. */
final class TestWatches {
    private final Map<String, Watcher> running = new HashMap<>();
    private final Map<String, WatchReport> reports = new HashMap<>();

    /** Returns the id of a new watch. {@code recordId} is empty if the test names none. */
    String begin(String bootstrap, String topics, String recordId) {
        String id = UUID.randomUUID().toString();
        running.put(
                id,
                new Watcher(
                        Map.of("bootstrap.servers", bootstrap),
                        new WatchedTopics(topics, ""),
                        recordId.isEmpty() ? RecordId.NONE : RecordId.parse(recordId)));
        return id;
    }

    /** Returns a line of {@link Wire} for each finding. */
    String findings(String id) {
        return report(id).findings().stream()
                .map(finding ->
                        Wire.line(List.of(finding.kind().key(), finding.subject(), finding.seen(), finding.remedy())))
                .collect(Collectors.joining("\n"));
    }

    String json(String id) {
        return Mappers.strict().valueToTree(report(id)).toPrettyString();
    }

    /** The test may have closed its clients, so one that is silent or behind at the end is not judged for that. */
    private WatchReport report(String id) {
        if (running.containsKey(id)) {
            try (Watcher watcher = running.remove(id)) {
                reports.put(
                        id,
                        watcher.report(new Scene(
                                OptionalLong.empty(), System.currentTimeMillis(), List.of(), Scene.USUAL_MAX_WAIT_MS)));
            }
        }
        Preconditions.checkArgument(reports.containsKey(id), "this watch has ended with its test, or has failed");
        return reports.get(id);
    }

    void endAll() {
        running.values().forEach(Watcher::close);
        running.clear();
        reports.clear();
    }
}
