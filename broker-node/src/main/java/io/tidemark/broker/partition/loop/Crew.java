package io.tidemark.broker.partition.loop;

import io.tidemark.broker.latency.LoopWatch;
import io.tidemark.broker.partition.LoopServices;
import io.tidemark.broker.storage.log.RecentWrites;
import io.tidemark.model.MonoTime;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs the {@link PartitionLoop}s of one thread as if they were one: they have one time, call each other directly, and
 * share the first one's fetches. Each call of {@link #runOnce} is one turn, in which all of them take each step before
 * the next step begins:
 *
 * <pre>
 *   1. runs the tasks that were posted: metadata, answers of the controllers, results of blocking work
 *   2. runs the timers that are due
 *   3. writes all batches staged since the last turn, with one gathering write per partition
 *   4. runs the tasks of atTurnEnd: waiting fetches are answered; back to step 3 if they staged something
 *   5. hands these writes to the journal, and starts the syncs of the logs that it does not serve; creates new logs;
 *      starts the background syncs that are due
 *   6. lets the followers send their next fetches; stores the writes that segments have held back for long enough
 * </pre>
 *
 * So everything that arrives within one turn shares a write, a wake-up of each reader and a fetch. Requests do not wait
 * for a turn: the host passes them to the partitions as it reads them, and then calls {@link #runOnce}.
 */
final class Crew implements HostedLoop {
    /** Holds what belongs to a thread and outlasts its crews. A loop keeps it for the thread on which it is the first. */
    static final class ThreadState {
        /** Null if the thread keeps no copies of its writes. */
        private final RecentWrites recentWrites;

        LoopWatch stalls = LoopWatch.none();

        /** Null until a crew has run. */
        volatile Thread thread;

        ThreadState(int recentBytes) {
            this.recentWrites = recentBytes == 0 ? null : new RecentWrites(recentBytes);
        }
    }

    /** The most segments whose held writes one turn stores, so that thousands of quiet logs do not hold up a loop together. */
    private static final int MOST_STORED = 64;

    private final PartitionLoop[] loops;
    private final ThreadState state;

    /** The time of the current turn. */
    MonoTime now;

    /** The leader epochs that have begun in this turn. */
    int newEpochs;

    /** The only loop that may run while the crew is being formed; null afterwards. */
    private PartitionLoop settling;

    private boolean deferred;

    Crew(List<PartitionLoop> loops, MonoTime now) {
        this.loops = loops.toArray(PartitionLoop[]::new);
        this.state = this.loops[0].threadState;
        this.now = now;
    }

    /** Lets these loops run together on the calling thread. */
    static Crew form(List<PartitionLoop> loops, MonoTime now) {
        Crew crew = new Crew(loops, now);
        crew.refresh(now);
        for (PartitionLoop loop : loops) {
            loop.join(crew, loops.getFirst());
            if (loop.threadState != crew.state && loop.threadState.recentWrites != null) {
                loop.threadState.recentWrites.storeAll();
            }
        }
        crew.settle();
        return crew;
    }

    /** Notes that the crew runs on the calling thread, and returns its new time. */
    MonoTime refresh(MonoTime time) {
        if (!runsOnThisThread()) {
            state.thread = Thread.currentThread();
        }
        now = time;
        return time;
    }

    boolean runsOnThisThread() {
        return state.thread == Thread.currentThread();
    }

    RecentWrites recentWrites() {
        return state.recentWrites;
    }

    LoopWatch stalls() {
        return state.stalls;
    }

    /** Returns one loop's part of a limit for the work of a turn. */
    int shareOf(int limit) {
        return Math.max(1, limit / loops.length);
    }

    /**
     * Runs the tasks that the loops have sent each other while they had different threads. A direct call would otherwise
     * overtake them, and so a producer's batch could overtake its last one.
     */
    private void settle() {
        do {
            deferred = false;
            for (PartitionLoop loop : loops) {
                settling = loop;
                loop.work.runAllPosted();
            }
        } while (deferred);
        settling = null;
    }

    boolean settled() {
        return settling == null;
    }

    /** True if a task for that loop may run at once. Otherwise the caller must post it. */
    boolean runsAtOnce(PartitionLoop loop) {
        if (settling == null || settling == loop) {
            return true;
        }
        deferred = true;
        return false;
    }

    @Override
    public void separate() {
        for (PartitionLoop loop : loops) {
            loop.leaveCrew();
        }
    }

    @Override
    public void runOnce(MonoTime time) {
        refresh(time);
        newEpochs = 0;
        for (PartitionLoop loop : loops) {
            loop.work.runPosted(this);
        }
        for (PartitionLoop loop : loops) {
            loop.work.runTimers(this);
        }
        do {
            for (PartitionLoop loop : loops) {
                loop.work.writeStaged();
            }
            for (PartitionLoop loop : loops) {
                loop.work.runTurnEnd();
            }
        } while (anyStaged());
        for (PartitionLoop loop : loops) {
            loop.due.begin(now.ms());
        }
        loops[0].fetchers().endOfTurn(now);
        storeHeldWrites();
        for (PartitionLoop loop : loops) {
            loop.endTurn();
        }
    }

    /** Ends after a slow write, so that the loops get a turn before the next. */
    private void storeHeldWrites() {
        for (int i = 0; state.recentWrites != null && i < MOST_STORED; i++) {
            MonoTime begun = state.recentWrites.nextDeadlineMs() <= now.ms() ? loops[0].refreshTime() : now;
            Path directory = state.recentWrites.storeDue(begun.ms());
            if (directory == null) {
                return;
            }
            long tookMs = loops[0].refreshTime().since(begun);
            state.stalls.wrote(directory, tookMs * 1_000_000);
            if (tookMs > LoopServices.USUAL_WRITE_MS) {
                loops[0].wroteSlowly(tookMs);
                return;
            }
        }
    }

    private boolean anyStaged() {
        for (PartitionLoop loop : loops) {
            if (loop.work.hasStaged()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public MonoTime nextDeadline() {
        long next = state.recentWrites == null ? Long.MAX_VALUE : state.recentWrites.nextDeadlineMs();
        for (PartitionLoop loop : loops) {
            next = Math.min(next, loop.work.timers.nextDeadlineMs());
            next = Math.min(next, Math.min(loop.fetchers().nextDeadlineMs(), loop.due.nextDeadlineMs()));
        }
        return next == Long.MAX_VALUE ? null : new MonoTime(next);
    }
}
