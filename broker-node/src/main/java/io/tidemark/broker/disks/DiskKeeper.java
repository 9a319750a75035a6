package io.tidemark.broker.disks;

import com.google.common.collect.Maps;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.config.DiskConfig;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskFill;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.Site;
import io.tidemark.node.MonoClock;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a broker's data directories and the metadata about them in step. It reports failures, returns and moves to the
 * controllers, and acts on the metadata only once nothing differs. An order is a request of an operator or of this
 * class, as for a move; a move is noted once the metadata has its target. The keeper works in rounds, one at a time:
 *
 * <pre>
 *   1. looks at the drives, and at the replicas on their loops; those of a failed directory have ended by then
 *   2. if anything differs: reports it, and waits for the metadata that has the report
 *   3. otherwise: removes spare logs, answers orders, and begins the next move
 * </pre>
 *
 * A round looks at every move that is noted. So further moves follow each other without one, until the next round
 * begins: a round after each move would make the drain of a disk quadratic in its logs.
 *
 * <p>The public methods may be called on any thread.
 */
public final class DiskKeeper {
    /** Time between two calls of {@link #tick}. */
    public static final long TICK_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(DiskKeeper.class);
    /** After a move, the free bytes are measured anew before they cause another. */
    private static final long EVEN_AFTER_MS = 3_000;

    /**
     * The keeper's access to the rest of the broker, or to the simulation.
     *
     * @param newest returns an image that no loop is ahead of
     * @param lease runs while the controllers count this broker as being in service
     * @param thread runs one task at a time, and never waits for a disk
     * @param unassigned returns how to remove a log that the metadata does not assign to this broker
     * @param fatal receives the reason when the broker cannot continue
     */
    public record Ports(
            int brokerId,
            LongSupplier epoch,
            Supplier<ClusterImage> newest,
            QuorumPort quorum,
            LeaderLease lease,
            Partitions partitions,
            Executor thread,
            MonoClock clock,
            Supplier<Removal> unassigned,
            Consumer<String> fatal) {}

    /**
     * The inputs of one round.
     *
     * @param wanted the id of the directory that each moving replica should end in
     * @param stuckLogs true if the round must search for {@link StuckLogs}
     */
    private record Round(
            ClusterImage image,
            BrokerDisks disks,
            DriveStates.Look look,
            Map<PartitionId, String> wanted,
            List<DiskEqualizer.Pair> uneven,
            boolean stuckLogs) {}

    final Ports ports;
    final List<? extends Drive> drives;
    final DriveStates states;
    final MoveQueue moves = new MoveQueue();
    private final DiskConfig config;
    private final SpareLogs spare;
    /** The disk commands that wait for a round with nothing to report. */
    private final List<CompletableFuture<Void>> awaiting = new ArrayList<>();

    /** The latest image that was published to the partition loops. */
    private volatile ClusterImage image = ClusterImage.EMPTY;

    /** The index of the last accepted report in the metadata log. No round begins on an older image. */
    private volatile long awaitedIndex;

    private volatile boolean stopped;
    /** True while a round runs. */
    private boolean busy;
    /** True if another round must follow the running one at once. */
    private boolean again;
    /** True while the last report has no answer, so that it may still take effect. */
    private boolean unsure;

    /** Numbers the reports of this broker process. */
    private long revision;
    /** Counts the moves that were begun, to give each attempt its own folder names. */
    private long attempts;
    /**
     * The time for which the metadata has lacked the failure of a directory, counted in ticks. It rests while the lease does not
     * run. The broker is then fenced already, or no controller could elect other leaders, so its end would only take the sound
     * disks out of service too.
     */
    private long unreportedMs;
    /** Before this time of the monotonic clock, the keeper orders no move of its own. */
    private long evenFromMs = Long.MIN_VALUE;
    /** True while {@link DiskEqualizer} is in the middle of closing a gap between two disks. */
    private boolean equalizing;
    /** The moves that may follow the running one. */
    private Deque<PartitionId> due = new ArrayDeque<>();

