package io.tidemark.broker.sim;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.records.DeleteRecordsHandler;
import io.tidemark.broker.api.records.EpochEndHandler;
import io.tidemark.broker.api.records.FetchHandler;
import io.tidemark.broker.api.records.ListOffsetsHandler;
import io.tidemark.broker.api.records.ProduceHandler;
import io.tidemark.broker.controllers.AlterPartitionSender;
import io.tidemark.broker.controllers.OutOfServiceReports;
import io.tidemark.broker.coordinator.transaction.CoordinatorHost;
import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.disks.DiskKeeper;
import io.tidemark.broker.net.peer.FollowerFetchers;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.PartitionPorts;
import io.tidemark.broker.partition.ProducerRoom;
import io.tidemark.broker.partition.loop.LogReports;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.MetadataPublisher;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import io.tidemark.broker.storage.compaction.Cleaner;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.directory.RecentHighWatermarks;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.broker.storage.scrub.Scrubber;
import io.tidemark.config.CompressionLevels;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.model.metadata.UnsetTimes;
import io.tidemark.node.ClusterClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;

/**
 * Runs one process of a broker: the real parts of {@link io.tidemark.server.Broker}, wired together as there, with
 * loops that run in virtual time.
 */
public final class Process {
    /** The bound of G2.9. It is shorter than a broker's, because the crashes of a trial are only seconds apart. */
    static final int UNSYNCED_MAX_MS = 1_500;

    private static final int STORED_MARKS_MS = 1_500;
    private static final int STORED_POINTS_MS = 9_000;
    private static final int RETENTION_MS = 4_000;
    private static final long SHUTDOWN_BEAT_MICROS = 50_000;
    private static final long HAND_OVER_MICROS = 4_000_000;

    private final Simulation sim;
    private final ClusterClock clock;
    private final Machine machine;
    private final Chance chance;
    private final String incarnation;

    /** The refusal of a registration that has the highest index so far. */
    private QuorumReply.Answer lastRefusal = new QuorumReply.Answer(-1, new QuorumReply.Done());

    private final QuorumClient quorum;
    private final LeaderLease lease = LeaderLease.of(Controllers.SESSION_MS - Controllers.HEARTBEAT_MS);
    private final Map<ApiKeys, ApiHandler> handlers = new EnumMap<>(ApiKeys.class);

    /** Null if the machine has several disks; otherwise {@link #drives} is. */
    private DataDirectory directory;

    private SimDrives drives;
    private final List<SimLoop> loops = new ArrayList<>();
    private Partitions partitions;

    private MetadataPublisher publisher;
    private OutOfServiceReports failures;
    private LogReports logReports;
    /** Null unless the seed has transactions or mirrors. */
    private SimCoordinators coordinators;

    /** Null unless the seed has backups. */
    private SimCuts cuts;
    /** Null unless the seed has mirrors. */
    private SimMirrors mirrors;
    /** Null unless the seed has a cold tier. */
    private SimTier tier;
    /** Null unless the seed has queues. */
    private SimShares shares;

    /** Null if the retention is set. */
    private SimHolds holds;

    private long connections;
    private List<OpenedLog> recovered;
    private long previousEpoch;
    private boolean nothingLost;
    private List<ReplicaReport> reports = List.of();

    private boolean alive = true;
    private final List<Runnable> atExit = new ArrayList<>();
    private boolean listening;
    private long brokerEpoch = -1;
    private ClusterImage image = ClusterImage.EMPTY;
    private int position;
    private int source;
    private long polls;
    private boolean caughtUp;
    private boolean unfenced;
    private boolean stopping;
    private boolean closing;
    private boolean beating;
    private long feedLagMicros;
    /** No metadata arrives before this time, in microseconds. */
    private long feedHeldUntil;

    Process(Simulation sim, Machine machine, int run, Chance chance) {
        this.sim = sim;
        this.machine = machine;
        this.chance = chance;
        this.incarnation = "incarnation-" + machine.id() + "-" + run;
        this.quorum = new QuorumClient(sim, machine.id(), () -> alive);
        for (int i = 0; i < sim.profile().loops(); i++) {
            loops.add(new SimLoop(sim, this, chance.fork()));
        }
        this.source = chance.between(Controllers.FIRST_ID, Controllers.FIRST_ID + Controllers.COUNT - 1);
        this.clock = sim.controllers().clocks.start(id());
        if (sim.controllers().clocks.isWrong(id())) {
            sim.checks().care.seen.add("a broker starts with a wrong clock");
        }
        compareClocks();
    }

