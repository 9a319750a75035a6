package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.core.replica.Effects;
import io.tidemark.broker.core.replica.LogFacts;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.core.replica.Role;
import io.tidemark.broker.latency.BatchStamper;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.Tally;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.directory.Claim;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.RecentHighWatermarks;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.NewSegment;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SegmentSwap;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.TierPointer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that all parts of one partition share: its name, loop and settings, its replica and log, its {@link
 * WorkOrder}, and the queue of effects that the replica has returned and {@link Turn} has not carried out yet.
 *
 * <p>Called on the partition loop only, except for reading the high watermark.
 */
final class OpenPartition {
    /** One logger for all messages about partitions. */
    static final Logger LOG = LoggerFactory.getLogger(OpenPartition.class.getPackageName());

    private final PartitionId id;
    private volatile LogDirectory directory;
    private volatile Claim claim;
    /** True while the log is copied to another directory. */
    boolean moving;
    /** False while a new log has no files, and if their creation has failed. */
    boolean hasFolder = true;

    /** The way in which the last write became durable. */
    Cause syncCause = Cause.SYNC;
    /** As in the metadata; the folder follows. */
    private volatile LogName name;

    private final LoopServices loop;
    private final ReplicaSettings replicaSettings;
    private final WorkOrder work;
    final BatchStamper stamper = new BatchStamper();
    final LogHold hold = new LogHold(this);
    private Tally topicTally;
    /** The bytes that clients have written and read since the last {@link #takeLoad}. */
    private long bytesIn;

    private long bytesOut;
    private final ArrayDeque<Effect> wanted = new ArrayDeque<>(4);
    private TopicSettings settings;
    private TierPointer pointer = TierPointer.NONE;
    /** Null until the log is open, like the log. */
    private Replica replica;

    private RecentHighWatermarks.Entry recent;

    private SegmentLog log;
    /** Null before the first cold read. */
    private RemoteReads remote;

    /** The producers of the log that the {@link ProducerRoom} knows of; negative once the partition has ended. */
    private int countedProducers;

    private boolean told;
    private volatile long highWatermark;
    private long stableOffset;

    OpenPartition(
            PartitionId id,
            LogName name,
            Claim claim,
            LoopServices loop,
            LogDirectory directory,
            TopicSettings settings,
            ReplicaSettings replicaSettings) {
        this.id = id;
        this.name = name;
        this.claim = claim;
        this.directory = directory;
        this.loop = loop;
        this.settings = settings;
        this.replicaSettings = replicaSettings;
        this.work = new WorkOrder(
                loop::post, task -> directory().workers().blocking().execute(task));
        this.topicTally = hidden() ? new Tally() : loop.tally(name.topic());
    }

    void opened(OpenedLog opened) {
        log = opened.log();
        highWatermark = opened.highWatermark();
        recent = directory.logs().recentHighWatermark(id);
        LogFacts facts = new LogFacts(
                log.localStartOffset(),
                log.cleaned().completeFrom(),
                recent.offset(),
                offset -> log.transactions().firstUnstable(offset),
                log.cleaned()::settlement,
                log::epochGuesses);
        replica = new Replica(
                id,
                replicaSettings,
                log.logStartOffset(),
                log.logEndOffset(),
                opened.highWatermark(),
                log.epochs(),
                facts);
        stableOffset = replica.stableOffset();
        countProducers();
    }

    /** Brings the broker's count of producers up to date (B44). The partition must not be paused. */
    void countProducers() {
        int producers = log.producers().size();
        if (producers != countedProducers && countedProducers >= 0) {
            loop.ports().producers().add(producers - countedProducers);
            countedProducers = producers;
        }
    }

    /** Takes the producers of a partition that ends out of the broker's count. */
    void uncountProducers() {
        if (countedProducers > 0) {
            loop.ports().producers().add(-countedProducers);
        }
        countedProducers = -1;
    }

    /** Counts for the topic, and for all topics together. */
    void count(Counted what, long number) {
        loop.tally().add(what, number);
        countForTopic(what, number);
    }

    /** Counts for the topic only: the handler of a request has counted for all topics together. */
    void countForTopic(Counted what, long number) {
        topicTally.add(what, number);
        bytesIn += what == Counted.BYTES_IN ? number : 0;
        bytesOut += what == Counted.BYTES_OUT ? number : 0;
    }

    QuorumQuery.ReplicaLoad takeLoad(long bytes, long sinceMs) {
        QuorumQuery.ReplicaLoad load =
                new QuorumQuery.ReplicaLoad(id, bytes, 1_000 * bytesIn / sinceMs, 1_000 * bytesOut / sinceMs);
        bytesIn = 0;
        bytesOut = 0;
        return load;
    }

    Claim claim() {
        return claim;
    }

    void rename(LogName other) {
        name = other;
        topicTally = hidden() ? new Tally() : loop.tally(other.topic());
        followName();
    }

    private void followName() {
        Executor blocking = directory.workers().blocking();
        directory.logs().rename(claim, name, task -> loop.post(() -> blocking.execute(task)));
    }

    LogDirectory directory() {
        return directory;
    }

    /** D9: the log is in that directory from now on. */
    void movedTo(LogDirectory target, Claim there) {
        long committed = recent.offset();
        directory = target;
        claim = there;
        recent = target.logs().recentHighWatermark(id);
        recent.moved(committed);
        followName();
    }

    boolean hidden() {
        return HiddenName.is(name.topic());
    }

