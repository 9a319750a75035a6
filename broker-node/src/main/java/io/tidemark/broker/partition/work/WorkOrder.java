package io.tidemark.broker.partition.work;

import io.tidemark.broker.core.replica.ReplicaEvent;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Runs the work of one partition in order, one piece at a time. A piece of work may return an event for the replica. It
 * ends when the {@link Owner} has carried out everything that follows from that event; only then does the next one
 * begin.
 *
 * <p>Work that may block runs on another thread and pauses the partition: everything else waits until it is done. A
 * {@link #flush} and a {@link #swap} run on other threads, too, but do not pause the partition. Blocking work waits for
 * both to end, unless it can run beside them: on a busy disk they take seconds, and a follower that is paused for so long
 * leaves the ISR.
 *
 * <pre>
 *   Running  --hold, pause------&gt; Paused   --blocking work done--&gt; Running
 *   any      --stop-------------&gt; Stopped  (work is refused)
 * </pre>
 *
 * <p>Called on the partition loop only.
 */
public final class WorkOrder {
    /** Work that may block. */
    public interface Blocking {
        void run() throws IOException;
    }

    /** Blocking work that shares a thread with that of other partitions. */
    public interface Shared {
        /** Must not block. {@code done} receives what the work has thrown, or null, on any thread. */
        void begin(Executor threads, Consumer<Throwable> done);
    }

    /** Runs on the loop after blocking work. Returns an event for the replica, or null. */
    public interface Next {
        ReplicaEvent run() throws IOException;
    }

    /** Carries out what the work leads to; the partition does. */
    public interface Owner {
        /** Writes the batches that are staged in the log. */
        void write();

        /**
         * Passes the event, if it is not null, to the replica, and carries out all effects, unless one pauses the
         * partition.
         */
        void take(ReplicaEvent event);

        /** Called after each piece of work and everything that it led to. */
        void ended();

        /** Called if work has thrown {@code problem}, on this thread or another. The owner must call {@link #stop}. */
        void failed(Throwable problem);

        /** Called when the partition is no longer paused and the work that was waiting is done. */
        void resumed();
    }

    private final Executor loop;
    private final Executor blocking;
    private final ArrayDeque<Work> waiting = new ArrayDeque<>();
    /**
     * Work that was added by the work in progress. It runs before {@link #waiting}, as if it were part of the work that
     * added it.
     */
    private final ArrayDeque<Work> added = new ArrayDeque<>(2);

    private Owner owner;
    /** The work in progress, also while it pauses the partition; null if there is none. */
    private Work current;
    /** True while work runs further up the call stack, so that new work must be queued. */
    private boolean busy;

    private boolean paused;
    private boolean stopped;
    /** True if work is refused without waiting for the end of a pause. */
    private boolean abandoned;

    private boolean flushing;
    private boolean swapping;
    /** The work that waits for the swap in progress, in order. */
    private final ArrayDeque<Runnable> afterSwap = new ArrayDeque<>(0);
    /** Starts the blocking work that waits for the flush in progress; null if none waits. */
    private Runnable afterFlush;
    /** Speeds up the creation of the log's files; null unless that is pending. */
    private Runnable hurryCreation;
    /** Why the log's files could not be created; otherwise null. */
    private Throwable creationProblem;
    /** True while blocking work runs beside a flush or a swap. The log belongs to its thread then. */
    private boolean overtaking;
    /** Ends the flush and the swap that were done during such work. */
    private final ArrayDeque<Runnable> overtaken = new ArrayDeque<>(0);

    /**
     * @param loop runs tasks on the partition loop
     * @param blocking runs tasks that may block
     */
    public WorkOrder(Executor loop, Executor blocking) {
        this.loop = loop;
        this.blocking = blocking;
    }

    /** Must be called before the first work is added. */
    public void owner(Owner whose) {
        this.owner = whose;
    }

    public boolean paused() {
        return paused;
    }

    public boolean stopped() {
        return stopped;
    }

    public boolean flushing() {
        return flushing;
    }

    public boolean swapping() {
        return swapping;
    }

    public void stop() {
        stopped = true;
    }

    /** Stops, and refuses the waiting work at once: blocking work on a failed disk may never end. */
    public void abandon() {
        stopped = true;
        abandoned = true;
        goOn();
    }

    /** Reports a failure after which the partition cannot continue. */
    public void fail(Throwable problem) {
        owner.failed(problem);
    }

    /** The offset that the work in progress reads from the log; -1 if it reads none. */
    public long readsAt() {
        return current == null ? -1 : current.readsAt();
    }

    // ---- work ----

    public void add(Work work) {
        if (busy && !paused) {
            added.add(work);
        } else if (!paused && added.isEmpty() && waiting.isEmpty()) {
            runFrom(work);
        } else {
            waiting.add(work);
            goOn();
        }
    }

    /** Passes an event to the replica when its turn comes. */
    public void tell(ReplicaEvent event) {
        add(new Telling(event));
    }

    public void run(Runnable task) {
        run(task, () -> {});
    }

    /**
     * Runs {@code task} when its turn comes, or {@code ifStopped} if the partition has stopped. For rare work only; see
     * {@link Work}.
     */
    public void run(Runnable task, Runnable ifStopped) {
        add(new Work() {
            @Override
            public ReplicaEvent run() {
                task.run();
                return null;
            }

            @Override
            public void refuse() {
                ifStopped.run();
            }
        });
    }

    private void goOn() {
        if (!busy) {
            runFrom(next());
        }
    }

    /** Runs {@code first}, unless it is null, and then the queued work. */
    private void runFrom(Work first) {
        busy = true;
        try {
            for (Work work = first; work != null; work = next()) {
                begin(work);
            }
        } finally {
            busy = false;
        }
    }

    private Work next() {
        if (paused && !abandoned) {
            return null;
        }
        // Unlike poll, isEmpty does not touch the queue's array, which is rarely in the processor's cache.
        ArrayDeque<Work> queue = added.isEmpty() ? waiting : added;
        return queue.isEmpty() ? null : queue.poll();
    }

    private void begin(Work work) {
        if (!stopped && work.afterWrite()) {
            write();
            if (paused) {
                added.addFirst(work);
                return;
            }
        }
        if (stopped) {
            work.refuse();
            return;
        }
        current = work;
        ReplicaEvent event;
        try {
            event = work.run();
        } catch (IOException | RuntimeException e) {
            fail(e);
            current = null;
            work.refuse();
            return;
        }
        follow(event);
    }

    private void write() {
        try {
            owner.write();
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    /** Has the owner handle the event of the current work, and then ends that work, unless the partition is paused. */
    private void follow(ReplicaEvent event) {
        try {
            owner.take(event);
        } catch (RuntimeException e) {
            fail(e);
        }
        if (!paused) {
            end();
        }
    }

    private void end() {
        try {
            if (current != null) {
                current.end();
            }
            owner.ended();
        } catch (RuntimeException e) {
            fail(e);
        }
        current = null;
    }

    /** Fails the partition if {@code step} throws. The caller continues, because other work would wait forever. */
    private void safely(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    // ---- blocking work ----

    /**
     * Pauses the partition while {@code work} runs on another thread. Then {@code then} runs on the loop, and after it
     * the work that has been waiting.
     */
    public void pause(Blocking work, Next then) {
        hold();
        onceFlushed(elsewhere(work, then));
    }

    /** Like {@link #pause}, for work that needs no thread of its own. */
    public void pauseShared(Shared work, Next then) {
        hold();
        last(work, problem -> resume(problem, then));
    }

    /** Like {@link #pause}, for work that neither disturbs a flush or a swap nor depends on its result. */
    public void pauseAtOnce(Blocking work, Next then) {
        hold();
        overtaking = true;
        beside(blocking, work, problem -> {
            overtaking = false;
            while (!overtaken.isEmpty()) {
                overtaken.remove().run();
            }
            resume(problem, then);
        });
    }

    /** Like {@link #pause}, for work that may run beside a flush, but not beside a swap. */
    public void pauseBesideFlush(Blocking work, Next then) {
        if (swapping) {
            pause(work, then);
        } else {
            pauseAtOnce(work, then);
        }
    }

    /** Like {@link #pause}, on one of these threads, for work that touches no file and so waits for no flush. */
    public void compute(Executor threads, Blocking work, Next then) {
        hold();
        beside(threads, work, problem -> resume(problem, then));
    }

    /** Pauses the partition until a task of {@link #elsewhere} is done. The caller must start one. */
    public void hold() {
        paused = true;
    }

    /** Ends a {@link #hold} in place of such a task. Not to be called from within work. */
    public void release() {
        resume(null, () -> null);
    }

    /** Like {@link #release()}; {@code then} runs before the work that has been waiting. */
    public void release(Next then) {
        resume(null, then);
    }

    /** Runs {@code start} now, or when the flush and the swap in progress are done. */
    public void onceFlushed(Runnable start) {
        if (flushing || swapping) {
            afterFlush = start;
            hurryFiles();
        } else {
            start.run();
        }
    }

    /**
     * Returns a task that starts {@code work} on another thread. When the work is done, the partition, which must be
     * paused, resumes with {@code then}.
     */
    public Runnable elsewhere(Blocking work, Next then) {
        return () -> {
            if (creationProblem == null) {
                beside(blocking, work, problem -> resume(problem, then));
            } else {
                // The folder is half made, or belongs to something else.
                resume(creationProblem, then);
            }
        };
    }

    /**
     * Runs {@code work} on another thread when no flush is in progress, even after {@link #stop}. {@code then} receives
     * what it has thrown, or null.
     */
    public void last(Shared work, Consumer<Throwable> then) {
        onceFlushed(() -> work.begin(blocking, problem -> loop.execute(() -> then.accept(problem))));
    }

    private void beside(Executor threads, Blocking work, Consumer<Throwable> then) {
        threads.execute(() -> {
            Throwable problem = problemOf(work);
            loop.execute(() -> then.accept(problem));
        });
    }

    /**
     * Runs {@code sync} on one of these threads while the partition continues. {@code then} receives what it has thrown, or
     * null. One flush at a time.
     */
    public void flush(Executor threads, Blocking sync, Consumer<Throwable> then) {
        flushing = true;
        behind(threads, sync, problem -> {
            flushing = false;
            endedBeside(problem, then);
        });
    }

    /**
     * Like {@link #flush}, for the replacement (G1.50) or deletion (G2.4) of sealed segments. One swap at a time; a flush
     * may run too.
     */
    public void swap(Blocking swap, Consumer<Throwable> then) {
        swapping = true;
        behind(blocking, swap, problem -> swapped(problem, then));
    }

    private void swapped(Throwable problem, Consumer<Throwable> then) {
        swapping = false;
        endedBeside(problem, then);
        while (!swapping && !afterSwap.isEmpty()) {
            afterSwap.remove().run();
        }
    }

    /**
     * Notes that the log has no files yet. That counts as a swap until {@link #filesCreated}: the partition serves, and blocking
     * work waits.
     *
     * @param hurry runs when blocking work begins to wait
     */
    public void awaitFiles(Runnable hurry) {
        swapping = true;
        hurryCreation = hurry;
    }

    public boolean awaitsFiles() {
        return hurryCreation != null;
    }

    /** Moves the creation of the log's files ahead, if it is pending. */
    public void hurryFiles() {
        if (hurryCreation != null) {
            hurryCreation.run();
        }
    }

    /** @param problem what the creation has thrown, or null */
    public void filesCreated(Throwable problem) {
        creationProblem = problem;
        hurryCreation = null;
        swapped(problem, failure -> {
            if (failure != null) {
                fail(failure);
            }
        });
    }

    /** Like {@link #run(Runnable, Runnable)}, but not during a swap: so the task may start one. */
    public void betweenSwaps(Runnable task, Runnable ifStopped) {
        run(
                () -> {
                    if (swapping) {
                        afterSwap.add(() -> betweenSwaps(task, ifStopped));
                    } else {
                        task.run();
                    }
                },
                ifStopped);
    }

    /** Like {@link #beside}, but {@code then} may use the log: it waits for blocking work that has overtaken. */
    private void behind(Executor threads, Blocking work, Consumer<Throwable> then) {
        beside(threads, work, problem -> {
            if (overtaking) {
                overtaken.add(() -> then.accept(problem));
            } else {
                then.accept(problem);
            }
        });
    }

    private void endedBeside(Throwable problem, Consumer<Throwable> then) {
        Runnable start = null;
        if (!flushing && !swapping) {
            // Taken first, because the callback can start the next flush, and queue work behind that one.
            start = afterFlush;
            afterFlush = null;
        }
        safely(() -> then.accept(problem));
        if (start != null) {
            start.run();
        }
    }

    /** Returns what {@code work} has thrown, or null. This includes errors, which would otherwise go unnoticed. */
    public static Throwable problemOf(Blocking work) {
        try {
            work.run();
            return null;
        } catch (Throwable e) {
            return e;
        }
    }

    private void resume(Throwable problem, Next then) {
        paused = false;
        busy = true;
        try {
            if (problem != null) {
                fail(problem);
            }
            follow(stopped ? null : eventOf(then));
        } finally {
            busy = false;
        }
        goOn();
        if (!paused && !stopped) {
            safely(owner::resumed);
        }
    }

    private ReplicaEvent eventOf(Next then) {
        try {
            return then.run();
        } catch (IOException | RuntimeException e) {
            fail(e);
            return null;
        }
    }

    /** Passes one event to the replica. */
    private static final class Telling extends Work {
        private final ReplicaEvent event;

        private Telling(ReplicaEvent event) {
            this.event = event;
        }

        @Override
        public ReplicaEvent run() {
            return Objects.requireNonNull(event, "an event");
        }
    }
}