    public DiskKeeper(Ports ports, DiskConfig config, List<? extends Drive> drives) {
        this.ports = ports;
        this.config = config;
        this.drives = drives;
        this.states = new DriveStates(drives, config.rebuildDelayMs());
        this.spare = new SpareLogs(ports.brokerId, ports.partitions);
    }

    /** Call this after the image was published to the loops. */
    public void onImage(ClusterImage newer) {
        ClusterImage older = image;
        image = newer;
        ports.partitions
                .loop(0)
                .ports()
                .quotas()
                .disks()
                .rate(Long.parseLong(setting(DiskConfig.MOVE_RATE, config.moveRate())));
        if (older.index() < awaitedIndex || older.configs() != newer.configs() || older.disks() != newer.disks()) {
            wake();
        }
    }

    /** Call this when a directory has failed. */
    public void failed() {
        ports.partitions.loops().forEach(loop -> loop.post(loop::dropOffline));
        wake();
    }

    public void tick() {
        ports.thread.execute(() -> {
            List<LogDirectory> unreported = states.unreported(states.look());
            if (unreported.isEmpty()) {
                unreportedMs = 0;
            } else if (ports.lease.runs(ports.clock.now())) {
                unreportedMs += TICK_MS;
            }
            if (unreportedMs > config.failureTimeoutMs() + TICK_MS) {
                end(unreported.get(0), "the controllers could not be told within " + DiskConfig.FAILURE_TIMEOUT);
            }
            round();
        });
    }

    public void stop() {
        stopped = true;
    }

    public boolean isCordoned(Path directory) {
        return DiskConfig.cordons(setting(DiskConfig.CORDONED, config.cordoned()), directory);
    }

    private String setting(String key, Object ofFile) {
        return BrokerKeys.legalValue(ports.newest.get(), ports.brokerId, key).orElseGet(ofFile::toString);
    }

    ClusterImage image() {
        return image;
    }

    /** Returns this broker's disks in the image; null unless the image has its current broker epoch. */
    BrokerDisks disks(ClusterImage of) {
        BrokerState self = of.broker(ports.brokerId);
        return self == null || self.epoch() != ports.epoch.getAsLong()
                ? null
                : of.disks().of(self);
    }

    /** Completes on the keeper's thread when the metadata has the drives as they are. */
    CompletableFuture<Void> whenSettled() {
        wake();
        return whenSettledLater();
    }

    /** Like {@link #whenSettled}, but begins no round. */
    CompletableFuture<Void> whenSettledLater() {
        CompletableFuture<Void> settled = new CompletableFuture<>();
        awaiting.add(settled);
        return settled;
    }

    void wake() {
        ports.thread.execute(this::round);
    }

    private void end(LogDirectory failed, String why) {
        if (!stopped) {
            stopped = true;
            ports.fatal.accept("the data directory " + failed.path() + " failed, and " + why + ": " + failed.failure());
        }
    }

    private void round() {
        due.clear();
        ClusterImage now = image;
        BrokerDisks disks = disks(now);
        DriveStates.Look look = states.look();
        RoundStart start = new RoundStart(
                drives.size(),
                look.serving().size(),
                stopped,
                busy,
                unsure,
                disks == null ? RoundStart.Metadata.UNREGISTERED : factsOf(now));
        switch (start.decide()) {
            case BEGIN -> beginRound(now, disks, look);
            case REPEAT -> again = true;
            case SKIP -> {}
            case END_BROKER -> end(look.failed().get(0), "no other is left");
        }
    }

    private RoundStart.Metadata factsOf(ClusterImage now) {
        return new RoundStart.Metadata(
                now.index() >= awaitedIndex,
                now.disks().of(ports.brokerId) != null,
                isCordoned(drives.get(0).path()));
    }

