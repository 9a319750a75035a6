package io.tidemark.broker.sim;

import com.google.common.collect.Lists;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.LeaderHistory;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;

/**
 * Simulates one cluster from one seed. Clients write and read while faults happen for a minute. Then all faults end,
 * the cluster must come to rest, and its data is checked as a whole. A seed with twins has a second
 * instance, which shares the time of the first and is run by it.
 */
final class Simulation {
    static final long WALL_START_MS = 1_600_000_000_000L;
    private static final long SECOND = 1_000_000;
    private static final long FAULTS_FROM = 3 * SECOND;
    /** Longer than a message can be late. */
    private static final long WRITE_AFTER_HEAL = 4 * SECOND;

    static final long LOOK_EVERY = SECOND / 5;

    /** The others must notice that a broker is gone, shrink the ISR, and abort the transactions that were open. */
    private static final long PROGRESS_WITHIN = 30 * SECOND;

    private static final int FIRST_CLIENT = 201;
    /** Ids of the clients of topics that are created later; the operator uses the numbers between. */
    private static final int FIRST_LATER_CLIENT = 301;

    /**
     * The outcome of a seed.
     *
     * @param breach the first violation; null if there was none
     * @param acknowledgedByAll batches acknowledged with acks=all
     * @param lostBatches those of them that are missing in the end
     * @param deletedPartitions partitions deleted with their topic
     * @param restMicros virtual time from the end of the faults until the cluster was at rest
     */
    record Outcome(
            long seed,
            RuntimeException breach,
            long events,
            long restMicros,
            int faults,
            long acknowledged,
            int uncleanElections,
            int losses,
            long acknowledgedByAll,
            long lostBatches,
            long deletedPartitions,
            long digest,
            List<String> last) {}

    /** From this seed until {@link #LATE_EPOCHS_FROM}, the only fault is that of {@link Plan#losesWholeIsr}. */
    static final long LOST_ISR_FROM = 800_000_000;

    /** From this seed on, all topics are compacted; from {@link #DECAY_FROM} on, those of odd seeds. */
    static final long COMPACTED_FROM = 1_000_000_000;

    /** From this seed on, bits flip in cold segments. */
    static final long DECAY_FROM = 2_000_000_000;

    /** From this seed on, machines become slow instead, and leaders look for them; odd seeds acknowledge only synced records. */
    static final long SLOW_FROM = 3_000_000_000L;

    /** From this seed on, clients use transactions, and runs are short. */
    static final long TRANSACTIONS_FROM = 4_000_000_000L;

    /** From this seed on, runs with transactions have the usual length and all the usual clients, too. */
    static final long MIXED_FROM = 5_000_000_000L;

    /** From this seed on within each billion, brokers store new leader epochs late, as in a large failover (R2.41). */
    static final long LATE_EPOCHS_FROM = 900_000_000;

    /** How often a slow follower has left an ISR, and how often a slow leader has. */
    int slowFollowers;

    int slowLeaders;
    int flips;
    /** The number of flips that no other replica could repair. */
    int flippedBack;

    /** The number of records that compaction has removed from the logs at the end of the run. */
    long compactedAway;

    /** The number of tombstones and markers among them. */
    long purged;

    private final Plan plan;
    private final boolean isTwin;
    private final boolean brief;

    /** The time from which the brokers settle their logs, as after the metadata level was raised. */
    private final EventQueue queue;

    private final Trace trace;
    private final Chance chance;
    private final Profile profile;
    /** The only kind of crash to try; null for all kinds of faults. */
    private final Trial trial;

    private final Sites sites = new Sites(this);
    private final UnsetCopies copies = new UnsetCopies(this);
    private final Network network;
    private final Checks checks;
    private final Witness witness;
    private final Controllers controllers;
    private final List<Machine> machines = new ArrayList<>();
    private final Operator operator;
    /** Null unless the seed has transactions. */
    private final TransactionalWork transactions;

    /** Null unless the seed has backups. */
    private final BackupWork backups;
    /** Null unless the seed has mirrors. Twins share it. */
    private final MirrorWork mirrors;
    /** Null unless the seed has a cold tier. */
    private final TierWork tier;
    /** Null unless the seed has queues. */
    private final QueueWork queues;
    /** Null if the retention is set. */
    private final UnsetTimesWork unsetTimes;
    /** This cluster, and the twin that it runs. */
    private final List<Simulation> clusters = new ArrayList<>(List.of(this));