    private void compareClocks() {
        sim.controllers().clocks.compare(id(), sim.network());
    }

    /** Returns the time with which this broker dates things. */
    long wallMs() {
        return clock.wallMs();
    }

    /** Returns the time by which this broker deletes. */
    TrustedTime trusted() {
        return sim.controllers().clocks.trusted(id());
    }

    public int id() {
        return machine.id();
    }

    String incarnation() {
        return incarnation;
    }

    public Machine machine() {
        return machine;
    }

    SimDrives drives() {
        return drives;
    }

    SimMirrors mirrors() {
        return mirrors;
    }

    SimCuts cuts() {
        return cuts;
    }

    SimShares shares() {
        return shares;
    }

    SimHolds holds() {
        return holds;
    }

    boolean alive() {
        return alive;
    }

    boolean listening() {
        return listening;
    }

    /**
     * True if requests reach the handlers. Before its first metadata, a broker closes each connection that brings a
     * request, as {@code ApiDispatcher} does. To a simulated client that is the same as a refused connection.
     */
    boolean answers() {
        return listening && !image().isEmpty();
    }

    long brokerEpoch() {
        return brokerEpoch;
    }

    /** True while the process closes its logs. */
    boolean ending() {
        return closing;
    }

    boolean unfenced() {
        return unfenced;
    }

    /** Returns the cluster image that this broker has published. */
    public ClusterImage image() {
        return publisher == null ? ClusterImage.EMPTY : publisher.image();
    }

    /** Returns the partition loops; none before the logs are open. */
    List<PartitionLoop> loops() {
        return partitions == null ? List.of() : partitions.loops();
    }

    public Collection<PartitionHost> hosts() {
        List<PartitionHost> all = new ArrayList<>();
        loops().forEach(loop -> all.addAll(loop.hosts()));
        return all;
    }

    /** Returns the host of a partition; null if this broker has none. */
    PartitionHost host(PartitionId id) {
        return partitions == null ? null : partitions.loopOf(id).host(id);
    }

    /** Runs the task on the loop of a partition, if this broker has that partition. */
    void onLoop(PartitionId id, Consumer<PartitionHost> task) {
        partitions.loopOf(id).post(() -> Optional.ofNullable(host(id)).ifPresent(task));
    }

    /** Returns the transaction coordinators that this broker runs. */
    List<CoordinatorHost> coordinators() {
        return loops().stream().flatMap(loop -> coordinators.on(loop).stream()).toList();
    }

    /** Opens a connection from one of the loops to another broker. */
    SimLink link(PartitionLoop from, Endpoint to) {
        return new SimLink(sim, this, loops.get(from.index()), to.port());
    }

    void feedLag(long micros) {
        feedLagMicros = micros;
    }

    /** Holds back all metadata for that long. Heartbeats go on, so the broker is not fenced. */
    void holdFeed(long micros) {
        feedHeldUntil = sim.queue().now() + micros;
    }

    // ---- time ----

    /**
     * Runs a task of a thread other than the loops. With a single loop, a turn of the loop follows at once, which saves
     * events.
     */
    void later(long micros, Runnable task) {
        sim.queue().after(micros, () -> run(task, loops.size() == 1 ? loops.get(0) : null));
    }

    /**
     * Runs the task unless the process has ended; waits while it is paused. Then {@code turned} runs a turn, if it is
     * not null.
     */
    void run(Runnable task, SimLoop turned) {
        if (!alive) {
            return;
        }
        if (sim.queue().now() < machine.pausedUntil()) {
            sim.queue().at(machine.pausedUntil(), () -> run(task, turned));
            return;
        }
        if (sim.mirrors() != null) {
            sim.mirrors().running = sim;
        }
        ProcessEnd end = null;
        try {
            task.run();
            if (turned != null && alive && !machine.trouble().ended()) {
                turned.turn();
            }
        } catch (ProcessEnd thrown) {
            end = thrown;
        }
        ProcessEnd caught = machine.trouble().takeEnd();
        end = end == null ? caught : end;
        if (end != null) {
            sim.checks().turnInterrupted(this);
            end.finish();
            sim.operator().machineWentDown(machine);
        }
    }

