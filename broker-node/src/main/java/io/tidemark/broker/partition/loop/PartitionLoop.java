package io.tidemark.broker.partition.loop;

import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.latency.LoopWatch;
import io.tidemark.broker.partition.BackgroundSyncs;
import io.tidemark.broker.partition.Fetchers;
import io.tidemark.broker.partition.LogCreations;
import io.tidemark.broker.partition.LoopServices;
import io.tidemark.broker.partition.MirrorSources;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.PartitionPorts;
import io.tidemark.broker.partition.TransactionLinks;
import io.tidemark.broker.partition.Turn;
import io.tidemark.broker.partition.remote.RemoteCache;
import io.tidemark.broker.partition.traffic.FetchedFrom;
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
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives many partitions on one thread at a time, together with their timers and waiting readers. Its {@link Crew} has
 * the steps of a turn.
 *
 * <p>Called on the partition loop only, except {@link #post}, {@link #execute}, {@link #index} and {@link #ports}.
 */
public final class PartitionLoop implements HostedLoop, LoopServices {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionLoop.class);
    /** The most posted tasks to run in one turn, so that timers and writes are not delayed for too long. */
    private static final int POSTED_PER_TURN = 10_000;
    /** In a larger failover, busy partitions would wait behind the syncs of thousands of idle ones (R2.41). */
    private static final int EPOCHS_PER_TURN = 64;

    /** Cancelled timers that may stay in the queue before they are removed together. */
    private static final int MAX_CANCELLED = 1_000;

    /** Used if the loop has no host: its thread is then the one that has driven it last. */
    private final class ByHand implements Waker {
        @Override
        public void wake() {}

        @Override
        public boolean inLoop() {
            return Thread.currentThread() == crew.first().thread;
        }
    }

    private static final class Due implements Timer, Comparable<Due> {
        private final long atMs;
        private final PartitionLoop loop;
        private Runnable task;
        private boolean cancelled;

        private Due(long atMs, Runnable task, PartitionLoop loop) {
            this.atMs = atMs;
            this.task = task;
            this.loop = loop;
        }

        @Override
        public void cancel() {
            if (!cancelled && task != null) {
                cancelled = true;
                task = null;
                loop.cancelled++;
            }
        }

        private Runnable takeTask() {
            Runnable taken = task;
            task = null;
            return taken;
        }

        @Override
        public int compareTo(Due other) {
            return Long.compare(atMs, other.atMs);
        }
    }

    private final int index;
    private final int loops;
    private final MonoClock clock;
    private final PartitionPorts ports;
    private final ConcurrentLinkedQueue<Runnable> posted = new ConcurrentLinkedQueue<>();
    private final Map<PartitionId, PartitionHost> hosts = new HashMap<>();
    /** Partitions that were removed from this broker, until their logs are gone. */
    private final Set<PartitionHost> leaving = new LinkedHashSet<>();

    private final PriorityQueue<Due> timers = new PriorityQueue<>();
    private Set<Turn> staged = new LinkedHashSet<>();
    private final ArrayDeque<Runnable> turnEnd = new ArrayDeque<>();
    private final DueWork due;
    private final Map<Long, Watcher> watchers = new HashMap<>();
    private final Set<Turn> awaitingFeed = new LinkedHashSet<>();
    private final Slices slices = new Slices(this);
    private final LogOpenings openings = new LogOpenings(this);

    private final Tally tally = new Tally();
    /** What was counted for each topic that has, or lately had, a partition on this loop. */
    private final Map<String, Tally> topicTallies = new HashMap<>();

    private final PartitionLines lines = new PartitionLines();
    private Partitions partitions;
    private LoopFetchers fetchers;
    private RecentWrites recentWrites;
    private LoopWatch stalls = LoopWatch.none();
    private volatile TransactionLinks transactions;
    private volatile MirrorSources sources;
    private volatile RemoteCache cache;
    private volatile Waker waker = new ByHand();
    private volatile Thread thread;
    private long nextToken;
    private long roster;
    private int epochsPerTurn = EPOCHS_PER_TURN;
    /** Number of cancelled timers in the queue. */
    private int cancelled;

    /** The time of the slow writes that the partitions have not been told about yet. */
    private long stoodMs;

    /** The end of the last slow write that was counted. */
    private long stoodUntilMs = Long.MIN_VALUE;

    private volatile Crew crew;

    /** Creates loop number {@code index} of {@code loops}. */
    public PartitionLoop(int index, int loops, MonoClock clock, PartitionPorts ports) {
        this.index = index;
        this.loops = loops;
        this.due = new DueWork(this, loops);
        this.clock = clock;
        this.ports = ports;
        this.crew = new Crew(List.of(this), clock.now());
    }

    /** Lowers {@link #EPOCHS_PER_TURN}, for simulated clusters, which have too few partitions to reach it. */
    public void epochsPerTurn(int most) {
        epochsPerTurn = most;
    }

    /**
     * G2.9: syncs each write within that time; with 0, or without this call, its age causes no sync. Must be called
     * before the loop has a partition.
     *
     * @param disks the number of the broker's data directories
     */
    public void syncWithin(long boundMs, int disks) {
        due.bound(boundMs == 0 ? null : new BackgroundSyncs.Settings(boundMs, loops, disks));
    }

    /** Lets this loop keep so many bytes of its newest writes for readers. Must be called before the first turn. */
    public void keepRecentWrites(int bytes) {
        recentWrites = new RecentWrites(bytes);
    }

    @Override
    public RecentWrites recentWrites() {
        return crew.first().recentWrites;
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

    public void waker(Waker host) {
        this.waker = host;
    }

    /** Sets the watch of the thread on which this loop is the first. Must be called before the first turn. */
    public void stalls(LoopWatch ofHost) {
        this.stalls = ofHost;
    }

    @Override
    public LoopWatch stalls() {
        return crew.first().stalls;
    }

    public int index() {
        return index;
    }

    /** Runs {@code task} on this loop, in the order of the calls. May be called on any thread. */
    @Override
    public void post(Runnable task) {
        posted.add(task);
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
        posted.addAll(tasks);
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

    /** The time of the current turn. */
    @Override
    public MonoTime now() {
        return crew.now;
    }

    /** Reads the clock for work that the host starts between two turns, such as a request that it has just read. */
    @Override
    public MonoTime refreshTime() {
        Crew current = crew;
        current.first().runsHere();
        current.now = clock.now();
        return current.now;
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
    public BackgroundSyncs backgroundSyncs(LogDirectory directory) {
        return due.backgroundSyncs(directory);
    }

    @Override
    public void wroteSlowly(long tookMs) {
        long endMs = now().ms();
        partitions.loops().forEach(loop -> loop.post(() -> loop.noteSlowWrite(tookMs, endMs)));
    }

    /** Counts a slow write of any loop. Writes of several loops overlap, and their common time counts once. */
    private void noteSlowWrite(long tookMs, long endMs) {
        if (endMs > stoodUntilMs) {
            if (stoodMs == 0) {
                post(this::reportSlowWrites);
            }
            stoodMs += endMs - Math.max(endMs - tookMs, stoodUntilMs);
            stoodUntilMs = endMs;
        }
    }

    private void reportSlowWrites() {
        long totalMs = stoodMs;
        stoodMs = 0;
        List.copyOf(hosts.values()).forEach(host -> host.loopStood(totalMs));
    }

    @Override
    public Fetchers fetchers() {
        return fetchers;
    }

    /** What this loop has counted. */
    @Override
    public Tally tally() {
        return tally;
    }

    @Override
    public Tally tally(String topic) {
        return topicTallies.computeIfAbsent(topic, name -> new Tally());
    }

    /**
     * Returns copies of what this loop has counted for each topic. Forgets topics without a partition, here or in
     * {@code elsewhere}: a counter must not go back because one of several partitions leaves the broker. Called on this
     * loop only.
     */
    public Map<String, Tally> topicTallies(Set<String> elsewhere) {
        if (!elsewhere.containsAll(topicTallies.keySet())) {
            Set<String> hosted =
                    hosts.values().stream().map(host -> host.name().topic()).collect(Collectors.toSet());
            topicTallies.keySet().removeIf(topic -> !hosted.contains(topic) && !elsewhere.contains(topic));
        }
        Map<String, Tally> copies = new HashMap<>();
        topicTallies.forEach((topic, counts) -> copies.put(topic, counts.copy()));
        return copies;
    }

    /** Passes the counters of each topic, which must not be kept. Called on this loop only. */
    public void forEachTally(BiConsumer<String, Tally> each) {
        topicTallies.forEach(each);
    }

    /** Returns the thread on which this loop is the first; null if that has not run yet. */
    public Thread thread() {
        return thread;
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

    /** What the follower partitions of this loop have fetched, by leader. */
    public List<FetchedFrom> fetchedFrom() {
        return fetchers.fetchedFrom();
    }

    /**
     * Returns an identifier for a waiting request or reader. It is unique in this process, and {@code token % loops} is
     * the number of its loop.
     */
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
        if (cancelled > MAX_CANCELLED && cancelled > timers.size() / 2) {
            // Clients choose the deadlines. These can be far off, and most timers are cancelled long before.
            timers.removeIf(timer -> timer.cancelled);
            cancelled = 0;
        }
        Due timer = new Due(atMs, task, this);
        timers.add(timer);
        return timer;
    }

    /** Number of timers in the queue, including cancelled ones. */
    public int timers() {
        return timers.size();
    }

    /** Number of registered readers of this loop; they may watch partitions of any loop. */
    public int watchers() {
        return watchers.size();
    }

    /** Runs {@code task} when everything that this turn has staged is written. */
    public void atTurnEnd(Runnable task) {
        turnEnd.add(task);
    }

    @Override
    public void stagedIn(Turn partition) {
        staged.add(partition);
    }

    @Override
    public void awaitsFeed(Turn partition) {
        awaitingFeed.add(partition);
    }

    /** Registers a reader of this loop and returns its token. */
    public long watch(Watcher watcher) {
        long token = nextToken();
        watchers.put(token, watcher);
        return token;
    }

    public void unwatch(long token) {
        watchers.remove(token);
    }

    /** Notifies readers, each on its own loop. */
    @Override
    public void notifyWatchers(long[] tokens, PartitionId id, boolean data) {
        for (long token : tokens) {
            PartitionLoop home = partitions.loop((int) (token % loops));
            if (sharesThreadWith(home)) {
                home.tell(token, id, data);
            } else {
                home.post(() -> home.tell(token, id, data));
            }
        }
    }

    private void tell(long token, PartitionId id, boolean data) {
        Watcher watcher = watchers.get(token);
        if (watcher != null) {
            watcher.changed(id, data);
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
        List<PartitionLoop> members =
                all.stream().map(PartitionLoop.class::cast).toList();
        Crew formed = new Crew(members, clock.now());
        runsHere();
        for (PartitionLoop member : members) {
            member.crew = formed;
            member.fetchers.shareWith(fetchers);
        }
        formed.settle();
        return formed;
    }

    @Override
    public void separate() {
        crew.separate();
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

    // ---- the steps of a turn ----

    void runsHere() {
        if (thread != Thread.currentThread()) {
            thread = Thread.currentThread();
        }
    }

    /** Runs the tasks that have been posted so far, however many they are. */
    void runAllPosted() {
        for (int left = posted.size(); left > 0; left--) {
            guarded(posted.remove());
        }
    }

    boolean hasStaged() {
        return !staged.isEmpty();
    }

    void beginDue() {
        due.begin(now().ms());
    }

    void sendFetches() {
        fetchers.endOfTurn(now());
    }

    void endTurn() {
        slices.turnEnded();
        if (!posted.isEmpty() || !staged.isEmpty() || !turnEnd.isEmpty() || due.hasSyncs()) {
            waker.wake();
        }
    }

    /** Returns this loop's part of a limit for the work of a turn. */
    int shareOf(int limit) {
        return crew.shareOf(limit);
    }

    /** Ends after a slice of writes, because thousands of paused partitions may resume together (X22). */
    void runPosted() {
        int mostStaged = staged.size() + shareOf(Slices.ROWS);
        for (int i = 0; i < shareOf(POSTED_PER_TURN) && staged.size() < mostStaged; i++) {
            Runnable task = posted.poll();
            if (task == null) {
                return;
            }
            guarded(task);
        }
    }

    void runTimers() {
        while (!timers.isEmpty() && (timers.peek().cancelled || timers.peek().atMs <= now().ms())) {
            Due timer = timers.poll();
            if (timer.cancelled) {
                cancelled--;
            } else {
                guarded(timer.takeTask());
            }
        }
    }

    void writeStaged() {
        if (staged.isEmpty()) {
            return;
        }
        Set<Turn> toWrite = staged;
        staged = new LinkedHashSet<>();
        for (Turn partition : toWrite) {
            partition.writeStaged();
        }
    }

    void runTurnEnd() {
        for (int i = turnEnd.size(); i > 0; i--) {
            guarded(turnEnd.poll());
        }
    }

    /** Logs what {@code task} throws: a bug in one request must not stop the other partitions of the loop. */
    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("a task of an event loop failed", e);
        }
    }

    long nextDeadlineMs() {
        while (!timers.isEmpty() && timers.peek().cancelled) {
            timers.poll();
            cancelled--;
        }
        long next = timers.isEmpty() ? Long.MAX_VALUE : timers.peek().atMs;
        return Math.min(next, Math.min(fetchers.nextDeadlineMs(), due.nextDeadlineMs()));
    }
}