    private final String clusterId;

    private final long healAt;
    /** When the last fault ends. That is later than {@link #healAt} if one stays for good. */
    private long repairedAt;

    private final List<Producer> producers = new ArrayList<>();
    private final List<Consumer> consumers = new ArrayList<>();
    private final Ledger ledger = new Ledger();
    private final LossPlots lossPlots = new LossPlots(this);
    private long restMicros = -1;
    private int nextClient = FIRST_CLIENT;
    private boolean writing = true;

    Simulation(long seed) {
        this(seed, true);
    }

    Simulation(Schedule schedule) {
        this(Plan.of(schedule), null, UnaryOperator.identity(), null);
    }

    /** @param faulty false for a cluster without faults */
    Simulation(long seed, boolean faulty) {
        this(Plan.of(seed), null, faulty ? UnaryOperator.identity() : Profile::quiet, null);
    }

    /** Creates the cluster of that seed, with one kind of crash as the only fault. */
    Simulation(long seed, Trial trial) {
        this(Plan.of(seed), trial, drawn -> drawn.of(trial), null);
    }

    /** @param first the cluster whose twin this one is, or null */
    private Simulation(Plan plan, Trial trial, UnaryOperator<Profile> change, Simulation first) {
        this.plan = plan;
        this.isTwin = first != null;
        this.brief = plan.brief();
        this.queue = first == null ? new EventQueue() : first.queue;
        this.trace = first == null ? new Trace(queue) : first.trace.of("twin: ");
        this.clusterId = first == null ? "sim" : "twin";
        this.trial = trial;
        this.chance = new Chance(plan.seed() * 0x9E3779B97F4A7C15L + 1);
        this.healAt = plan.healAt();
        this.repairedAt = healAt + (lastingFault().isPresent() ? PROGRESS_WITHIN : 0);
        this.transactions = plan.has(Feature.TRANSACTIONS)
                ? new TransactionalWork(this, plan.transactions(chance), chance.fork())
                : null;
        this.profile = change.apply(plan.profile(chance, compacts()));
        this.network = new Network(chance.fork(), sites::distanceMicros);
        this.checks = new Checks(this);
        this.witness = new Witness(this, first == null ? null : first.witness);
        Map<String, String> defaults = new HashMap<>(sites.defaults());
        if (plan.get(Setting.SHORT_HISTORY) == 1) {
            defaults.put(LeaderHistory.SHORT_KEY, "true");
        }
        if (first != null || plan.has(Feature.TWIN)) {
            // After a rejoin, the copy of a new topic has no min ISR of its own.
            defaults.putAll(copies.minIsr());
        }
        this.controllers = new Controllers(
                queue,
                trace,
                chance.fork(),
                checks,
                copies::ofController,
                new QuorumCommand.Bootstrap(plan.metadataLevel(), defaults),
                sites::allowed);
        this.unsetTimes = plan.get(Setting.UNSET_RETENTION_MS) < 0 ? null : new UnsetTimesWork(this, chance.fork());
        for (int id = 1; id <= profile.brokers(); id++) {
            machines.add(new Machine(this, id, chance.fork()));
        }
        this.operator = new Operator(this, chance.fork());
        this.backups = plan.has(Feature.BACKUPS) ? new BackupWork(this, chance.fork()) : null;
        this.mirrors =
                first != null ? first.mirrors : plan.has(Feature.MIRROR) ? new MirrorWork(this, chance.fork()) : null;
        this.tier = plan.has(Feature.TIER) ? new TierWork(this, chance.fork()) : null;
        this.queues = plan.has(Feature.QUEUES) ? new QueueWork(this, chance.fork()) : null;
        if (plan.has(Feature.TWIN) && first == null) {
            clusters.add(new Simulation(plan.twin(chance), null, change, this));
        }
    }

    Plan plan() {
        return plan;
    }

    /** True if the faults are the steps of a {@link Schedule}. */
    boolean scheduled() {
        return plan.schedule() != null;
    }