    /**
     * Returns an executor that stands for threads that may block: each task starts after a random delay and then runs
     * at once.
     */
    Executor pool(long longest) {
        return task -> sim.queue().after(machine.diskMicros + chance.delay(50, longest), () -> run(task, null));
    }

    private void every(long millis, Runnable task) {
        later(chance.between(1, (int) millis) * 1000L, () -> again(millis, task));
    }

    private void again(long millis, Runnable task) {
        if (!closing) {
            task.run();
            later(millis * 1000, () -> again(millis, task));
        }
    }

    // ---- start ----

    void start() {
        later(chance.delay(30_000, 400_000), () -> {
            try {
                open();
            } catch (IOException e) {
                cannotStart(e);
                return;
            }
            register();
        });
    }

    private void cannotStart(IOException problem) {
        sim.trace().note("cannot start", id(), String.valueOf(problem.getMessage()));
        die();
        machine.ended(this);
        sim.operator().machineWentDown(machine);
    }

    private void recover() throws IOException {
        directory = DataDirectory.open(
                machine.volumes.get(0).watched(), Machine.ROOT, machine.index(), machine.boot(), incarnation);
        boolean synced = sim.profile().log().disk().synced();
        previousEpoch = directory.cleanBrokerEpoch().orElse(-1);
        directory.startLoading();
        recovered = new ArrayList<>();
        List<DataDirectory.FoundLog> found = directory.logs();
        for (DataDirectory.FoundLog log : found) {
            recovered.add(directory.openLog(log, sim.profile().log()));
            sim.checks().recovered(machine, log, recovered.getLast());
        }
        directory.allLogsOpened(synced);
        machine.journal.recovered(directory, Machine.ROOT, recovered);
        directory.registering(incarnation);
        reports = new ArrayList<>();
        for (int i = 0; i < found.size(); i++) {
            reports.add(recovered.get(i).report(id(), found.get(i).id()));
        }
        nothingLost = directory.nothingLost(synced);
        sim.trace().note("recovered", id(), found.size(), "clean", previousEpoch, "lost", !nothingLost);
    }

