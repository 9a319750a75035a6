package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.directory.Claim;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.directory.NewLog;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.ProducerState;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.Check;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.Site;
import io.tidemark.model.metadata.TierPointer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Runs one partition on its event loop, and is the entry point to it for the rest of the broker. Requests, fetch
 * answers and metadata become events for the {@link Replica}, which decides what to do and returns effects:
 *
 * <pre>
 *   1. WorkOrder  begins the next piece of work, for example a produce request; it may return an event
 *   2. Turn       passes the event to the replica, which returns effects
 *   3. Turn       has the EffectRunner carry them out in order: stage a batch, answer a client, truncate the log
 *   4. Turn       goes back to step 2 if an effect leads to an event, such as "written" or "truncated"
 *   5. WorkOrder  ends the work when no effect is left, and begins the next one
 * </pre>
 *
 * <p>Work that may block, such as a truncation, runs on another thread. It pauses the partition: all other work waits
 * in order, and the log belongs to that thread. Only syncs and the swaps of compaction run beside further appends.
 *
 * <pre>
 *   Opening  --log is new or recovered------------&gt; Running
 *   Running  --blocking work----------------------&gt; Paused   --done--&gt; Running
 *   any      --I/O error, broken rule-------------&gt; Failed   (refuses all work until the broker restarts)
 *   Running  --deleted, moved away or closed------&gt; Gone
 * </pre>
 *
 * <p>The parts share an {@link OpenPartition}, and none of them refers to this class. Each may use those to its right:
 *
 * <pre>
 *   PartitionHost &gt; Turn &gt; ClientWrites, PartitionReads, ... &gt; LogWriter &gt; OpenPartition &gt; WorkOrder
 * </pre>
 *
 * <p>Called on the partition loop only, except {@link #highWatermark}.
 */
public final class PartitionHost {
    /** Tells this host from others of the same partition, without keeping it in memory. */
    public final Object incarnation = new Object();

    private final OpenPartition partition;
    private final WorkOrder work;
    private final LogWriter writer;
    private final ClientWrites writes;
    private final TransactionWrites transactions;
    private final PartitionReads reads;
    private final CoordinatorAccess coordinator;
    private final FollowingPartition following;
    private final MirroredPartition mirror;
    private final LogUpkeep upkeep;
    private final LogCompaction compaction;
    private final LogScrub scrub;
    private final DamageWatch damage;
    private final PartitionEnd end;
    private final Turn turn;
    /** The last metadata received; null before the first. */
    private ReplicaEvent.MetadataChanged metadata;

    private TierPointer pointer = TierPointer.NONE;

    private CompletableFuture<Boolean> whenGone;
    private LogMove move;
    private LogTier tier;

    private PartitionHost(OpenPartition partition) {
        this.partition = partition;
        this.work = partition.work();
        this.writer = new LogWriter(partition);
        this.damage = new DamageWatch(partition);
        this.writes = new ClientWrites(partition, writer);
        this.transactions = new TransactionWrites(partition, writes);
        this.reads = new PartitionReads(partition, damage);
        this.coordinator = new CoordinatorAccess(partition, writes, damage);
        this.following = new FollowingPartition(partition, writer);
        this.mirror = new MirroredPartition(partition, writer, reads);
        this.upkeep = new LogUpkeep(partition, damage, mirror);
        this.compaction = new LogCompaction(partition, writer, coordinator, damage, mirror);
        this.scrub = new LogScrub(partition, writer, damage);
        this.end = new PartitionEnd(partition, writer, writes, transactions, coordinator, following, mirror);
        this.turn = new Turn(partition, writer, writes, coordinator, following, mirror, damage, end);
    }

    /** Hosts a partition whose log was recovered when the broker started. */
    public static PartitionHost recovered(
            PartitionId id,
            LogName name,
            LoopServices loop,
            LogDirectory directory,
            TopicSettings settings,
            ReplicaSettings replicaSettings,
            OpenedLog opened) {
        PartitionHost host = new PartitionHost(new OpenPartition(
                id, name, directory.logs().found(name, id), loop, directory, settings, replicaSettings));
        host.partition.opened(opened);
        host.writer.syncs.recovered();
        return host;
    }

    /** Hosts a partition that is new on this broker. All work waits until the name of its folder is free. */
    public static PartitionHost create(
            PartitionId id,
            LogName name,
            LoopServices loop,
            LogDirectory directory,
            TopicSettings settings,
            ReplicaSettings replicaSettings) {
        OpenPartition partition =
                new OpenPartition(id, name, new Claim(name, id), loop, directory, settings, replicaSettings);
        PartitionHost host = new PartitionHost(partition);
        host.work.hold();
        directory.logs().whenFree(partition.claim(), () -> loop.postOpening(host::openNewLog));
        return host;
    }

    /** R5.26: serves from an empty log in memory. Its files follow in the background, or when work waits for them. */
    private void openNewLog() {
        LogStore logs = directory().logs();
        Claim claim = partition.claim();
        NewLog log = logs.newLog(claim, partition.settings().log());
        LogCreations.Creation creation = partition
                .loop()
                .creations(directory())
                .add(() -> logs.create(claim, log), problem -> {
                    partition.hasFolder = problem == null;
                    work.filesCreated(problem);
                });
        partition.hasFolder = false;
        partition.opened(log.opened());
        work.awaitFiles(() -> creation.hurry(waiter()));
        if (writer.syncs.synced()) {
            // Only the creation ends what the directory vouches for an earlier log of this name (B16).
            work.onceFlushed(work::release);
        } else {
            work.release();
        }
    }

    private LogCreations.Waiter waiter() {
        if (replica().follows()) {
            return LogCreations.Waiter.FOLLOWER;
        }
        return replica().leads() ? LogCreations.Waiter.LEADER : LogCreations.Waiter.WITHOUT_ROLE;
    }

    /** R6.40: creates the successor of this partition, which starts with an empty log and the same metadata. */
    public PartitionHost anew() {
        PartitionHost successor = create(
                partition.id(),
                partition.name(),
                partition.loop(),
                directory(),
                partition.settings(),
                partition.replicaSettings());
        successor.pointer(pointer);
        successor.metadata(metadata, partition.settings());
        return successor;
    }

    // ---- state ----

    public PartitionId id() {
        return partition.id();
    }

    public LogName name() {
        return partition.name();
    }

    /** True if the topic was deleted, and can be restored. */
    public boolean hidden() {
        return partition.hidden();
    }

    /** Returns the size, and the rates of the {@code sinceMs} that have passed since the last call. */
    public QuorumQuery.ReplicaLoad takeLoad(long sinceMs) {
        return partition.takeLoad(sizeInBytes(), sinceMs);
    }

    /** May be called on any thread. */
    public long highWatermark() {
        return partition.highWatermark();
    }

    /** The last stable offset of this replica, whether it leads or not (T3.9); 0 before the log is open. */
    public long stableOffset() {
        return partition.stableOffset();
    }

    /** The size of the log in bytes; 0 before it is open. */
    public long sizeInBytes() {
        return log() == null ? 0 : log().sizeInBytes();
    }

    /** Number of offsets by which the log ends below its high watermark: a follower still has to fetch them. */
    public long offsetLag() {
        return log() == null ? 0 : Math.max(0, highWatermark() - log().logEndOffset());
    }

    /** Returns the age of the oldest write that is not synced, in milliseconds; 0 if there is none. */
    public long unsyncedForMs() {
        return writer.syncs.unsyncedForMs();
    }

    /** Passes each producer that the log remembers to {@code each}; none before the log is open. */
    public void producers(BiConsumer<Long, ProducerState> each) {
        if (log() != null) {
            log().producers().forEach(each);
        }
    }

    /** Last metadata applied; null before the first. */
    public PartitionState state() {
        return replica() == null ? null : replica().state();
    }

    /** Null before the log is open. */
    public Replica replica() {
        return partition.replica();
    }

    /** Null before the log is open. Callers must not change the log: only the parts of this partition do. */
    public SegmentLog log() {
        return partition.log();
    }

    /** True if all work waits for the creation of the log among many others, which can take seconds. */
    public boolean opensLate() {
        LoopServices loop = partition.loop();
        return paused()
                && (log() == null || work.awaitsFiles())
                && !failed()
                && (loop.holdsOpenings() || loop.creations(directory()).crowded());
    }

    /** True while all work waits for blocking work on another thread. */
    public boolean paused() {
        return work.paused();
    }

    /** Runs {@code task} after the work that is waiting, also if the partition stops meanwhile. */
    public void afterPause(Runnable task) {
        work.run(task, task);
    }

    /** True if records of clients are refused because the disk lacks room (G2.7). */
    public boolean lacksRoom() {
        return partition.directory().room().low();
    }

    /** Why this partition has failed; null if it has not. */
    public String outOfService() {
        return end.outOfService();
    }

    /** True if this partition refuses all work: it has failed, or it was removed or closed. */
    public boolean failed() {
        return work.stopped();
    }

    /** Returns the partition's row for the status of a mirror; null unless this broker leads it and has taken up that role. */
    public MirrorProgress progress() {
        return mirror.progress();
    }

    // ---- parts ----

    /** Produce and DeleteRecords requests of clients. */
    public ClientWrites writes() {
        return writes;
    }

    /** Transactional batches and markers. */
    public TransactionWrites transactions() {
        return transactions;
    }

    /** Fetches of consumers and followers, and queries about offsets. */
    public PartitionReads reads() {
        return reads;
    }

    /** Access for a coordinator that keeps its state in this partition. */
    public CoordinatorAccess coordinator() {
        return coordinator;
    }

    /** Periodic maintenance of the log. */
    public LogUpkeep upkeep() {
        return upkeep;
    }

    public LogCompaction compaction() {
        return compaction;
    }

    /** Access for the uploads of the cold tier. The first call creates it. */
    public LogTier tier() {
        if (tier == null) {
            tier = new LogTier(partition, writer, upkeep, damage, compaction);
        }
        return tier;
    }

    /** Returns null unless this broker leads the partition, and that has or had the tier. */
    public TierStatus tierStatus() {
        return tier == null ? null : tier.status();
    }

    public LogScrub scrub() {
        return scrub;
    }

    /** Finds records that the disk has damaged. */
    public DamageWatch damage() {
        return damage;
    }

    /** The part that the {@link LoopServices} call back. */
    public Turn turn() {
        return turn;
    }

    // ---- events ----

    /** Follows a deletion or a restore of the topic at once, also while the partition waits or has failed. */
    public void name(LogName name) {
        if (!name.equals(name())) {
            stopMoving();
            partition.rename(name);
        }
    }

    /** Passes an event to the replica, after the work that is already waiting. */
    public void receive(ReplicaEvent event) {
        work.tell(event);
    }

    /** Passes new metadata to the replica. A leader epoch begins once all records appended before it count. */
    public void metadata(ReplicaEvent.MetadataChanged changed, TopicSettings settings) {
        boolean first = metadata == null;
        metadata = changed;
        settings(settings);
        work.add(new Work() {
            @Override
            public boolean afterWrite() {
                return true;
            }

            @Override
            public ReplicaEvent run() {
                partition.loop().rosterChanged();
                log().origin().update(changed.state().copy());
                return !replica().beginsEpoch(changed.state()) || writer.syncs.allCounts(this) ? changed : null;
            }
        });
        work.run(transactions::review);
        if (first) {
            // Recovery may have found damaged records.
            work.run(damage::tell);
        }
    }

    /** The last pointer of the tier that was received; {@link TierPointer#NONE} if there was none. */
    public TierPointer pointer() {
        return pointer;
    }

    /** Applies a pointer of the tier. It comes before the metadata of the same image, so a new leader knows it (H8). */
    public void pointer(TierPointer newer) {
        if (!newer.equals(pointer)) {
            pointer = newer;
            work.run(() -> partition.pointer(newer));
            upkeep.pointerMoved(newer);
        }
    }

    /** Passes the base of the pointer's manifest to a replica that {@link Replica#awaitsBase} in that epoch. */
    public void continueAt(LogBase base, int leaderEpoch) {
        following.offer(base, leaderEpoch, 0);
    }

    /** Applies the configuration of the topic, from the next batch on. */
    public void settings(TopicSettings settings) {
        work.run(new SettingsChange(partition, writer.syncs, settings));
    }

    // ---- directories ----

    /** May be called on any thread. */
    public LogDirectory directory() {
        return partition.directory();
    }

    /** Begins to move the log (D9). {@code ended} runs when the log has arrived, or stays. */
    public void moveTo(LogDirectory target, String name, Runnable ended) {
        Check.that(move() == null && target != directory(), "a log has one move, to another directory: %s", name());
        move = new LogMove(partition, writer.syncs, damage, target, ended);
        move.start(name);
    }

    /** Null unless the log is being moved. */
    public LogMove move() {
        move = move == null || move.hasEnded() ? null : move;
        return move;
    }

    /** Returns false if a move can no longer be cancelled. */
    public boolean stopMoving() {
        return move() == null || move.cancel();
    }

    /** D2: returns true if the log is at that site and stays there. Cancels a move that leads elsewhere. */
    public boolean keepsTo(Site site) {
        return site.names(directory().id())
                && (move() == null || site.names(move.target().id()) || stopMoving());
    }

    /** D5: ends the partition if it needs a directory that has failed, and returns true then. */
    public boolean endIfOffline() {
        boolean offline = move() != null && move.breaks() || directory().failed();
        if (offline) {
            stopMoving();
            end.offline();
        }
        return offline;
    }

    // ---- the end ----

    /**
     * Removes a partition that was deleted or moved away: its waiting requests fail, then its log is removed. Call this
     * once.
     *
     * @param left called when the log was removed, or could not be removed
     */
    public void remove(Removal removal, Runnable left) {
        stopMoving();
        following.remove();
        whenGone = end.remove(removal).thenApply(removed -> {
            left.run();
            return removed;
        });
    }

    /** Null before {@link #remove}. Completes with true when the log was removed, with false if that failed. */
    public CompletableFuture<Boolean> whenGone() {
        return whenGone;
    }

    /**
     * Writes, syncs and closes the log for an orderly stop. Completes {@code done} with true if all of that succeeded,
     * else with false.
     */
    public void close(CompletableFuture<Boolean> done) {
        stopMoving();
        end.close(done);
    }

    /** B25: tells the replica that a loop has stood still in writes for that many milliseconds. */
    public void loopStood(long ms) {
        work.tell(new ReplicaEvent.Tick(ms));
    }
}