    /** True if only one machine or one site may lose data, and the judge accepts no loss. */
    boolean strict() {
        return scheduled() && plan.schedule().mode() != Schedule.Mode.LOSS;
    }

    /** Returns the steps of the schedule that hit this cluster. */
    List<Step> steps() {
        return plan.schedule().steps().stream()
                .filter(step -> step.inTwin() == isTwin)
                .toList();
    }

    private Optional<Fault> lastingFault() {
        return Stream.ofNullable(plan.schedule())
                .flatMap(schedule -> schedule.steps().stream())
                .map(Step::fault)
                .filter(Fault::staysForGood)
                .findFirst();
    }

    Witness witness() {
        return witness;
    }

    List<Producer> producers() {
        return producers;
    }

    List<Consumer> consumers() {
        return consumers;
    }

    Sites sites() {
        return sites;
    }

    UnsetCopies copies() {
        return copies;
    }

    /** The replication factor of all topics. */
    int replicas() {
        return plan.get(Setting.REPLICAS);
    }

    /** Returns the names of the situations that this run has reached so far, in any of its clusters. */
    Set<String> situations() {
        Set<String> reached = new TreeSet<>(mirrors == null ? Set.of() : mirrors.seen);
        for (Simulation one : clusters) {
            reached.addAll(one.checks.care.seen);
            reached.addAll(one.tier == null ? Set.of() : one.tier.seen);
            reached.addAll(one.backups == null ? Set.of() : one.backups.seen);
            if (one.transactions != null) {
                one.transactions.situations().reached().forEach(situation -> reached.add(situation.name()));
            }
        }
        return reached;
    }

    String clusterId() {
        return clusterId;
    }

    List<Simulation> clusters() {
        return clusters;
    }

    /** Returns null unless the seed has mirrors. */
    MirrorWork mirrors() {
        return mirrors;
    }

    /** Returns null unless the seed has a cold tier. */
    TierWork tier() {
        return tier;
    }

    /** Returns null unless the seed has queues. */
    QueueWork queues() {
        return queues;
    }

    /** Returns null if the retention is set. */
    UnsetTimesWork unsetTimes() {
        return unsetTimes;
    }

    /** True if topics may change their names. */
    boolean renames() {
        return tended() || mirrors != null;
    }

    EventQueue queue() {
        return queue;
    }

    Trace trace() {
        return trace;
    }

    Chance chance() {
        return chance;
    }

    Trial trial() {
        return trial;
    }

    /** Returns null unless the seed has transactions. */
    TransactionalWork transactions() {
        return transactions;
    }

    /** Returns null unless the seed has backups. */
    BackupWork backups() {
        return backups;
    }

    /** Returns the time from which no late message of a fault can arrive any more. */
    long calmFrom() {
        return repairedAt + WRITE_AFTER_HEAL;
    }

    long repairedAt() {
        return repairedAt;
    }

    long wallMs() {
        return WALL_START_MS + queue.now() / 1000;
    }

    /** Returns the timestamp that a client gives a record now. */
    long timestampMs() {
        return wallMs() - (unsetTimes == null ? 0 : UnsetTimesWork.BACKDATED_MS);
    }

    boolean brief() {
        return brief;
    }

    boolean compacts(String topic) {
        return compacts() || Topic.isInternal(topic);
    }

    /** True if the topics of the clients are compacted. */
    boolean compacts() {
        return plan.compactsAsTransactionsSay() ? transactions.profile().compacted() : plan.has(Feature.COMPACTION);
    }

    boolean decays() {
        return plan.has(Feature.FLIPPED_BITS);
    }

    boolean slows() {
        return plan.has(Feature.SLOW_MACHINES);
    }

    boolean restoresSnapshots() {
        return plan.has(Feature.SNAPSHOTS);
    }

    boolean fillsDisks() {
        return plan.has(Feature.FULL_DISKS);
    }

    boolean hasDisks() {
        return plan.has(Feature.DISKS);
    }

    boolean tended() {
        return plan.has(Feature.BALANCER);
    }

    boolean faultsGoOn() {
        return queue.now() < healAt;
    }

