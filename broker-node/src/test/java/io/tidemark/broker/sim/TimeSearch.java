package io.tidemark.broker.sim;

import io.tidemark.broker.storage.log.LogName;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/** Asks a leader for the first record from some time on, and compares the answer with the history. */
record TimeSearch(Simulation sim, PartitionHistory history, Process leader, LogName name) {
    void ask(Chance chance) {
        // The request names its topic, and only the permanent one keeps its name.
        if (sim.compacts() || sim.backups() != null || !name.topic().equals(Operator.TOPIC)) {
            return;
        }
        long timeMs =
                Simulation.WALL_START_MS + chance.between(0, (int) (sim.queue().now() / 1000));
        long coldTo = leader.host(history.id()).log().localStartOffset();
        var topic = new ListOffsetsRequestData.ListOffsetsTopic()
                .setName(name.topic())
                .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition()
                        .setPartitionIndex(name.partition())
                        .setTimestamp(timeMs)));
        ListOffsetsRequest request = ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
                .setTargetTimes(List.of(topic))
                .setTimeoutMs(1_000)
                .build();
        boolean reconciled = history.isReconciled(leader.host(history.id()).replica());
        long asked = sim.queue().now();
        leader.serve(leader.anyLoop(), request, response -> {
            var row = ((ListOffsetsResponse) response)
                    .topics()
                    .get(0)
                    .partitions()
                    .get(0);
            if (row.errorCode() == Errors.NONE.code()
                    && reconciled
                    && !history.losses().since(asked)) {
                check(timeMs, row.offset(), coldTo);
            }
        });
    }

    private void check(long timeMs, long found, long coldTo) {
        sim.tier().sawIf(found >= 0 && found < coldTo, "timestamp found in the store");
        for (StoredRecord record : history.records(history.deletedBelow(), found < 0 ? coldTo : found + 1)) {
            if (record.marker() == null && (record.timestamp() >= timeMs) != (record.offset() == found)) {
                throw new Violation(
                        "timestamps",
                        "broker " + leader.id() + " " + name + " finds " + timeMs + " at " + found + ", and " + record
                                + " has " + record.timestamp());
            }
        }
    }
}