    private void open() throws IOException {
        if (sim.hasDisks()) {
            drives = new SimDrives(sim, this);
        } else {
            recover();
        }
        List<DataDirectory.FoundLog> found = drives == null ? directory.logs() : List.of();
        AlterPartitionSender alter = new AlterPartitionSender(
                id(),
                () -> brokerEpoch,
                sim.checks().watched(this, quorum),
                task -> sim.queue().after(chance.delay(20, 500), () -> run(task, null)));
        failures = new OutOfServiceReports(id(), () -> brokerEpoch, quorum, sim.queue()::mono);
        PartitionPorts ports = drives != null
                ? new PartitionPorts(
                        drives.directories, pool(2_000), alter, failures, new ReplicationQuotas(), new ProducerRoom())
                : new PartitionPorts(
                        new SwapChecks(sim, this).after(pool(sim.profile().slowestSyncMicros())),
                        pool(2_000),
                        alter,
                        new LogStore(directory, Machine.ROOT, new DiskRoom(0), (log, problem) -> directoryFailed(log)),
                        failures);
        if (drives == null) {
            SimJournal.start(
                    sim,
                    id(),
                    ports.directories().only().logs(),
                    pool(sim.profile().slowestSyncMicros()));
        }
        // Of the runs without a schedule, only trials from Simulation.LATE_EPOCHS_FROM on have background syncs.
        boolean bounded = sim.trial() != null && sim.plan().postponesEpochs();
        int unsyncedMaxMs = sim.scheduled() ? sim.plan().get(Setting.UNSYNCED_MAX_MS) : bounded ? UNSYNCED_MAX_MS : 0;
        List<PartitionLoop> built = new ArrayList<>();
        for (int i = 0; i < loops.size(); i++) {
            LoopSettings settings = new LoopSettings(
                    unsyncedMaxMs,
                    machine.volumes.size(),
                    sim.plan().get(Setting.RECENT_BYTES),
                    loops.get(i).drawEpochsPerTurn());
            built.add(new PartitionLoop(i, loops.size(), sim.queue()::mono, ports, settings));
        }
        partitions = new Partitions(built);
        TopicSettings topics = new TopicSettings(
                        sim.profile().log(),
                        "producer",
                        CompressionLevels.DEFAULTS,
                        false,
                        Long.MAX_VALUE,
                        3_600_000,
                        Integer.MAX_VALUE - 8,
                        sim.compacts() ? "compact,delete" : "delete")
                .withUnset(sim.unsetTimes() == null ? UnsetTimes.NONE : UnsetTimes.in(Map.of()));
        ReplicaSettings replicas =
                ReplicaSettings.of(id(), sim.profile().lagTimeMaxMs(), sim.slows() ? 30 : 0, 200, lease);
        replicas.distances().set(sim.sites().roundTripsMs(id()));
        for (int i = 0; i < found.size(); i++) {
            PartitionId partition = found.get(i).id();
            partitions.loopOf(partition).recovered(partition, found.get(i).name(), topics, replicas, recovered.get(i));
        }
        publisher = new MetadataPublisher(replicas, topics, partitions);
        logReports = new LogReports(id(), () -> brokerEpoch, partitions, quorum);
        FollowerFetchers.Settings fetch = new FollowerFetchers.Settings(
                id(),
                () -> brokerEpoch,
                SimCall.LISTENER,
                500,
                1,
                sim.plan().get(Setting.REPLICA_FETCH_BYTES),
                128 << 10);
        for (PartitionLoop loop : built) {
            SimLoop driver = loops.get(loop.index());
            loop.wire(
                    partitions,
                    new FollowerFetchers(
                            loop,
                            endpoint -> new SimLink(sim, this, driver, endpoint.port()),
                            publisher::image,
                            fetch));
            driver.drive(loop);
        }
        if (loops.size() > 1 && sim.plan().get(Setting.REGROUP_MS) > 0) {
            loops.get(0).regroupNowAndThen(loops, sim.plan().get(Setting.REGROUP_MS));
        }
        handlers.put(ApiKeys.PRODUCE, new ProduceHandler(publisher::image, partitions, Time.SYSTEM));
        handlers.put(
                ApiKeys.FETCH,
                new FetchHandler(
                        publisher::image,
                        partitions,
                        SimCall.LISTENER,
                        sim.plan().get(Setting.FETCH_SESSIONS),
                        256 << 10,
                        true,
                        () -> (int) chance.bits()));
        handlers.put(ApiKeys.LIST_OFFSETS, new ListOffsetsHandler(publisher::image, partitions));
        handlers.put(ApiKeys.DELETE_RECORDS, new DeleteRecordsHandler(publisher::image, partitions));
        handlers.put(ApiKeys.OFFSET_FOR_LEADER_EPOCH, new EpochEndHandler(publisher::image, partitions));
        if (sim.transactions() != null || sim.mirrors() != null) {
            coordinators = new SimCoordinators(sim, this, partitions, quorum, chance.fork());
            handlers.putAll(coordinators.handlers());
        }
        if (sim.backups() != null) {
            SimCoordinators asked = coordinators != null
                    ? coordinators
                    : new SimCoordinators(sim, this, partitions, quorum, chance.fork());
            cuts = new SimCuts(sim, this, asked.localCuts(), quorum, chance.fork());
        }
        if (sim.mirrors() != null) {
            mirrors = new SimMirrors(sim, this, loops, quorum, chance.fork());
        }
        if (sim.tier() != null) {
            tier = new SimTier(sim, this, partitions, quorum, chance.fork());
        }
        if (sim.queues() != null) {
            shares = new SimShares(sim.queues().states, this, loops, partitions, topics, quorum);
            handlers.putAll(shares.handlers());
        }
        if (sim.unsetTimes() != null) {
            holds = new SimHolds(sim, this, partitions, chance.fork());
        }
        if (drives != null) {
            drives.keep(quorum, lease, partitions, chance);
        }
        listening = true;
    }

    /** A failed rename or journal may fail no partition, so only the end of the process, as in production, gets past it. */
    private void directoryFailed(LogName log) {
        if (sim.renames() || log == null) {
            later(chance.delay(10, 50_000), () -> sim.operator().crash(machine, Machine.Crash.PROCESS));
        }
    }

