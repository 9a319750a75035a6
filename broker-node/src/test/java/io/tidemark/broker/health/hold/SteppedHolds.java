package io.tidemark.broker.health.hold;

import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Runs the steps of one broker's {@link HoldSurvey} and its {@link HoldAnswers} without waiting, as the simulation needs. */
public final class SteppedHolds {
    /** The groups that a broker coordinates. */
    public interface Coordinator {
        /** Returns the leader epoch of each partition of {@code __consumer_offsets} that the broker has loaded. */
        Map<Integer, Integer> loaded();

        List<CommittedOffsets.Group> groups();

        Set<String> resting();
    }

    private final Partitions partitions;
    private final HoldSurvey survey;
    private final HoldAnswers answers;

    public SteppedHolds(
            int brokerId,
            Supplier<ClusterImage> image,
            Supplier<TrustedTime> trusted,
            Partitions partitions,
            Coordinator coordinator,
            LongSupplier machineMs,
            Executor thread) {
        this.partitions = partitions;
        this.survey = new HoldSurvey(image, partitions, null, null);
        this.answers = new HoldAnswers(
                brokerId,
                image,
                trusted,
                partitions,
                () -> new HoldAnswers.Read(coordinator.loaded(), coordinator.groups()),
                sinceMs -> coordinator.resting(),
                machineMs,
                thread);
    }

    /** The result can also complete by a timeout in real time, on another thread. So the caller must only poll it. */
    public CompletableFuture<HoldQuery.Answer> answer(HoldQuery query) {
        return answers.answer(query);
    }

    /**
     * Runs one survey, and then {@code done}.
     *
     * @param relay asks the brokers, and passes on the answers that have come in time
     */
    public void survey(TrustedTime time, BiConsumer<HoldQuery, Consumer<List<HoldQuery.Answer>>> relay, Runnable done) {
        List<List<HoldSurvey.Asker>> ofLoops = new ArrayList<>();
        for (PartitionLoop loop : partitions.loops()) {
            loop.post(() -> {
                ofLoops.add(HoldSurvey.askers(loop, time));
                if (ofLoops.size() < partitions.loops().size()) {
                    return;
                }
                List<HoldSurvey.Asker> askers =
                        ofLoops.stream().flatMap(List::stream).toList();
                if (askers.isEmpty()) {
                    done.run();
                } else {
                    relay.accept(HoldSurvey.query(askers, time), found -> {
                        survey.conclude(askers, found, time);
                        done.run();
                    });
                }
            });
        }
    }
}