    private void beginRound(ClusterImage now, BrokerDisks disks, DriveStates.Look look) {
        again = false;
        busy = true;
        Map<PartitionId, String> wanted = moves.wanted(disks);
        boolean resting = isResting(look, wanted);
        Round round = new Round(
                now,
                disks,
                look,
                wanted,
                resting && balances() ? uneven(look) : List.of(),
                resting && StuckLogs.mayExist(look.serving().values(), balances()));
        Set<PartitionId> others = round.uneven.isEmpty() && !round.stuckLogs
                ? look.serving().values().stream()
                        .flatMap(one -> one.spare().stream())
                        .map(SpareFolder::id)
                        .collect(Collectors.toSet())
                : now.partitionsOf(ports.brokerId);
        ReplicaOnDisk.survey(
                        ports.brokerId,
                        ports.partitions,
                        !states.unreported(look).isEmpty(),
                        wanted,
                        others)
                .thenComposeAsync(seen -> surveyed(round, seen), ports.thread)
                .whenCompleteAsync(
                        (nothing, problem) -> {
                            busy = false;
                            if (problem != null) {
                                LOG.error("cannot look after the data directories; the broker retries", problem);
                            } else if (again) {
                                round();
                            }
                        },
                        ports.thread);
    }

    /** True if no log has moved for so long that the free bytes may cause the next move. */
    private boolean isResting(DriveStates.Look look, Map<PartitionId, String> wanted) {
        long nowMs = ports.clock.now().ms();
        if (!wanted.isEmpty() || look.serving().values().stream().anyMatch(LogDirectory::switching)) {
            evenFromMs = nowMs + EVEN_AFTER_MS;
        }
        return nowMs >= evenFromMs;
    }

    private boolean balances() {
        return Boolean.parseBoolean(setting(DiskConfig.BALANCE, config.balances()));
    }

    private List<DiskEqualizer.Pair> uneven(DriveStates.Look look) {
        List<DiskEqualizer.Pair> uneven = DiskEqualizer.uneven(
                look.serving().values().stream()
                        .map(one -> DriveStates.state(one, this::isCordoned))
                        .toList(),
                equalizing);
        equalizing &= !uneven.isEmpty();
        return uneven;
    }

    private CompletionStage<Void> surveyed(Round round, Map<PartitionId, ReplicaOnDisk> seen) {
        List<DiskReport> reports = states.reports(
                round.look, round.disks, this::isCordoned, ports.clock.now().ms());
        BrokerDisks after =
                round.disks.with(0, reports.stream().map(DiskReport::disk).toList());
        moves.refuseUnfit(round.disks, round.wanted, seen, round.look.serving());
        Map<PartitionId, Site> sites = MoveQueue.sites(round.disks, round.wanted, seen, round.look.serving(), unsure);
        boolean nothingToReport = !unsure && sites.isEmpty() && after.disks().equals(round.disks.disks());
        if (stopped) {
            return CompletableFuture.completedFuture(null);
        } else if (nothingToReport) {
            settle(round, seen);
            return CompletableFuture.completedFuture(null);
        }
        round.look.serving().values().forEach(ports.partitions.directories()::add);
        List<String> news = DriveStates.news(round.look, round.disks, after);
        String reason = news.isEmpty()
                ? sites.isEmpty() ? "the free space of its disks" : "replicas move between its disks"
                : String.join("; ", news);
        unsure = true;
        return ports.quorum
                .submit(new QuorumCommand.ReportDisks(
                        ports.brokerId, ports.epoch.getAsLong(), ++revision, reports, sites, reason))
                .handleAsync(
                        (answer, failure) -> {
                            if (answer != null && answer.reply() instanceof QuorumReply.Done) {
                                news.forEach(LOG::info);
                                unsure = false;
                                awaitedIndex = answer.index();
                            } else {
                                LOG.warn(
                                        "cannot tell the controllers of the data directories, retrying: {}",
                                        answer == null ? failure.toString() : answer.reply());
                            }
                            again = !unsure;
                            return null;
                        },
                        ports.thread);
    }

