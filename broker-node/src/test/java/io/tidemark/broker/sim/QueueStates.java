package io.tidemark.broker.sim;

import io.tidemark.broker.coordinator.share.LocalCoordinator;
import io.tidemark.broker.coordinator.share.StoredStates;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.KafkaIds;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Stands in for the share coordinators of a cluster. Kafka's own state machine merges the states and fences old epochs,
 * but it has no threads and no log here, and never loses what it has stored. Calls are slow, fail before or after their
 * effect, or take effect long after they have failed.
 */
final class QueueStates {
    private static final List<Errors> REFUSALS = List.of(Errors.NOT_COORDINATOR, Errors.COORDINATOR_LOAD_IN_PROGRESS);

    private final Simulation sim;
    private final Chance chance;
    final StoredStates stored =
            new StoredStates(QueueWork.BROKER_SETTINGS.share().coordinator());

    private long troubledUntil;

    /** When the latest call takes effect. Calls keep their order, unless one is late. */
    private long lastEffect;

    QueueStates(Simulation sim, Chance chance) {
        this.sim = sim;
        this.chance = chance;
    }

    void troubleFor(long micros) {
        troubledUntil = Math.max(troubledUntil, sim.queue().now() + micros);
    }

    /** The leaders of the permanent topic play the coordinators, so that these move, fail and get cut off. */
    LocalCoordinator coordinatorOf(Process process) {
        return new LocalCoordinator() {
            @Override
            public Optional<PartitionState> partitionOf(int keyHash) {
                return Optional.ofNullable(process.image().topic(Operator.TOPIC))
                        .map(topic -> topic.partition(
                                Math.floorMod(keyHash, topic.partitions().size())));
            }

            @Override
            public CompletableFuture<AbstractResponse> serve(AbstractRequest request) {
                CompletableFuture<AbstractResponse> answer = new CompletableFuture<>();
                lastEffect = Math.max(lastEffect, sim.queue().now() + delay());
                sim.queue().at(lastEffect, () -> {
                    AbstractResponse response = handle(request, process);
                    process.later(delay(), () -> answer.complete(response));
                });
                return answer;
            }
        };
    }

    private boolean troubled() {
        return sim.faultsGoOn() && sim.queue().now() < troubledUntil;
    }

    private long delay() {
        return chance.delay(200, troubled() ? 600_000 : 10_000);
    }

    private AbstractResponse handle(AbstractRequest request, Process caller) {
        if (!sim.faultsGoOn() || !chance.oneIn(troubled() ? 2 : 40)) {
            return apply(request, caller);
        }
        Errors error = Errors.COORDINATOR_NOT_AVAILABLE;
        switch (chance.between(1, 3)) {
            case 1 -> error = chance.of(REFUSALS);
            case 2 -> apply(request, caller);
            default -> sim.queue().after(sim.network().lateness(), () -> apply(request, null));
        }
        sim.checks().care.seen.add("a call about a queue's state fails");
        sim.trace().note("queue state call fails", request.apiKey().name, error.name());
        return request.getErrorResponse(0, error.exception());
    }

    /** @param caller null if the call has failed long ago */
    private AbstractResponse apply(AbstractRequest request, Process caller) {
        AbstractResponse response = stored.serve(request);
        if (request.data() instanceof ReadShareGroupStateRequestData read) {
            ReadShareGroupStateRequestData.PartitionData row =
                    read.topics().get(0).partitions().get(0);
            note("queue state read", read.groupId(), row.partition(), row.leaderEpoch(), response);
            return response;
        }
        WriteShareGroupStateRequestData write = (WriteShareGroupStateRequestData) request.data();
        WriteStateData topic = write.topics().get(0);
        WriteShareGroupStateRequestData.PartitionData row = topic.partitions().get(0);
        boolean replaces = StoredStates.replaces(request);
        note(
                replaces ? "queue state replaced" : "queue state written",
                write.groupId(),
                row.partition(),
                row.startOffset(),
                response);
        PartitionId id = new PartitionId(KafkaIds.topicId(topic.topicId()), row.partition());
        if (!replaces && succeeded(response)) {
            sim.checks()
                    .history(id)
                    .lastMarkerBelow(row.startOffset())
                    .ifPresent(marker -> sim.lossPlots().passes(TellingMoment.JOBS_BEHIND_MARKER, id, marker.base()));
        } else if (succeeded(response)) {
            sim.checks().care.seen.add("a queue goes back after a loss");
            PartitionHost host = caller == null ? null : caller.host(id);
            if (host != null && host.stableOffset() < row.startOffset()) {
                sim.checks().care.seen.add("a queue has finished jobs behind an open transaction");
            }
        }
        return response;
    }

    private void note(String what, String group, int partition, long detail, AbstractResponse response) {
        sim.trace().note(what, group, partition, detail, succeeded(response));
        if (!succeeded(response)) {
            sim.checks().care.seen.add("a queue's leader is fenced");
        }
    }

    private static boolean succeeded(AbstractResponse response) {
        return response.errorCounts().containsKey(Errors.NONE);
    }
}