    private void register() {
        if (stopping) {
            return;
        }
        List<Endpoint> endpoints = List.of(new Endpoint(SimCall.LISTENER, "sim", id()));
        QuorumCommand.RegisterBroker registration = drives != null
                ? QuorumCommand.RegisterBroker.of(
                        sim.clusterId(),
                        id(),
                        incarnation,
                        endpoints,
                        sim.sites().rackOf(id()),
                        drives.found())
                : new QuorumCommand.RegisterBroker(
                        sim.clusterId(),
                        id(),
                        incarnation,
                        List.of(machine.directoryId()),
                        endpoints,
                        sim.sites().rackOf(id()),
                        previousEpoch,
                        directory.evidence(sim.profile().log().disk().synced()),
                        nothingLost,
                        MetadataLevel.OLDEST,
                        MetadataLevel.LATEST,
                        reports,
                        directory.state());
        quorum.submit(registration.with(sim.copies().ofBroker()).after(lastRefusal))
                .whenComplete((answer, failure) -> later(10, () -> registered(answer)));
    }

    private void registered(QuorumReply.Answer answer) {
        if (answer == null || !(answer.reply() instanceof QuorumReply.Registered)) {
            lastRefusal = answer != null && answer.index() > lastRefusal.index() ? answer : lastRefusal;
            later(100_000, this::register);
            return;
        }
        try {
            if (drives == null) {
                directory.judged(
                        answer.brokerEpoch(), sim.profile().log().disk().synced());
            } else {
                drives.write(one -> one.files()
                        .judged(answer.brokerEpoch(), sim.profile().log().disk().synced()));
                every(DiskKeeper.TICK_MS, drives::tick);
            }
        } catch (IOException e) {
            cannotStart(e);
            return;
        }
        brokerEpoch = answer.brokerEpoch();
        sim.trace().note("registered", id(), brokerEpoch);
        poll();
        every(Controllers.HEARTBEAT_MS, this::beat);
        every(STORED_MARKS_MS, drives == null ? this::storeMarks : drives::storeMarks);
        if (sim.restoresSnapshots()) {
            every(RecentHighWatermarks.STORE_EVERY_MS, this::storeRecentMarks);
        }
        every(
                STORED_POINTS_MS,
                drives == null
                        ? this::storePoints
                        : () -> drives.write(one -> one.files().checkpointRecoveryPoints()));
        every(Controllers.HEARTBEAT_MS, this::checkLease);
        every(RETENTION_MS, this::applyRetention);
        if (holds != null) {
            every(SimHolds.SURVEY_MS, holds::begin);
        }
        if (tier != null) {
            every(SimTier.TICK_MS, tier::tick);
        }
        if (sim.compacts() || coordinators != null) {
            Cleaner cleaner = new Cleaner(new SimCleanerHost(sim, this, chance, 20_000), new DiskRoom(0), chance::bits);
            every(
                    chance.between(200, 3_000),
                    () -> loops().forEach(loop -> loop.post(() -> List.copyOf(loop.hosts())
                            .forEach(host -> host.compaction().offerTo(cleaner, trusted())))));
        }
        if (sim.decays()) {
            Decay decay = new Decay(
                    sim, machine(), chance, new Scrubber(new SimCleanerHost(sim, this, chance, 1_000), () -> false));
            every(Decay.STEP_MS, () -> {
                decay.scrubber().plan(Decay.INTERVAL_MS, Decay.STEP_MS);
                loops().forEach(loop ->
                        loop.post(() -> List.copyOf(loop.hosts()).forEach(decay::visit)));
            });
        }
    }

    // ---- metadata ----

    /** Requests metadata; the answer to an earlier request is ignored. */
    private void poll() {
        long mine = ++polls;
        int from = source;
        if (sim.network().fate(id(), from) == Network.Fate.DELIVERED) {
            boolean whole = position == 0 && chance.oneIn(2);
            sim.queue()
                    .after(
                            sim.network().delay(id(), from),
                            () -> sim.controllers().poll(from, position, whole, (count, feed) -> {
                                if (sim.network().reaches(from, id())) {
                                    long delay = sim.network().delay(from, id())
                                            + chance.delay(0, 20_000)
                                            + chance.delay(0, 1 + feedLagMicros);
                                    long held = feedHeldUntil - sim.queue().now();
                                    later(Math.max(delay, held), () -> news(mine, count, feed));
                                }
                            }));
        }
        later(chance.between(1_500_000, 3_000_000), () -> {
            if (polls == mine && !closing) {
                source = Controllers.FIRST_ID + (source - Controllers.FIRST_ID + 1) % Controllers.COUNT;
                poll();
            }
        });
    }