    private void settle(Round round, Map<PartitionId, ReplicaOnDisk> seen) {
        states.confirm(round.look, round.disks);
        round.look
                .serving()
                .values()
                .forEach(one -> spare.sweep(one, round.image, round.disks, seen, ports.unassigned.get()));
        moves.settle(round.disks, round.wanted, seen);
        if (round.look.equals(states.look())) {
            List<CompletableFuture<Void>> settled = List.copyOf(awaiting);
            awaiting.clear();
            settled.forEach(one -> one.complete(null));
        }
        if (!round.stuckLogs || !free(round, seen)) {
            even(round, seen);
        }
        due = moves.due(seen, ports.clock.now().ms());
        beginNext(due, round, seen);
    }

    /** Orders the moves of {@link StuckLogs}. Returns true if there are any. */
    private boolean free(Round round, Map<PartitionId, ReplicaOnDisk> seen) {
        evenFromMs = ports.clock.now().ms() + EVEN_AFTER_MS;
        Map<String, LogDirectory> serving = round.look.serving();
        Map<PartitionId, String> stuck = StuckLogs.moves(
                seen, serving, new Targets(round.disks, serving, seen, round.image.timestampMs()), balances());
        stuck.keySet().removeIf(moves::isOrdered);
        if (!stuck.isEmpty()) {
            LOG.info("moving {} replicas that cannot grow on their disks to disks with room", stuck.size());
            stuck.forEach(moves::order);
            again = true;
        }
        return !stuck.isEmpty();
    }

    private void even(Round round, Map<PartitionId, ReplicaOnDisk> seen) {
        for (DiskEqualizer.Pair pair : round.uneven) {
            evenFromMs = ports.clock.now().ms() + EVEN_AFTER_MS;
            Optional<PartitionId> best = DiskEqualizer.best(
                    pair,
                    Maps.transformValues(
                            Maps.filterValues(
                                    seen,
                                    replica -> replica.movable()
                                            && replica.directory()
                                                    .equals(pair.from().id())
                                            && Targets.fits(
                                                    round.look
                                                            .serving()
                                                            .get(pair.to().id())
                                                            .room(),
                                                    replica.bytes())),
                            ReplicaOnDisk::bytes));
            equalizing = best.isPresent();
            if (equalizing) {
                LOG.info(
                        "{} is {} % full and {} only {} %: moving a replica",
                        pair.from().name(),
                        DiskFill.percent(pair.from().capacity(), pair.from().free()),
                        pair.to().name(),
                        DiskFill.percent(pair.to().capacity(), pair.to().free()));
                moves.order(best.get(), pair.to().id());
                again = true;
                return;
            }
        }
    }

    /** Begins the next move, and returns false if none can begin. Starts no move while a disk command is waiting. */
    private boolean beginNext(Deque<PartitionId> queue, Round round, Map<PartitionId, ReplicaOnDisk> seen) {
        Optional<PartitionId> next = stopped || !awaiting.isEmpty()
                ? Optional.empty()
                : moves.next(
                        queue, seen, round.look.serving(), ports.clock.now().ms());
        next.ifPresent(id -> begin(
                id,
                round.disks.site(id),
                round.look,
                () -> ports.thread.execute(() -> {
                    if (!beginNext(queue, round, seen)) {
                        round();
                    }
                })));
        return next.isPresent();
    }

    private void begin(PartitionId id, Site site, DriveStates.Look look, Runnable ended) {
        String name = ports.epoch.getAsLong() + "x" + ++attempts;
        PartitionLoop loop = ports.partitions.loopOf(id);
        loop.post(() -> {
            PartitionHost host = loop.host(id);
            BrokerDisks newest = disks(ports.newest.get());
            // The replica may have left the broker and come back meanwhile, without a target.
            if (host != null && newest != null && newest.site(id).equals(site)) {
                host.moveTo(look.serving().get(site.target()), name, ended);
            }
        });
    }
}
