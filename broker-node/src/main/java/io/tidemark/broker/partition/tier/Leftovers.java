package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Deletes the files that no leader looks after: those of erased topics (H13), and of this broker's unfinished rounds. */
final class Leftovers {
    private final TierContext tier;
    private final Map<TopicId, Job> erased = new LinkedHashMap<>();
    private final Map<Unfinished, Job> rounds = new LinkedHashMap<>();

    private record Unfinished(PartitionId id, long commit, long untilMs) {}

    /** Repeats a search for garbage until one finds nothing. */
    private final class Job {
        final Garbage garbage = new Garbage(tier);
        boolean searching;
        boolean clean;
        /** True if this is the second pass over an erased topic, after which the metadata forgets that topic. */
        boolean last;

        long restUntilMs = Long.MIN_VALUE;
        TierStatus.Problem problem;

        void tick(Supplier<CompletableFuture<Void>> search) {
            garbage.delete();
            if (searching || clean || garbage.files() > 0 || tier.nowMs() < restUntilMs) {
                return;
            }
            searching = true;
            tier.turns.with(1, search).whenComplete((done, failure) -> {
                searching = false;
                clean = failure == null && garbage.files() == 0;
                restUntilMs = tier.nowMs() + tier.limits.retryMs();
                problem = failure == null
                        ? null
                        : TierFailure.of(failure, TierStatus.Reason.STORE).after(problem, tier.wallMs());
            });
        }
    }

    Leftovers(TierContext tier) {
        this.tier = tier;
    }

    /** Sweeps a partition once another leader has made that commit. After the usual interval, that leader sweeps anyway. */
    void ofRound(PartitionId id, long commit) {
        rounds.put(new Unfinished(id, commit, tier.nowMs() + tier.limits.sweepMs()), new Job());
    }

    void tick(ClusterImage image) {
        rounds.values().removeIf(job -> job.clean);
        rounds.keySet().removeIf(round -> tier.nowMs() > round.untilMs || image.partition(round.id) == null);
        rounds.forEach((round, job) -> {
            if (image.tier().pointer(round.id).number() >= round.commit) {
                job.tick(() -> Sweep.run(
                                tier,
                                round.id,
                                tier.image.tier().pointer(round.id),
                                -1,
                                listing -> {},
                                end -> {},
                                job.garbage)
                        .thenAccept(sweep -> {}));
            }
        });
        Map<TopicId, Long> notes = erases(image) ? image.tier().erased() : Map.of();
        erased.keySet().removeIf(topic -> !notes.containsKey(topic));
        notes.forEach(this::erase);
    }

    /**
     * True if this broker deletes the files of erased topics: it is the active one with the lowest id. Two that do so
     * at once do no harm.
     */
    private boolean erases(ClusterImage image) {
        return image.brokers().values().stream()
                .noneMatch(broker -> broker.active() && broker.id() < tier.ports.brokerId());
    }

    /**
     * Deletes the files of an erased topic, in two passes. The second finds what a paused leader has uploaded after the
     * first.
     */
    private void erase(TopicId topic, long erasedMs) {
        boolean last = tier.ports.trusted().get().judging(tier.limits.sweepMs()) - erasedMs >= tier.limits.sweepMs();
        Job job = erased.compute(topic, (id, known) -> known == null || last && !known.last ? new Job() : known);
        job.last |= last;
        Tier.Ports ports = tier.ports;
        job.tick(() -> tier.list(RemoteFolder.topicPath(ports.clusterId(), topic))
                .thenAccept(files -> files.forEach(file -> job.garbage.add(file.name(), file.size()))));
        if (job.clean && job.last) {
            // If the command is lost, the job runs again.
            job.clean = false;
            ports.quorum()
                    .attempt(new QuorumCommand.ForgetErased(
                            ports.brokerId(), ports.brokerEpoch().getAsLong(), List.of(topic)));
        }
    }

    Stream<TierStatus.Problem> problems() {
        return erased.values().stream()
                .flatMap(job -> Stream.of(job.problem, job.garbage.problem()))
                .filter(Objects::nonNull);
    }
}
