package io.tidemark.broker.sim;

import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.broker.health.hold.HoldQuery;
import io.tidemark.broker.health.hold.SteppedHolds;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.BrokerState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Connects the real surveys of one process as {@code HoldWiring} does, over the simulated network and the {@link UnsetTimesWork}. */
final class SimHolds implements SteppedHolds.Coordinator {
    static final int SURVEY_MS = 700;

    private final Simulation sim;
    private final Process process;
    private final Chance chance;
    private final SteppedHolds holds;
    private boolean running;

    SimHolds(Simulation sim, Process process, Partitions partitions, Chance chance) {
        this.sim = sim;
        this.process = process;
        this.chance = chance;
        this.holds = new SteppedHolds(
                process.id(),
                process::image,
                process::trusted,
                partitions,
                this,
                process.machine()::wallMs,
                process.pool(5_000));
    }

    /** Begins a survey, unless one is running. They end with the clients, so that the last readers find the logs at rest. */
    void begin() {
        TrustedTime time = process.trusted();
        if (!running && time.nowMs() >= 0 && sim.queue().now() < sim.calmFrom()) {
            running = true;
            holds.survey(time, this::relay, () -> running = false);
        }
    }

    private void relay(HoldQuery query, Consumer<List<HoldQuery.Answer>> then) {
        List<CompletableFuture<HoldQuery.Answer>> replies = new ArrayList<>();
        for (BrokerState broker : new TreeMap<>(process.image().brokers()).values()) {
            int to = broker.id();
            Process asked = sim.machine(to).process();
            boolean own = asked == process;
            if (!broker.fenced()
                    && asked != null
                    && asked.answers()
                    && (own
                            || (sim.network().fate(process.id(), to) == Network.Fate.DELIVERED
                                    && sim.network().reaches(to, process.id())))) {
                asked.later(
                        own ? 10 : sim.network().delay(process.id(), to),
                        () -> replies.add(asked.holds().holds.answer(query)));
            }
        }
        process.later(
                chance.delay(60_000, 900_000),
                () -> then.accept(replies.stream()
                        .map(reply -> reply.getNow(null))
                        .filter(Objects::nonNull)
                        .toList()));
    }

    // ---- the leader of __consumer_offsets plays the coordinator ----

    private Optional<PartitionHost> offsets() {
        return GroupStandIn.partition(process.image())
                .map(state -> process.host(state.id()))
                .filter(host -> host.replica() != null && host.replica().leads());
    }

    @Override
    public Map<Integer, Integer> loaded() {
        return offsets().map(host -> Map.of(0, host.state().leaderEpoch())).orElse(Map.of());
    }

    @Override
    public List<CommittedOffsets.Group> groups() {
        return offsets().isEmpty() ? List.of() : sim.unsetTimes().groups(process.image());
    }

    @Override
    public Set<String> resting() {
        return Set.of(UnsetTimesWork.RESTING);
    }
}
