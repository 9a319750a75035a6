package io.tidemark.broker.sim;

import com.google.common.collect.Lists;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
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
    private static final long HEAL_AT = 56 * SECOND;
    private static final long BRIEF_HEAL_AT = 11 * SECOND;
    private static final long PLOT_HEAL_AT = 17 * SECOND;
    private static final long MIX_HEAL_AT = 30 * SECOND;
    private static final long BACKUPS_HEAL_AT = 18 * SECOND;
    /** Longer than a message can be late. */
    private static final long WRITE_AFTER_HEAL = 4 * SECOND;

    private static final long REST_AFTER_HEAL = 44 * SECOND;
    private static final long LOOK_EVERY = SECOND / 5;
    /** A consumer may first have to find the leader and the log start. */
    private static final long SERVED_WITHIN = 10 * SECOND;

    private static final int FIRST_CLIENT = 201;
    /** Ids of the clients of topics that are created later; the operator uses the numbers between. */
    private static final int FIRST_LATER_CLIENT = 301;

    /**
     * A batch that was acknowledged to a producer with acks=all.
     *
     * @param exposed true if it was exposed; false if an unclean election had lost it before the former leader's
     *     response arrived
     */
    record Acknowledged(PartitionId id, long base, long next, int checksum, long at, boolean exposed) {}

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

    /** From this seed until {@link #LATE_EPOCHS_FROM}, the only fault is that of {@link #losesWholeIsr}. */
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

    private final long seed;

    /** A seed of the range whose features this one has. */
    private final long range;

    /** The time from which the brokers settle their logs, as after the metadata level was raised. */
    private final long settlesFrom;

    /** Null unless the seed draws its features. */
    private final Mix mix;

    private final EventQueue queue;
    private final Trace trace;
    private final Chance chance;
    private final Profile profile;
    /** The only kind of crash to try; null for all kinds of faults. */
    private final Trial trial;

    private final Network network;
    private final Checks checks;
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
    /** This cluster, and the twin that it runs. */
    private final List<Simulation> clusters = new ArrayList<>(List.of(this));

    private final String clusterId;

    private final long healAt;
    private final List<Producer> producers = new ArrayList<>();
    private final List<Consumer> consumers = new ArrayList<>();
    private final List<Acknowledged> ledger = new ArrayList<>();
    private final Convergence convergence = new Convergence(this);
    private long restMicros = -1;
    private int nextClient = FIRST_CLIENT;
    private boolean writing = true;

    Simulation(long seed) {
        this(seed, true);
    }

    /** @param faulty false for a cluster without faults */
    Simulation(long seed, boolean faulty) {
        this(seed, null, faulty ? UnaryOperator.identity() : Profile::quiet, null);
    }

    /** Creates the cluster of that seed, with one kind of crash as the only fault. */
    Simulation(long seed, Trial trial) {
        this(seed, trial, drawn -> drawn.of(trial), null);
    }

    /** @param first the cluster whose twin this one is, or null */
    private Simulation(long seed, Trial trial, UnaryOperator<Profile> change, Simulation first) {
        this.seed = seed;
        this.range = Mix.range(seed);
        this.queue = first == null ? new EventQueue() : first.queue;
        this.trace = first == null ? new Trace(queue) : first.trace.of("twin: ");
        this.clusterId = first == null ? "sim" : "twin";
        boolean mirrored = Mix.hasMirrors(seed);
        boolean tiered = first == null ? seed >= Mix.TIER_FROM : first.tier != null;
        boolean copies = seed >= Mix.BACKUPS_FROM;
        boolean backsUp = first == null && Mix.hasBackups(seed);
        this.mix = mirrored ? Mix.of(seed).underMirrors() : Mix.of(seed);
        this.trial = trial;
        this.chance = new Chance(seed * 0x9E3779B97F4A7C15L + 1);
        Plot plot = Plot.ofSeed(seed);
        long mixHealAt = copies ? BACKUPS_HEAL_AT : MIX_HEAL_AT;
        this.healAt = mix != null ? mixHealAt : plot != null ? PLOT_HEAL_AT : brief() ? BRIEF_HEAL_AT : HEAL_AT;
        this.transactions = seed < TRANSACTIONS_FROM || (mix != null && !mix.transactions())
                ? null
                : new TransactionalWork(
                        this,
                        mirrored
                                ? TransactionProfile.background()
                                : plot == null ? TransactionProfile.of(chance.fork()) : TransactionProfile.of(plot),
                        chance.fork());
        Chance removal = new Chance(seed * 0xA24BAED4963EE407L).fork();
        this.settlesFrom = seed < Mix.SETTLED_FROM && removal.oneIn(3) ? removal.delay(1, 2 * healAt) : 0;
        long deleteRetentionMs = removal.oneIn(3) ? 0 : removal.between(1, 3_000);
        Profile drawn = Profile.of(chance.fork(), compacts() || decays() || tiered, deleteRetentionMs);
        if (mix != null) {
            drawn = mix.adapt(tended() ? drawn.withSpareBroker() : drawn, chance.fork());
            drawn = mirrored
                    ? drawn.underMirrors()
                    : tiered ? drawn.underTier() : backsUp ? drawn.withTwoPartitions() : drawn;
        } else {
            drawn = slows() ? drawn.calmer(seed % 2 == 1) : brief() ? drawn.smaller() : drawn;
        }
        drawn = losesWholeIsr() ? drawn.quiet() : drawn;
        this.profile = change.apply(plot == null ? drawn : drawn.quiet().withMinIsr(2));
        this.network = new Network(chance.fork());
        this.checks = new Checks(this);
        int level = copies || seed < TRANSACTIONS_FROM ? MetadataLevel.LATEST : MetadataLevel.DISKS;
        this.controllers = new Controllers(queue, trace, chance.fork(), checks, clusterId, level);
        for (int id = 1; id <= profile.brokers(); id++) {
            machines.add(new Machine(this, id, chance.fork()));
        }
        this.operator = new Operator(this, chance.fork());
        this.backups = backsUp ? new BackupWork(this, chance.fork()) : null;
        this.mirrors = first != null ? first.mirrors : mirrored ? new MirrorWork(this, chance.fork()) : null;
        this.tier = tiered ? new TierWork(this, chance.fork()) : null;
        if (mirrored && first == null && seed % 2 == 1) {
            clusters.add(new Simulation(twinSeed(), null, change, this));
        }
    }

    /** Returns a seed for the second cluster. Several disks take most of a seed's time, so only one of the two has them. */
    private long twinSeed() {
        long other = Mix.MIRRORS_FROM + chance.between(0, 999_999_999);
        return hasDisks() && Mix.range(other) >= Mix.DISKS_FROM ? other + 1 : other;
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

    /** True if one broker after the other stops in order, and all others lose power just when it has stopped. */
    boolean losesWholeIsr() {
        return seed >= LOST_ISR_FROM && seed < LATE_EPOCHS_FROM;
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
        return healAt + WRITE_AFTER_HEAL;
    }

    long wallMs() {
        return WALL_START_MS + queue.now() / 1000;
    }

    boolean postponesEpochs() {
        return seed % 1_000_000_000 >= LATE_EPOCHS_FROM;
    }

    /** True for the short runs with transactions or backups, which leave the checks of fetches (I14) to the other seeds. */
    boolean brief() {
        return seed >= TRANSACTIONS_FROM && seed < MIXED_FROM
                || (seed >= Plot.FIRST_SEED && mix == null)
                || seed >= Mix.BACKUPS_FROM;
    }

    boolean compacts(String topic) {
        return compacts() || Topic.isInternal(topic);
    }

    /** True if the topics of the clients are compacted. */
    boolean compacts() {
        if (mix != null) {
            return mix.compacted();
        }
        if (transactions != null) {
            return transactions.profile().compacted();
        }
        return decays() ? seed % 2 == 1 : seed >= COMPACTED_FROM && !slows();
    }

    boolean settles() {
        return queue.now() >= settlesFrom;
    }

    boolean decays() {
        return mix != null ? mix.decays() : seed >= DECAY_FROM && seed < SLOW_FROM;
    }

    boolean slows() {
        return mix != null ? mix.slow() : seed >= SLOW_FROM && seed < TRANSACTIONS_FROM;
    }

    boolean restoresSnapshots() {
        return mix != null && mix.snapshots();
    }

    boolean fillsDisks() {
        return range >= Mix.FILLING_FROM;
    }

    boolean hasDisks() {
        return range >= Mix.DISKS_FROM;
    }

    boolean tended() {
        return range >= Mix.TENDED_FROM;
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

    void acknowledged(Acknowledged batch) {
        ledger.add(batch);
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
        int losses = checks.histories().values().stream()
                .mapToInt(PartitionHistory::losses)
                .sum();
        return new Outcome(
                seed,
                breach,
                queue.happened(),
                restMicros,
                clusters.stream().mapToInt(one -> one.operator.faults()).sum(),
                producers.stream().mapToLong(Producer::acknowledged).sum(),
                checks.uncleanElections(),
                losses,
                ledger.size(),
                ledger.stream()
                        .filter(batch -> promised(batch) && !isThere(batch))
                        .count(),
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
        until(calmFrom());
        clusters.forEach(Simulation::stopClients);
        for (Simulation one : clusters) {
            one.rest();
            one.checkAtRest();
        }
        if (mirrors != null && checks.breach() == null) {
            mirrors.checks.atRest();
        }
    }

    private void boot() {
        machines.forEach(Machine::start);
        // Topics with fewer replicas cannot be created while their broker is still starting.
        queue.after(transactions == null ? SECOND / 2 : 2 * SECOND, operator::createTopic);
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
            new DiskFaults(this, chance.fork(), seed % 2 == 1).step();
        }
        if (slows()) {
            new SlowMachines(this, chance.fork()).next();
        }
        if (restoresSnapshots()) {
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

    private void checkAtRest() {
        if (checks.breach() == null) {
            List<Process> atRest = processes();
            checkTier();
            checkReaders();
            checkTransactions();
            if (!processes().equals(atRest)) {
                throw new Violation("stays at rest", "a broker ended while nothing but readers asked for anything");
            }
        }
        if (checks.breach() == null) {
            awaitRetention();
            convergence.checkLogs();
            checkLedger();
        }
    }

    /** In the middle of a round of retention, files are gone although the replica still has its old log start. */
    private void awaitRetention() {
        long by = queue.now() + SECOND;
        while (processes().stream().flatMap(process -> process.hosts().stream()).anyMatch(PartitionHost::paused)
                && queue.step(by)) {
            // The events do all the work.
        }
    }

    /** Returns the processes of all brokers, with null for each that is down. */
    List<Process> processes() {
        return machines.stream().map(Machine::process).collect(Collectors.toList());
    }

    private void until(long micros) {
        while (checks.breach() == null && queue.step(micros)) {
            // The events do all the work.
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
                Producer producer = new Producer(this, node, id, acks, idempotent, chance.fork());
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
        }
    }

    private void rest() {
        String missing = "never looked";
        String hanging = null;
        while (checks.breach() == null && queue.now() < healAt + REST_AFTER_HEAL) {
            until(queue.now() + LOOK_EVERY);
            if (!producers.stream().allMatch(Producer::idle)) {
                missing = "a producer waits";
            } else if (!consumers.stream().allMatch(Consumer::idle)) {
                missing = "a consumer waits";
            } else if (backups != null && backups.unfinished() != null) {
                missing = backups.unfinished();
            } else if (mirrors != null && mirrors.unfinished() != null) {
                missing = mirrors.unfinished();
            } else {
                missing = convergence.missing();
            }
            missing = missing == null && tier != null ? tier.unfinished() : missing;
            hanging = missing == null && transactions != null ? transactions.hanging() : null;
            if (missing == null && hanging == null) {
                restMicros = queue.now() - healAt;
                return;
            }
        }
        if (checks.breach() == null) {
            checks.breached(
                    missing == null ? new Violation("none hangs", hanging) : new Violation("comes to rest", missing));
        }
    }

    /** The replicas serve all records within retention, from whichever tier has them. */
    private void checkTier() {
        if (tier == null) {
            return;
        }
        tier.checkAtRest();
        long by = queue.now() + SERVED_WITHIN;
        while (checks.breach() == null && !tier.reading().isEmpty()) {
            if (queue.now() >= by) {
                throw new Violation("readable", tier.reading() + " cannot read to the end");
            }
            until(queue.now() + LOOK_EVERY);
        }
    }

    /** R4.31: without faults and new records, each consumer still receives the records that it requests, twice. */
    private void checkReaders() {
        List<Consumer> readers = consumers.stream()
                .filter(consumer -> convergence.hasRecords(consumer.partition()))
                .toList();
        readers.forEach(Consumer::readOnceMore);
        long by = queue.now() + SERVED_WITHIN;
        while (checks.breach() == null && !readers.stream().allMatch(Consumer::servedTwice)) {
            if (queue.now() >= by) {
                throw new Violation(
                        "readers",
                        readers.stream().filter(reader -> !reader.servedTwice()).toList()
                                + " wait for records that are there");
            }
            until(queue.now() + LOOK_EVERY);
        }
        readers.forEach(Consumer::stop);
    }

    /** T4.1, T4.3: every replica serves exactly the committed records. */
    private void checkTransactions() {
        if (transactions == null || checks.breach() != null) {
            return;
        }
        transactions.checkAtRest();
        long by = queue.now() + SERVED_WITHIN;
        while (checks.breach() == null && !transactions.readersIdle()) {
            if (queue.now() >= by) {
                throw new Violation("readers", transactions.readers() + ": not all have read to the end");
            }
            until(queue.now() + LOOK_EVERY);
        }
    }

    /** True unless the partition was deleted since. */
    private boolean promised(Acknowledged batch) {
        return !checks.history(batch.id()).deleted();
    }

    private boolean isThere(Acknowledged batch) {
        PartitionHistory.Batch there = checks.history(batch.id()).exposedAt(batch.base());
        return there != null && there.checksum() == batch.checksum();
    }

    /** I3 at the end: every acknowledged batch is in the log. */
    private void checkLedger() {
        for (Acknowledged batch : ledger) {
            if (promised(batch)
                    && !isThere(batch)
                    && batch.exposed()
                    && batch.at() > checks.history(batch.id()).lastLoss()) {
                throw new Violation("I3", "acknowledged " + batch + " is not there");
            }
        }
        for (PartitionState state : topic().partitions()) {
            if (checks.history(state.id()).end() == 0) {
                throw new Violation("progress", "nothing was ever exposed of " + state);
            }
        }
    }
}
