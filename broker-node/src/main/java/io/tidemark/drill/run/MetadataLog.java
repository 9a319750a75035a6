package io.tidemark.drill.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.judge.Change;
import io.tidemark.drill.judge.PartitionStateView;
import io.tidemark.drill.judge.TakeOver;
import io.tidemark.drill.report.RunRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the metadata log with its own tool: every change of a partition with its cause, and whether the controllers'
 * logs agree.
 */
final class MetadataLog {

    private final DrillCluster cluster;

    MetadataLog(DrillCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the changes of a partition since its creation. */
    List<Change> changes(TopicPartition partition) {
        Tool.Ended ended =
                cluster.metadataLog("why", "--json", partition.topic(), Integer.toString(partition.partition()));
        if (ended.status() != 0) {
            throw new DrillException("cannot read the history of " + partition + " from the metadata log: "
                    + (ended.err() + ended.out()).strip());
        }
        List<Change> changes = new ArrayList<>();
        boolean deleted = false;
        for (String line : ended.out().lines().toList()) {
            JsonNode row = Tool.json(line);
            JsonNode after = row.path("after");
            if (after.isObject()) {
                if (deleted && !row.path("cause").path("kind").asText().equals("RestoreTopic")) {
                    // The changes so far belong to another topic of the same name.
                    changes.clear();
                }
                deleted = false;
                changes.add(new Change(
                        row.path("index").asLong(-1),
                        row.path("timestampMs").asLong(),
                        partition,
                        row.path("before").isObject() ? state(row.path("before")) : null,
                        state(after),
                        row.path("cause").path("kind").asText(""),
                        row.path("text").asText()));
            } else if (row.path("before").isObject()) {
                deleted = true;
            }
        }
        return deleted ? List.of() : changes;
    }

    /** Returns the elections of an active controller after the entry with this index. */
    List<TakeOver> takeOvers(long index) {
        List<TakeOver> takeOvers = new ArrayList<>();
        long term = Long.MAX_VALUE;
        int active = -1;
        for (JsonNode row : entriesFrom(index)) {
            int controller = row.path("cause").path("controller").asInt(-1);
            if (controller < 0) {
                continue;
            }
            if (row.path("term").asLong() > term) {
                takeOvers.add(new TakeOver(
                        row.path("timestampMs").asLong(),
                        active,
                        controller,
                        row.path("term").asLong()));
            }
            term = row.path("term").asLong();
            active = controller;
        }
        return takeOvers;
    }

    /** Returns the incidents after the entry with this index, each with its lines, as {@code why} tells them. */
    List<RunRecord.Entry> incidents(long index) {
        return rows("why", "--incidents", "--json", "--from", Long.toString(index)).stream()
                .filter(row -> row.has("lines"))
                .map(row -> new RunRecord.Entry(
                        row.path("timestampMs").asLong(),
                        Streams.stream(row.path("lines")).map(JsonNode::asText).collect(Collectors.joining("\n"))))
                .toList();
    }

    /** Returns a line for each unclean election of any partition. */
    List<String> uncleanElections() {
        List<String> elections = new ArrayList<>();
        for (JsonNode entry : entriesFrom(0)) {
            for (JsonNode record : entry.path("records")) {
                if (record.path("recovering").asBoolean(false)) {
                    elections.add(record.path("topic").asText() + "-" + record.path("partition") + " at index "
                            + entry.path("index"));
                }
            }
        }
        return elections;
    }

    private List<JsonNode> entriesFrom(long index) {
        return rows("dump", "--json", "--from", Long.toString(index));
    }

    private List<JsonNode> rows(String... command) {
        Tool.Ended ended = cluster.metadataLog(command);
        if (ended.status() != 0) {
            throw new DrillException(
                    "cannot read the metadata log: " + ended.err().strip());
        }
        return ended.out().lines().map(Tool::json).toList();
    }

    /**
     * Returns the damages in the logs of the controllers; empty if there are none. The drill's own cluster has stopped, so
     * its directories are read. The controllers of a running cluster are asked.
     */
    List<String> damages() {
        List<String> words = new ArrayList<>();
        // The command of a standalone node names its directory already.
        if (cluster.isOwn() && !cluster.layout().isStandalone()) {
            cluster.controllers()
                    .forEach(node -> words.addAll(
                            List.of("--dir", cluster.directory(node).toString())));
        }
        words.addAll(List.of("verify", "--json"));
        Tool.Ended ended = cluster.metadataLog(words.toArray(String[]::new));
        List<String> damages = new ArrayList<>();
        boolean sound = false;
        for (String line : ended.out().lines().toList()) {
            JsonNode row = Tool.json(line);
            sound |= row.path("sound").asBoolean(false);
            if (row.path("finding").asText().equals("DAMAGE")) {
                damages.add(row.path("what").asText());
            }
        }
        if (damages.isEmpty() && (!sound || ended.status() != 0)) {
            damages.add(ended.err().strip());
        }
        return damages;
    }

    private static PartitionStateView state(JsonNode state) {
        return new PartitionStateView(
                state.path("leader").asInt(-1),
                state.path("leaderEpoch").asInt(-1),
                ids(state.path("replicas")),
                ids(state.path("isr")),
                ids(state.path("elr")));
    }

    private static List<Integer> ids(JsonNode array) {
        List<Integer> ids = new ArrayList<>();
        array.forEach(id -> ids.add(id.asInt()));
        return ids;
    }
}