    /** Takes a step of a fault after that time, unless the final repair has come first. */
    void faultAfter(long micros, Runnable step) {
        queue.after(micros, () -> {
            if (faultsGoOn()) {
                step.run();
            }
        });
    }

    Profile profile() {
        return profile;
    }

    /** True if all records that were acknowledged are synced (B16). */
    boolean onlySyncedCounts() {
        return profile.log().disk().synced() || operator.topicSynced();
    }

    Network network() {
        return network;
    }

    Checks checks() {
        return checks;
    }

    Controllers controllers() {
        return controllers;
    }

    Operator operator() {
        return operator;
    }

    Machine machine(int id) {
        return machines.get(id - 1);
    }

    /** Returns the permanent topic as the controllers know it; null before its creation. */
    TopicState topic() {
        return controllers.newest().topic(Operator.TOPIC);
    }

    /** Returns all topics as the controllers know them. */
    Collection<TopicState> topics() {
        return renames()
                ? Lists.newArrayList(controllers.newest().allTopics())
                : controllers.newest().topics().values();
    }

    /** Starts clients for a topic that was just created, unless it is the permanent one. */
    void topicCreated(TopicState created) {
        if (!created.name().equals(Operator.TOPIC)
                && !Topic.isInternal(created.name())
                && !MirrorWork.covers(created.name())) {
            queue.after(0, () -> {
                if (writing) {
                    nextClient = Math.max(nextClient, FIRST_LATER_CLIENT);
                    startClients(created, Math.min(2, profile.producers()));
                }
            });
        }
    }

    Ledger ledger() {
        return ledger;
    }

    LossPlots lossPlots() {
        return lossPlots;
    }

    /** Records a batch that was acknowledged with acks=all, as {@link Ledger#add} does. */
    void acknowledged(PartitionHistory history, PartitionHistory.Batch batch, BooleanSupplier outcomeExcused) {
        ledger.add(history, batch, outcomeExcused);
        lossPlots.passes(TellingMoment.ACKNOWLEDGEMENT, history.id(), batch.base());
    }

    /** True if a partition of any cluster has lost an exposed batch. */
    boolean hasLostRecords() {
        return clusters.stream()
                .flatMap(one -> one.checks.histories().values().stream())
                .anyMatch(history -> !history.losses().taken().isEmpty());
    }

    Outcome run(int lastEvents) {
        RuntimeException breach;
        try {
            play();
            breach = checks.breach();
        } catch (RuntimeException e) {
            breach = checks.breach() != null ? checks.breach() : e;
        } finally {
            if (backups != null) {
                backups.end();
            }
            if (mirrors != null) {
                mirrors.end();
            }
        }
        clusters.forEach(one -> one.lossPlots.noteSituations());
        int losses = checks.histories().values().stream()
                .mapToInt(history -> history.losses().count())
                .sum();
        return new Outcome(
                plan.seed(),
                breach,
                queue.happened(),
                restMicros,
                clusters.stream().mapToInt(one -> one.operator.faults()).sum(),
                producers.stream().mapToLong(Producer::acknowledged).sum(),
                checks.uncleanElections(),
                losses,
                ledger.size(),
                ledger.missing(),
                checks.histories().values().stream()
                        .filter(PartitionHistory::deleted)
                        .count(),
                trace.digest(),
                breach == null ? List.of() : trace.last(lastEvents));
    }

    private void play() {
        clusters.forEach(Simulation::boot);
        until(FAULTS_FROM);
        if (clusters.stream().anyMatch(one -> one.topic() == null)) {
            until(FAULTS_FROM + 5 * SECOND);
        }
        if (transactions != null) {
            transactions.prepare();
            until(queue.now() + LOOK_EVERY);
        }
        clusters.forEach(Simulation::begin);
        if (mirrors != null) {
            mirrors.begin();
        }
        until(healAt);
        clusters.forEach(one -> one.operator.heal());
        lastingFault().ifPresent(this::awaitProgress);
        until(calmFrom());
        clusters.forEach(Simulation::stopClients);
        for (Simulation one : clusters) {
            Ending ending = new Ending(one);
            one.restMicros = ending.awaitRest();
            ending.check();
        }
        if (checks.breach() == null) {
            clusters.forEach(one -> one.witness.close());
        }
        if (mirrors != null && checks.breach() == null) {
            mirrors.checks.atRest();
        }
    }