    PartitionId id() {
        return id;
    }

    LogName name() {
        return name;
    }

    LoopServices loop() {
        return loop;
    }

    WorkOrder work() {
        return work;
    }

    ReplicaSettings replicaSettings() {
        return replicaSettings;
    }

    TopicSettings settings() {
        return settings;
    }

    void settings(TopicSettings newer) {
        settings = newer;
        log.settings(newer.log());
    }

    /** The last pointer of the tier that was applied; {@link TierPointer#NONE} if there was none. */
    TierPointer pointer() {
        return pointer;
    }

    void pointer(TierPointer newer) {
        pointer = newer;
    }

    Replica replica() {
        return replica;
    }

    SegmentLog log() {
        return log;
    }

    /**
     * Returns the offset below which clients read from the store. Local segments below the pointer's local start may have a
     * value whose tombstone compaction has removed from the store (H20). Later segments may lack the tombstone of a value
     * that a less compacted replica has uploaded (H22).
     */
    long coldEnd() {
        long purgedTo = pointer().isEmpty() ? 0 : log.cleaned().settlement().purgedTo();
        if (purgedTo > pointer().settlement().settledTo()
                && purgedTo <= pointer().remoteEnd()) {
            return Math.max(purgedTo, Math.max(log.localStartOffset(), pointer().localStart()));
        }
        return Math.max(
                log.localStartOffset(), pointer().compactedTo() > 0 ? pointer().localStart() : 0);
    }

    RemoteReads remote() {
        if (remote == null) {
            remote = new RemoteReads(this);
        }
        return remote;
    }

    boolean hasReadStore() {
        return remote != null;
    }

    boolean leadsIn(int leaderEpoch) {
        return replica.takesWrites() && replica.state().leaderEpoch() == leaderEpoch;
    }

    /** May be called on any thread. */
    long highWatermark() {
        return highWatermark;
    }

    void highWatermark(long mark) {
        highWatermark = mark;
        recent.moved(mark);
        log.transactions().highWatermarkMoved(mark);
        stableOffset = replica.stableOffset();
    }

    /** While the partition is paused its log belongs to another thread, and the last known value is returned. */
    long stableOffset() {
        return replica == null || work.paused() ? Math.min(stableOffset, highWatermark) : replica.stableOffset();
    }

    /**
     * Puts a new segment in the place of its originals (G1.52). Called {@link WorkOrder#betweenSwaps}.
     *
     * @param then receives false if the log has changed meanwhile, or if the disk has failed
     */
    void swap(NewSegment segment, long cleanedTo, Consumer<Boolean> then) {
        Optional<SegmentSwap> swap = log.cleaned().swap(segment, cleanedTo);
        if (swap.isEmpty()) {
            then.accept(false);
            return;
        }
        work.swap(swap.get()::run, problem -> {
            try {
                if (problem == null) {
                    log.cleaned().completed(swap.get(), directory.workers().blocking());
                } else {
                    work.fail(problem);
                }
            } finally {
                then.accept(problem == null);
            }
        });
    }

    /** Runs a task on a reader thread. {@code then} receives on the loop what it has thrown, or null. */
    void read(WorkOrder.Blocking task, Consumer<Throwable> then) {
        directory.workers().readers().execute(() -> {
            Throwable problem = WorkOrder.problemOf(task);
            loop.post(() -> then.accept(problem));
        });
    }

    /** Wraps blocking work that requests wait for. Its time from now on, if that is long, is kept as a stall. */
    WorkOrder.Blocking timed(Cause cause, WorkOrder.Blocking task) {
        long from = System.nanoTime();
        return () -> {
            task.run();
            loop.stalls().ended(cause, name, directory.path(), from, System.nanoTime());
        };
    }

    /** Keeps a wait that has just ended as a stall, if it was long. */
    void waited(Cause cause, long ms) {
        if (ms > 1) {
            long now = System.nanoTime();
            loop.stalls().ended(cause, name, directory.path(), now - ms * 1_000_000, now);
        }
    }

    /**
     * Notes the follower that holds back the high watermark, before an event or a fetch that may move it.
     *
     * @param fetcher the follower whose fetch that is; -1 for an event
     */
    void noteAwaited(int fetcher) {
        Role.Holdup holdup = replica.role().holdup(loop.now());
        int follower = holdup == null ? fetcher : holdup.follower();
        boolean ownSync = follower < 0 && settings.log().disk().synced();
        stamper.awaited(ownSync ? syncCause : Cause.FOLLOWER, follower, holdup == null ? 0 : holdup.ms());
    }

    // ---- effects ----

    /** Queues the effects of an event or a fetch before all that are left of earlier events. */
    void want(Effects effects) {
        told = true;
        List<Effect> list = effects.list();
        for (int i = list.size() - 1; i >= 0; i--) {
            wanted.addFirst(list.get(i));
        }
    }

    /**
     * True if the replica has received an event or a follower's fetch since the last call. Its next deadline may then have
     * changed.
     */
    boolean takeTold() {
        boolean before = told;
        told = false;
        return before;
    }

    /** Puts back an effect, to be carried out again before all others. */
    void wantAgain(Effect effect) {
        wanted.addFirst(effect);
    }

    /** Removes and returns the next effect; null if there is none. */
    Effect nextWanted() {
        return wanted.isEmpty() ? null : wanted.poll();
    }

    void wantNothing() {
        wanted.clear();
    }
}
