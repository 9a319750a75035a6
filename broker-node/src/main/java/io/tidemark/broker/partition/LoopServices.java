package io.tidemark.broker.partition;

import io.tidemark.broker.latency.LoopWatch;
import io.tidemark.broker.partition.remote.RemoteCache;
import io.tidemark.broker.partition.traffic.Tally;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.RecentWrites;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * A partition gets its time, timers and counters from the loop that drives it. Only that loop calls these methods, but
 * any thread may call {@link #post}, {@link #postOpening} and {@link #postTimed}.
 */
public interface LoopServices {
    /** A write that takes longer is reported with {@link #wroteSlowly}. */
    long USUAL_WRITE_MS = 20;

    /** A task that runs at a set time. */
    interface Timer {
        /** May also be called after the task has run. */
        void cancel();
    }

    /** The time of the current turn of the loop. */
    MonoTime now();

    /** Reads the clock, and makes that the time of the rest of the turn. */
    MonoTime refreshTime();

    /** Runs {@code task} on this loop, in the order of the calls. May be called on any thread. */
    void post(Runnable task);

    /** Like {@link #post}, for the first work of a new partition. Other work may overtake it. */
    void postOpening(Runnable opening);

    /** True while those openings wait, so that the creation of a large topic is answered first. */
    boolean holdsOpenings();

    /** Like {@link #post}, and tells the task for how many milliseconds it has waited for the loop. */
    void postTimed(LongConsumer task);

    /** Returns the copies of the newest writes of this loop's thread; null if it keeps none. */
    RecentWrites recentWrites();

    LogCreations creations(LogDirectory directory);

    /** Called in a turn in which a partition may get another role or leader. */
    void rosterChanged();

    /** Runs {@code task} at {@code atMs}, monotonic milliseconds. */
    Timer at(long atMs, Runnable task);

    /** Returns an identifier for a waiting request or reader, unique in this process. */
    long nextToken();

    Tally tally();

    /** Returns the counters for one topic, which the partitions of that topic on this loop share. */
    Tally tally(String topic);

    /**
     * Logs an event that can affect many partitions at the same time. If there are too many such lines, the rest are
     * logged at debug level.
     */
    void log(LogName partition, Supplier<String> text);

    /** Counts a new leader epoch. False if this turn has had so many that it should be stored only with its first batch. */
    boolean storesEpochAtOnce();

    PartitionPorts ports();

    /** Runs syncs that acknowledgements wait for. Those of one turn start together, after all its writes. */
    Executor syncs(LogDirectory directory);

    /** Returns this loop's link to the journal of that directory; null if it has none. */
    JournalLink journal(LogDirectory directory);

    /** Returns the schedule of the syncs that nothing waits for; null if unsynced writes may be of any age (G2.9). */
    BackgroundSyncs backgroundSyncs(LogDirectory directory);

    /**
     * Notes a slow write, and tells the partitions of all loops in their next turn (B25). Each may have waited for it,
     * because the connection of one of its followers may lie on this loop.
     */
    void wroteSlowly(long tookMs);

    /** Returns the watch of this loop's thread, which records how long writes and blocking work have held up requests. */
    LoopWatch stalls();

    Fetchers fetchers();

    /** Returns null if this loop cannot copy from other clusters. */
    MirrorSources sources();

    /** Returns the cache for cold reads; null if this broker has no store. */
    RemoteCache cache();

    TransactionLinks transactions();

    /** Notifies readers, each on its own loop, that the partition may have something new for them. */
    void notifyWatchers(long[] tokens, PartitionId id, boolean data);

    /** Requests a call of {@link Turn#writeStaged} at the end of this turn of the loop, because a batch was staged. */
    void stagedIn(Turn partition);

    /**
     * Requests a call of {@link Turn#feedReached} after each new cluster image, because a request was sent to the
     * controllers.
     */
    void awaitsFeed(Turn partition);

    /** R6.40: sets the log of the partition aside and replaces the partition by a successor with an empty log. */
    void beginAnew(Turn partition);
}
