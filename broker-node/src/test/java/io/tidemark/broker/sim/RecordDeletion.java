package io.tidemark.broker.sim;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;

/** Deletes the first records of a partition. Sometimes all brokers end just after the answer, which must still hold. */
record RecordDeletion(Simulation sim, Chance chance) {
    void request(PartitionId id) {
        PartitionState state = sim.controllers().newest().partition(id);
        Process leader = state.hasLeader() ? sim.machine(state.leader()).process() : null;
        if (leader == null || !leader.answers()) {
            return;
        }
        TopicState topic = sim.controllers().newest().anyTopic(id.topicId());
        TopicState named = leader.image().topic(topic.name());
        if (sim.renames() && (named == null || !named.id().equals(topic.id()))) {
            // The request names its topic, and would trim another one.
            return;
        }
        PartitionHistory history = sim.checks().history(id);
        int below = chance.between(0, (int) history.end());
        history.mayDelete(below);
        sim.witness().log(topic.name(), id).ifPresent(log -> log.deletesBelow(below));
        DeleteRecordsRequestData data = new DeleteRecordsRequestData().setTimeoutMs(1_000);
        data.topics()
                .add(new DeleteRecordsRequestData.DeleteRecordsTopic()
                        .setName(topic.name())
                        .setPartitions(List.of(new DeleteRecordsRequestData.DeleteRecordsPartition()
                                .setPartitionIndex(id.partition())
                                .setOffset(below))));
        leader.serve(
                leader.anyLoop(),
                new DeleteRecordsRequest.Builder(data).build((short) 2),
                response -> deletionAnswered(history, below, (DeleteRecordsResponse) response));
    }

    private void deletionAnswered(PartitionHistory history, long below, DeleteRecordsResponse response) {
        boolean done = response.errorCounts().keySet().equals(Set.of(Errors.NONE));
        sim.trace().note("records deleted", history.id().partition(), below, done);
        if (done) {
            history.deletedTo(below);
            if (chance.oneIn(3)) {
                sim.queue().after(chance.delay(1, 300_000), this::endAll);
            }
        }
    }

    /** Ends all brokers at once; those that may lose unsynced data lose their power. */
    private void endAll() {
        if (sim.operator().healing()) {
            return;
        }
        boolean power = chance.oneIn(2);
        sim.trace().note("all end", power);
        for (int id = 1; id <= sim.profile().brokers(); id++) {
            if (power && sim.operator().atlas().mayCrash(id)) {
                sim.operator().loseAndReturn(sim.machine(id), true);
            } else {
                sim.operator().crash(sim.machine(id), Machine.Crash.PROCESS);
            }
        }
    }
}