    private void news(long poll, int count, Controllers.Feed feed) {
        if (poll != polls || closing) {
            return;
        }
        position = count;
        image = feed.after(image);
        if (image.index() >= brokerEpoch) {
            sim.trace().note("publish", id(), image.index());
            publisher.publish(image);
            if (drives != null) {
                drives.keeper.onImage(image);
            }
            publishToCoordinators();
            if (shares != null) {
                shares.published(image);
            }
            if (tier != null) {
                tier.published(image);
            }
            if (mirrors != null) {
                mirrors.published(image);
            }
            if (!caughtUp) {
                caughtUp = true;
                publisher.removeStrays(host -> Removal.DELETE);
            }
            BrokerState self = image.broker(id());
            if (self != null && self.epoch() == brokerEpoch && !self.fenced()) {
                unfenced = true;
            }
        }
        poll();
    }

    void publishToCoordinators() {
        if (sim.transactions() != null
                && coordinators != null
                && sim.transactions().coordinatorsRun()) {
            coordinators.published(image());
        }
    }

    private void beat() {
        if (beating || !caughtUp) {
            return;
        }
        beating = true;
        int to = quorum.leader();
        MonoTime sent = sim.queue().mono();
        QuorumQuery.Heartbeat beat =
                new QuorumQuery.Heartbeat(id(), brokerEpoch, publisher.image().index(), false, stopping);
        Network.Fate fate = sim.network().fate(id(), to);
        boolean[] done = new boolean[1];
        if (fate != Network.Fate.LOST) {
            long delay = fate == Network.Fate.LATE
                    ? sim.network().lateness()
                    : sim.network().delay(id(), to);
            sim.queue().after(delay, () -> {
                compareClocks();
                QuorumQuery.HeartbeatAnswer answer = sim.controllers().heartbeat(to, beat);
                if ((fate == Network.Fate.DELIVERED || fate == Network.Fate.TWICE)
                        && sim.network().reaches(to, id())) {
                    later(sim.network().delay(to, id()), () -> {
                        if (!done[0]) {
                            done[0] = true;
                            beating = false;
                            if (answer == null) {
                                quorum.leaderFailed(to);
                            } else {
                                beatAnswered(answer, sent);
                            }
                        }
                    });
                }
            });
        }
        later(Controllers.HEARTBEAT_MS * 1000, () -> {
            if (!done[0]) {
                done[0] = true;
                beating = false;
                quorum.leaderFailed(to);
            }
        });
    }

    private void beatAnswered(QuorumQuery.HeartbeatAnswer answer, MonoTime sent) {
        failures.controllerAnswered(answer.term());
        logReports.send(image());
        if (answer.error() == ErrorCode.NONE && (!answer.fenced() || !unfenced)) {
            lease.answered(sent);
        }
        if (answer.error() == ErrorCode.STALE_BROKER_EPOCH || answer.error() == ErrorCode.BROKER_ID_NOT_REGISTERED) {
            sim.trace().note("no longer registered", id(), brokerEpoch);
            if (!stopping) {
                die();
                machine.ended(this);
                sim.operator().machineWentDown(machine);
            }
        } else if (answer.shouldShutDown() && stopping) {
            close();
        }
    }

    // ---- upkeep ----

    private void storeMarks() {
        Map<PartitionId, Long> marks = new HashMap<>();
        hosts().forEach(host -> marks.put(host.id(), host.highWatermark()));
        pool(3_000).execute(() -> store(() -> directory.checkpointHighWatermarks(marks)));
    }

    private void storeRecentMarks() {
        try {
            directory.recentHighWatermarks().store();
        } catch (IOException e) {
            // As in production, the broker keeps running.
            sim.trace().note("recent high watermarks not stored", machine.id());
        }
    }

    private void storePoints() {
        pool(3_000).execute(() -> store(directory::checkpointRecoveryPoints));
    }

    /** Writes a checkpoint. */
    private interface Storing {
        void run() throws IOException;
    }

    private void store(Storing storing) {
        try {
            storing.run();
        } catch (IOException e) {
            // As in production, a checkpoint that cannot be written ends the process.
            throw new ProcessEnd(() -> machine.crash(Machine.Crash.PROCESS));
        }
    }