    /** Leaves the lasting fault in place until the other brokers have shown that they work without its victim. */
    private void awaitProgress(Fault lasting) {
        Progress progress = new Progress(this, lasting);
        while (checks.breach() == null && progress.missing() != null) {
            if (queue.now() >= repairedAt) {
                throw new Violation("progress", "after " + lasting + ", " + progress.missing());
            }
            until(queue.now() + LOOK_EVERY);
        }
        checks.care.seen.add(lasting.isOfSites() ? "progress without one site" : "progress without one broker");
        for (Simulation one : clusters) {
            one.repairedAt = queue.now();
            one.operator.endLastingFault();
        }
    }

    private void boot() {
        for (Machine machine : machines) {
            machine.start();
            if (copies.joinsAt(machine.id()) > 0) {
                queue.at(copies.joinsAt(machine.id()), machine::start);
            }
        }
        // Topics with fewer replicas cannot be created while their broker is still starting.
        queue.after(transactions == null ? SECOND / 2 : 2 * SECOND, operator::createTopic);
        if (queues != null) {
            queue.after(SECOND, queues::step);
        }
    }

    private void begin() {
        if (transactions != null) {
            transactions.begin();
        }
        startClients(topic(), profile.producers());
        operator.begin();
        if (tended()) {
            new Caretaker(this, chance.fork()).begin();
        }
        if (hasDisks()) {
            new DiskFaults(this, chance.fork(), plan.seed() % 2 == 1).step();
        }
        if (slows() && !scheduled()) {
            new SlowMachines(this, chance.fork()).next();
        }
        if (restoresSnapshots() && !scheduled()) {
            new Snapshots(this, chance.fork(), operator.atlas()).next();
        }
        if (backups != null) {
            backups.begin();
        }
        if (tier != null) {
            tier.begin();
        }
    }

    private void stopClients() {
        writing = false;
        producers.forEach(Producer::stop);
        consumers.forEach(Consumer::stop);
    }

    /** Returns the processes of all brokers, with null for each that is down. */
    List<Process> processes() {
        return machines.stream().map(Machine::process).collect(Collectors.toList());
    }

    /** Runs all events up to that time, or up to the first violation. */
    void until(long micros) {
        for (boolean more = true; more && checks.breach() == null; ) {
            try {
                more = queue.step(micros);
            } catch (Violation violation) {
                checks.breached(violation);
            }
        }
    }

    private void startClients(TopicState topic, int producersEach) {
        for (PartitionState state : topic.partitions()) {
            PartitionId id = state.id();
            for (int i = 0; i < producersEach; i++) {
                short acks = (short) (i < 2 ? -1 : chance.between(0, 1));
                boolean idempotent = i == 0 || i == 2 && acks == 1;
                int node = nextClient++;
                if (acks == -1) {
                    checks.history(id).lossless(node);
                }
                Producer producer = new Producer(this, node, topic.name(), id, acks, idempotent, chance.fork());
                producers.add(producer);
                producer.start();
            }
            if (checks.history(id).isCopy()) {
                // A consumer judges each batch by the history, which has no batches for copied records.
                continue;
            }
            Consumer consumer = new Consumer(this, nextClient++, topic.name(), id, chance.fork());
            consumers.add(consumer);
            consumer.start();
            if (unsetTimes != null) {
                unsetTimes.subscribe(id);
            }
            if (queues != null) {
                queues.groups.forEach(group -> group.subscribe(topic.name(), id));
            }
        }
    }

    /** Checks at the end that the acknowledged batches are there, and that there were some. */
    void checkLedger() {
        ledger.check();
        for (PartitionState state : topic().partitions()) {
            PartitionHistory history = checks.history(state.id());
            // A loss may take every record, and only clients that still write can replace them.
            boolean lostLate =
                    !history.losses().taken().isEmpty() && history.losses().keptSince(calmFrom()) == 0;
            if (history.end() == 0 && !lostLate) {
                throw new Violation("progress", "no record is exposed in " + state);
            }
        }
    }
}
