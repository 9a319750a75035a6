package io.tidemark.quorum.core.balance;

import io.tidemark.model.MonoTime;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which replicas and leaders move between brokers, and when deleted topics are purged. It collects the brokers'
 * load reports, and runs passes: rounds of planning that return commands for the controller. {@code BalancerThread}
 * keeps one for each term of the active controller. Not thread-safe.
 */
public final class Balancer {

    static final long PASS_MS = 10_000;
    /** The pause between passes while moves run or after a change; once more for each {@link #LARGE} replicas. */
    private static final long SOON_MS = 1_000;

    private static final int LARGE = 100_000;

    /** A purge before its time. It is worth a warning until the topics would have gone anyway. */
    private record EarlyPurge(String words, long untilMs) {}

    private final Loads loads;
    private final FreshReports fresh = new FreshReports();
    private Timers timers;
    /** The image of the last pass, which ran at {@link #passMs}. */
    private ClusterImage seen = ClusterImage.EMPTY;

    private long passMs;
    /** True if the next pass should follow soon: moves run, topics were purged, or a missing report has come. */
    private boolean busy;
    /** The last early purge; null if there was none. */
    private EarlyPurge early;

    public Balancer(MonoTime now) {
        this.loads = new Loads(now);
        this.timers = new Timers(now.ms());
        this.passMs = now.ms();
    }

    /**
     * Takes one part of a broker's load report. Returns the write rate of the moving partitions that the broker leads
     * or receives.
     */
    public long reported(ClusterImage image, QuorumQuery.Load part, MonoTime now) {
        busy |= loads.of(image.broker(part.brokerId()), now) == null;
        loads.take(image, part, now);
        fresh.received(image, part, now);
        return image.reassigning().stream()
                .map(image::partition)
                .filter(state -> state.pacedMove() != MoveReason.NONE
                        && (state.leader() == part.brokerId() || state.adding().contains(part.brokerId())))
                .mapToLong(state -> loads.of(state.id()).lastWriteRate)
                .sum();
    }

    /** Runs a pass if one is due, and returns its commands. */
    public List<QuorumCommand> due(ClusterImage image, MonoTime now, WallTime wall, TrustedTime time) {
        boolean news = image.retiring() != seen.retiring()
                || image.configs() != seen.configs()
                || image.undo() != seen.undo()
                || image.disks() != seen.disks()
                || image.brokers() != seen.brokers();
        long replicas = image.brokers().keySet().stream()
                .mapToLong(id -> image.partitionsOf(id).size())
                .sum();
        if (fresh.areAwaited(image, now)
                || now.ms() - passMs < (busy || news ? SOON_MS * (1 + replicas / LARGE) : PASS_MS)) {
            return List.of();
        }
        passMs = now.ms();
        seen = image;
        loads.forgetAllBut(image);
        Optional<QuorumCommand.PurgeTopics> purge = Purges.due(image, loads, now, time);
        if (purge.isPresent() && !purge.get().reason().equals(Purges.TIME_IS_OVER)) {
            // The room that it makes may spare the moves.
            early = early(image, purge.get());
            busy = true;
            return List.of(purge.get());
        }
        Planner.Plan plan = Planner.plan(image, loads, timers, now, wall);
        timers = plan.timers();
        busy = plan.busy() || purge.isPresent();
        return Stream.of(purge.stream().toList(), plan.commands())
                .<QuorumCommand>flatMap(List::stream)
                .toList();
    }

    private static EarlyPurge early(ClusterImage image, QuorumCommand.PurgeTopics purge) {
        List<Deletion> purged = purge.deletions().stream()
                .map(ref -> image.undo().deletion(ref.topicId()))
                .toList();
        return new EarlyPurge(
                "the deleted topic " + purged.get(0).name()
                        + (purged.size() == 1 ? " was" : " and " + (purged.size() - 1) + " more were")
                        + " purged early: " + purge.reason(),
                purged.get(0).untilMs());
    }

    /** Plans anew, and changes nothing. */
    public BalanceReport report(ClusterImage image, MonoTime now, WallTime wall) {
        return Planner.plan(image, loads, timers, now, wall).report();
    }

    /** Returns the brokers and directories that new partitions avoid. */
    public FullDisks fullDisks(ClusterImage image, MonoTime now) {
        Set<Integer> crowded = new HashSet<>();
        Set<Integer> refusing = new HashSet<>();
        Set<String> directories = new HashSet<>();
        for (BrokerState broker : image.brokers().values()) {
            Loads.OfBroker report = loads.of(broker, now);
            if (report == null) {
                continue;
            }
            report.disk().directories().stream()
                    .filter(QuorumQuery.DirectoryLoad::lacksReserve)
                    .forEach(one -> directories.add(one.id()));
            if (report.disk().lacksReserve()
                    || image.disks().of(broker).disks().stream()
                            .allMatch(disk -> !disk.takesReplicas() || directories.contains(disk.id()))) {
                refusing.add(broker.id());
            }
            if (refusing.contains(broker.id()) || report.disk().used() > Evacuation.ROOMY) {
                crowded.add(broker.id());
            }
        }
        return new FullDisks(Set.copyOf(crowded), Set.copyOf(refusing), Set.copyOf(directories));
    }

    /** Names the last early purge. */
    public Optional<String> warning(WallTime now) {
        return Optional.ofNullable(early)
                .filter(last -> now.ms() < last.untilMs())
                .map(EarlyPurge::words);
    }
}
