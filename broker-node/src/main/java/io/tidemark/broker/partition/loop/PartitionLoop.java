package io.tidemark.broker.partition.loop;

import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.latency.LoopWatch;
import io.tidemark.broker.partition.BackgroundSyncs;
import io.tidemark.broker.partition.JournalLink;
import io.tidemark.broker.partition.LogCreations;
import io.tidemark.broker.partition.LoopServices;
import io.tidemark.broker.partition.MirrorSources;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.PartitionPorts;
import io.tidemark.broker.partition.TransactionLinks;
import io.tidemark.broker.partition.Turn;
import io.tidemark.broker.partition.remote.RemoteCache;
import io.tidemark.broker.partition.traffic.Tally;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.RecentWrites;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.node.MonoClock;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Drives many partitions on one thread at a time, together with their timers and waiting readers. Its {@link Crew} has
 * the steps of a turn.
 *
 * <p>Called on the partition loop only, except {@link #post}, {@link #execute}, {@link #index} and {@link #ports}.
 */
public final class PartitionLoop implements HostedLoop, LoopServices {
    /** Used if the loop has no host: its thread is then the one that has driven it last. */
    private final class ByHand implements Waker {
        @Override
        public void wake() {}

        @Override
        public boolean inLoop() {
            return crew.runsOnThisThread();
        }
    }

    private final int index;
    private final int loops;
    private final int epochsPerTurn;
    private final MonoClock clock;
    private final PartitionPorts ports;
    final TurnWork work = new TurnWork();
    final DueWork due;

    /** Belongs to the thread on which this loop is the first. */
    final Crew.ThreadState threadState;

    private final Map<PartitionId, PartitionHost> hosts = new HashMap<>();
    /** Partitions that were removed from this broker, until their logs are gone. */
    private final Set<PartitionHost> leaving = new LinkedHashSet<>();

    private final LoopReaders readers = new LoopReaders(this);
    private final Set<Turn> awaitingFeed = new LinkedHashSet<>();
    private final Slices slices = new Slices(this);
    private final LogOpenings openings = new LogOpenings(this);

    private final Tally tally = new Tally();
    private final TopicTallies topicTallies = new TopicTallies(hosts.values());
    private final SlowWrites slowWrites = new SlowWrites(this);
    private final PartitionLines lines = new PartitionLines();
    private Partitions partitions;
    private LoopFetchers fetchers;

    private volatile TransactionLinks transactions;
    private volatile MirrorSources sources;
    private volatile RemoteCache cache;
    private volatile Waker waker = new ByHand();
    volatile Crew crew;
    private long nextToken;
    private long roster;

    /** Creates loop number {@code index} of {@code loops}. */
    public PartitionLoop(int index, int loops, MonoClock clock, PartitionPorts ports, LoopSettings settings) {
        this.index = index;
        this.loops = loops;
        this.epochsPerTurn = settings.epochsPerTurn();
        this.due = new DueWork(this, loops, settings);
        this.threadState = new Crew.ThreadState(settings.recentBytes());
        this.clock = clock;
        this.ports = ports;
        this.crew = new Crew(List.of(this), clock.now());
    }

    @Override
    public RecentWrites recentWrites() {
        return crew.recentWrites();
    }

    /** Must be called before the first turn. */
    public void wire(Partitions all, LoopFetchers fetcherSide) {
        this.partitions = all;
        this.fetchers = fetcherSide;
    }

    /** Must be called before a partition with transactions receives metadata. May be called on any thread. */
    public void transactions(TransactionLinks links) {
        this.transactions = links;
    }

    @Override
    public TransactionLinks transactions() {
        return transactions;
    }

    /** Must be called before a mirrored partition receives metadata. May be called on any thread. */
    public void sources(MirrorSources ofMirrors) {
        this.sources = ofMirrors;
    }

    @Override
    public MirrorSources sources() {
        return sources;
    }

    /** Must be called before the first cold read. May be called on any thread. */
    public void cache(RemoteCache ofTier) {
        this.cache = ofTier;
    }

    @Override
    public RemoteCache cache() {
        return cache;
    }

    /** Must be called before the first turn. {@code watch} is that of the thread on which this loop is the first. */
    public void hostedBy(Waker host, LoopWatch watch) {
        waker = host;
        threadState.stalls = watch;
    }

    @Override
    public LoopWatch stalls() {
        return crew.stalls();
    }

    public int index() {
        return index;
    }

    @Override
    public void post(Runnable task) {
        work.posted.add(task);
        waker.wake();
    }

    @Override
    public void postOpening(Runnable opening) {
        post(() -> openings.add(opening));
    }

    @Override
    public boolean holdsOpenings() {
        return openings.holds();
    }

    LogOpenings openings() {
        return openings;
    }

    @Override
    public void postTimed(LongConsumer task) {
        MonoTime postedAt = clock.now();
        post(() -> task.accept(clock.now().since(postedAt)));
    }

    /** Like {@link #post}. No other task comes between these. */
    void postAll(List<Runnable> tasks) {
        work.posted.addAll(tasks);
        waker.wake();
    }

    /** Runs {@code task} now if the caller is on this loop's thread, else posts it. May be called on any thread. */
    public void execute(Runnable task) {
        if (waker.inLoop() && crew.runsAtOnce(this)) {
            task.run();
        } else {
            post(task);
        }
    }

    /** May be called on any thread. */
    public Slices slices() {
        return slices;
    }

    @Override
    public MonoTime now() {
        return crew.now;
    }

    /** Reads the clock for work that the host starts between two turns, such as a request that it has just read. */
    @Override
    public MonoTime refreshTime() {
        return crew.refresh(clock.now());
    }

    @Override
    public PartitionPorts ports() {
        return ports;
    }

    @Override
    public LogCreations creations(LogDirectory directory) {
        return due.creations(directory);
    }

    @Override
    public Executor syncs(LogDirectory directory) {
        return due.syncs(directory);
    }

    @Override
    public JournalLink journal(LogDirectory directory) {
        return due.journal(directory);
    }

    @Override
    public BackgroundSyncs backgroundSyncs(LogDirectory directory) {
        return due.backgroundSyncs(directory);
    }

    @Override
    public void wroteSlowly(long tookMs) {
        long endMs = now().ms();
        partitions.loops().forEach(loop -> loop.post(() -> loop.slowWrites.count(tookMs, endMs)));
    }

    @Override
    public LoopFetchers fetchers() {
        return fetchers;
    }

    @Override
    public Tally tally() {
        return tally;
    }

    @Override
    public Tally tally(String topic) {
        return topicTallies.of(topic);
    }

    public TopicTallies topicTallies() {
        return topicTallies;
    }

    /** Returns the thread on which this loop is the first; null if that has not run yet. */
    public Thread thread() {
        return threadState.thread;
    }

    @Override
    public void log(LogName partition, Supplier<String> text) {
        lines.write(now(), partition, text);
    }

    @Override
    public boolean storesEpochAtOnce() {
        return crew.newEpochs++ < epochsPerTurn;
    }

    PartitionLines lines() {
        return lines;
    }

    /** The remainder of a token by the number of loops is the index of its loop. */
    @Override
    public long nextToken() {
        return nextToken++ * loops + index;
    }

    /** The partition with that id; null if it is not on this loop. */
    public PartitionHost host(PartitionId id) {
        return hosts.get(id);
    }

    public Collection<PartitionHost> hosts() {
        return hosts.values();
    }

    /** Returns a number that grows whenever a partition comes, goes, fails or has applied metadata. */
    public long roster() {
        return roster;
    }

    @Override
    public void rosterChanged() {
        roster++;
    }

    /** Hosts a partition whose log was recovered at start, in the broker's only directory. */
    public void recovered(
            PartitionId id, LogName name, TopicSettings settings, ReplicaSettings replicaSettings, OpenedLog opened) {
        add(PartitionHost.recovered(id, name, this, ports.directories().only(), settings, replicaSettings, opened));
    }

    /** Hosts a partition that is new in the broker's only directory. */
    public PartitionHost create(PartitionId id, LogName name, TopicSettings settings, ReplicaSettings replicaSettings) {
        return add(PartitionHost.create(id, name, this, ports.directories().only(), settings, replicaSettings));
    }

    /** D5: ends the partitions of the directories that have failed. Their files stay as they are. */
    public void dropOffline() {
        for (PartitionHost host : List.copyOf(hosts.values())) {
            if (host.endIfOffline()) {
                hosts.remove(host.id(), host);
            }
        }
        leaving().forEach(PartitionHost::endIfOffline);
        due.dropFailed();
        rosterChanged();
    }

    PartitionHost add(PartitionHost host) {
        hosts.put(host.id(), host);
        rosterChanged();
        return host;
    }

    /**
     * Removes a partition that was deleted or moved away. Its id is free at once, however long the removal takes. If
     * the partition moves back, a successor takes the id, and creates its log when the name of the old one is free.
     */
    public void remove(PartitionHost host, Removal removal) {
        hosts.remove(host.id(), host);
        rosterChanged();
        leaving.add(host);
        host.remove(removal, () -> leaving.remove(host));
    }

    /** Partitions whose ids are free, but whose logs have not been removed yet. */
    public List<PartitionHost> leaving() {
        return List.copyOf(leaving);
    }

    @Override
    public void beginAnew(Turn partition) {
        post(() -> hosts.values().stream()
                .filter(host -> host.turn() == partition && !host.failed())
                .findFirst()
                .ifPresent(host -> {
                    remove(host, Removal.DAMAGED);
                    add(host.anew());
                }));
    }

    @Override
    public Timer at(long atMs, Runnable task) {
        return work.timers.at(atMs, task);
    }

    /** Number of timers in the queue, including cancelled ones. */
    public int timers() {
        return work.timers.size();
    }

    /** Runs {@code task} when everything that this turn has staged is written. */
    public void atTurnEnd(Runnable task) {
        work.atTurnEnd(task);
    }

    @Override
    public void stagedIn(Turn partition) {
        work.stagedIn(partition);
    }

    @Override
    public void awaitsFeed(Turn partition) {
        awaitingFeed.add(partition);
    }

    public LoopReaders readers() {
        return readers;
    }

    @Override
    public void notifyWatchers(long[] tokens, PartitionId id, boolean data) {
        for (long token : tokens) {
            partitions.loop((int) (token % loops)).readers.notify(this, token, id, data);
        }
    }

    /**
     * Called when this broker has applied the metadata log up to {@code imageIndex}: ISR changes that were accepted at
     * or below that index may take effect.
     */
    void feedReached(long imageIndex) {
        for (Turn partition : List.copyOf(awaitingFeed)) {
            if (!partition.feedReached(imageIndex)) {
                awaitingFeed.remove(partition);
            }
        }
    }

    // ---- the loops of one thread ----

    @Override
    public HostedLoop together(List<HostedLoop> all) {
        return Crew.form(all.stream().map(PartitionLoop.class::cast).toList(), clock.now());
    }

    @Override
    public void separate() {
        crew.separate();
    }

    void join(Crew formed, PartitionLoop first) {
        crew = formed;
        fetchers.shareWith(first.fetchers);
    }

    void leaveCrew() {
        fetchers.withdraw();
        crew = new Crew(List.of(this), crew.now);
    }

    /** True if this loop may call the other one directly, on their common thread. That does not change during a task of either. */
    public boolean sharesThreadWith(PartitionLoop other) {
        return other == this || other.crew == crew && crew.settled();
    }

    /** Runs a turn of this loop and of those that share its thread. */
    @Override
    public void runOnce(MonoTime time) {
        crew.runOnce(time);
    }

    @Override
    public MonoTime nextDeadline() {
        return crew.nextDeadline();
    }

    void endTurn() {
        slices.turnEnded();
        if (work.waits() || due.hasSyncs()) {
            waker.wake();
        }
    }
}
