package io.tidemark.broker.health.hold;

import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.partition.LogHold;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks all brokers how far this broker's replicas may delete records and tombstones whose time nobody has set (G2.20). It
 * gives each {@link LogHold} its result, and keeps the warnings for {@code health}. A broker without old records and
 * without compacted topics asks nothing. Thread-safe.
 */
public final class HoldSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(HoldSurvey.class);
    private static final long PATIENCE_MS = 15_000;
    private static final int MOST_WARNINGS = 5;

    /** A replica as it was when the survey began. */
    record Asker(
            PartitionId id, String name, boolean hidden, boolean leads, int leaderEpoch, int replicas, long agedMs) {}

    private final Supplier<ClusterImage> image;
    private final Partitions partitions;
    private final Relay relay;
    private final Executor thread;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile List<String> warnings = List.of();

    /** False if the last survey has missed a coordinator. One that is only moving is not worth a warning. */
    private volatile boolean wasComplete = true;

    /** @param thread may block, and is not the thread of the {@link HoldAnswers} */
    public HoldSurvey(Supplier<ClusterImage> image, Partitions partitions, Relay relay, Executor thread) {
        this.image = image;
        this.partitions = partitions;
        this.relay = relay;
        this.thread = thread;
    }

    /** Begins a survey, unless one is running. The leaders apply retention after it, with this time. */
    public void begin(TrustedTime time) {
        if (running.compareAndSet(false, true)) {
            thread.execute(() -> {
                try {
                    warnings = survey(time);
                } catch (RuntimeException e) {
                    LOG.warn("cannot find out which records the groups still need; retention waits for them", e);
                } finally {
                    running.set(false);
                }
            });
        }
    }

    /** Names the groups for which deletion has waited for long, or will soon stop waiting. */
    public List<String> warnings() {
        return warnings;
    }

    private List<String> survey(TrustedTime time) {
        List<Asker> askers =
                OnLoops.askThoseThatTurn(partitions.loops(), loop -> askers(loop, time), PATIENCE_MS).stream()
                        .filter(Objects::nonNull)
                        .flatMap(List::stream)
                        .toList();
        if (askers.isEmpty()) {
            return List.of();
        }
        List<HoldQuery.Answer> answers =
                relay
                        .survey(HoldQuery.QUESTION, query(askers, time), PATIENCE_MS, Runnable::run)
                        .join()
                        .values()
                        .stream()
                        .flatMap(Optional::stream)
                        .toList();
        return shortened(conclude(askers, answers, time).stream()
                .flatMap(warning -> warning.join().stream())
                .sorted()
                .toList());
    }

    static HoldQuery query(List<Asker> askers, TrustedTime time) {
        List<HoldQuery.Row> rows = askers.stream()
                .map(one -> new HoldQuery.Row(one.id.topicId().toString(), one.id.partition(), one.agedMs))
                .toList();
        return new HoldQuery(time.judging(Readers.LONGEST_REST_MS), rows);
    }

    /** Gives each replica its result, and returns the warnings. Does not block. */
    List<CompletableFuture<Optional<String>>> conclude(
            List<Asker> askers, List<HoldQuery.Answer> answers, TrustedTime time) {
        long nowMs = time.nowMs();
        List<Map<Integer, Integer>> coordinated =
                answers.stream().map(HoldQuery.Answer::coordinated).toList();
        boolean complete = Hold.coverAllGroups(image.get(), coordinated);
        boolean warns = complete || !wasComplete;
        wasComplete = complete;
        List<CompletableFuture<Optional<String>>> found = new ArrayList<>();
        for (int i = 0; i < askers.size(); i++) {
            int row = i;
            Asker asker = askers.get(i);
            // The offsets in a deleted topic are put aside, and return if the topic does.
            Hold hold = Hold.of(
                    answers.stream().map(answer -> answer.rows().get(row)).toList(),
                    complete && !asker.hidden,
                    asker.replicas);
            if (warns && asker.leads && !asker.hidden && hold.neededFrom() != Long.MAX_VALUE) {
                found.add(LocalReplicas.arrivalOf(partitions, asker.id, hold.neededFrom())
                        .thenApply(ms -> Optional.ofNullable(ms).flatMap(at -> hold.warning(asker.name, nowMs - at))));
            }
            apply(asker, hold, time);
        }
        return found;
    }

    /** Records that are a day old may need a warning already. */
    static List<Asker> askers(PartitionLoop loop, TrustedTime time) {
        long nowMs = time.nowMs();
        List<Asker> askers = new ArrayList<>();
        for (PartitionHost host : loop.hosts()) {
            LogHold hold = host.upkeep().hold();
            if (hold.needsSurvey(nowMs - Hold.DAY_MS)) {
                boolean leads = host.replica().leads();
                long agedMs = leads && hold.unset().retention()
                        ? nowMs
                                - time.lengthened(
                                        host.log().settings().retention().ms())
                        : -1;
                askers.add(new Asker(
                        host.id(),
                        host.name().toString(),
                        host.hidden(),
                        leads,
                        host.state().leaderEpoch(),
                        host.state().replicas().size(),
                        agedMs));
            }
        }
        return askers;
    }

    private void apply(Asker asker, Hold hold, TrustedTime time) {
        PartitionLoop loop = partitions.loopOf(asker.id);
        loop.slices().execute(() -> {
            PartitionHost host = loop.host(asker.id);
            if (host != null && host.log() != null) {
                host.upkeep()
                        .hold()
                        .surveyed(asker.leaderEpoch, hold.neededFrom(), hold.unreadFrom(), hold.youngFrom());
                if (asker.agedMs >= 0) {
                    host.upkeep().applyRetention(time);
                }
            }
        });
    }

    private static List<String> shortened(List<String> all) {
        if (all.size() <= MOST_WARNINGS) {
            return all;
        }
        List<String> lines = new ArrayList<>(all.subList(0, MOST_WARNINGS));
        lines.add("... and " + (all.size() - MOST_WARNINGS) + " more partitions with such a warning");
        return List.copyOf(lines);
    }
}