    private void applyRetention() {
        for (PartitionLoop loop : loops()) {
            loop.post(() -> List.copyOf(loop.hosts()).forEach(host -> {
                // Only a cold tier or an unset retention gives the topics a retention by time.
                boolean byTime = (tier != null || holds != null)
                        && !Topic.isInternal(host.name().topic());
                host.upkeep().applyRetention(byTime ? trusted() : TrustedTime.NONE);
            }));
        }
    }

    private void checkLease() {
        if (!lease.runs(sim.queue().mono())) {
            for (PartitionLoop loop : loops()) {
                loop.post(
                        () -> List.copyOf(loop.hosts()).forEach(host -> host.receive(new ReplicaEvent.LeaseRanOut())));
            }
        }
    }

    // ---- requests ----

    /** Returns the number of a new connection of a transactional producer (T0.10). */
    long accept() {
        return ++connections;
    }

    long newestConnection() {
        return connections;
    }

    /** Returns the loop of a new connection. */
    int anyLoop() {
        return loops.size() == 1 ? 0 : chance.between(0, loops.size() - 1);
    }

    /**
     * Handles a request on a connection of that loop; {@code answer} receives the response, or null if there is none.
     */
    void serve(int loop, AbstractRequest request, Consumer<AbstractResponse> answer) {
        serve(loop, 0, request, answer);
    }

    /** The same for a connection whose number matters. */
    void serve(int loop, long connection, AbstractRequest request, Consumer<AbstractResponse> answer) {
        SimLoop home = loops.get(loop);
        home.now(() -> {
            if (answers()) {
                home.loop().refreshTime();
                handlers.get(request.apiKey())
                        .handle(new SimCall(
                                request, loop, connection, response -> home.answer(() -> answer.accept(response))));
            }
        });
    }

    // ---- end ----

    /** Ends the process at once: none of its tasks runs any more. */
    void die() {
        alive = false;
        listening = false;
    }

    /** Runs the task when a shutdown is over. A crash may take the machine along, so it tells nobody. */
    void atExit(Runnable task) {
        atExit.add(task);
    }

    /** Starts a clean shutdown. */
    void stop() {
        if (stopping) {
            return;
        }
        stopping = true;
        sim.trace().note("stop", id());
        if (brokerEpoch < 0 || !caughtUp) {
            later(10, this::close);
            return;
        }
        later(10, this::beatToStop);
        later(HAND_OVER_MICROS, this::close);
    }

    private void beatToStop() {
        if (!closing) {
            beat();
            later(SHUTDOWN_BEAT_MICROS, this::beatToStop);
        }
    }

    private void close() {
        if (closing) {
            return;
        }
        closing = true;
        if (partitions == null) {
            gone(false);
            return;
        }
        Map<PartitionId, Long> marks = new HashMap<>();
        hosts().forEach(host -> marks.put(host.id(), host.highWatermark()));
        if (drives == null) {
            store(() -> directory.checkpointHighWatermarks(marks));
        } else {
            drives.keeper.stop();
            drives.storeMarks();
        }
        List<CompletableFuture<Boolean>> closed = new ArrayList<>();
        loops().forEach(loop -> loop.leaving().forEach(host -> closed.add(host.whenGone())));
        for (PartitionHost host : List.copyOf(hosts())) {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            closed.add(done);
            partitions.loopOf(host.id()).post(() -> host.close(done));
        }
        if (drives != null) {
            later(HAND_OVER_MICROS, () -> gone(false));
        }
        CompletableFuture.allOf(closed.toArray(CompletableFuture[]::new))
                .thenRun(() -> later(10, () -> {
                    boolean all = closed.stream().allMatch(CompletableFuture::join);
                    listening = false;
                    if (all && brokerEpoch >= 0 && drives != null) {
                        drives.write(one -> {
                            if (one.waiting().isEmpty()) {
                                one.files().closeCleanly(brokerEpoch);
                            }
                        });
                    } else if (all && brokerEpoch >= 0) {
                        store(() -> directory.closeCleanly(brokerEpoch));
                    }
                    gone(all);
                }));
    }

    private void gone(boolean orderly) {
        sim.trace().note("stopped", id(), orderly);
        die();
        atExit.forEach(Runnable::run);
        machine.ended(this);
        sim.operator().machineWentDown(machine);
    }
}
