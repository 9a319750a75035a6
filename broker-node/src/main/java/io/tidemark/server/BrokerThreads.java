package io.tidemark.server;

import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.node.Threads;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads of a broker for work that may block, which must not run on an event loop. They are never interrupted: an
 * interrupt during a file operation closes the file's channel for all its users.
 */
final class BrokerThreads {
    private static final int BLOCKING = 16;
    private static final int READERS = 4;
    private static final int SYNCS = 8;
    private static final long PATIENCE_MS = 10_000;
    private static final long LOOK_MS = 100;

    /** Periodic jobs are due at multiples of this time, so that they share their thread's wake-ups. */
    private static final long STEP_NANOS = 100_000_000;

    private static final ThreadLocal<Boolean> FLUSHING = ThreadLocal.withInitial(() -> false);

    private final String prefix;
    private final long createdNanos = System.nanoTime();
    private volatile long patienceMs = PATIENCE_MS;
    private final ThreadPoolExecutor blocking;
    private final ThreadPoolExecutor flushes;
    private final ThreadPoolExecutor readers;
    private final ThreadPoolExecutor syncs;
    private final ThreadPoolExecutor frames;
    private final ThreadPoolExecutor journalFiles;
    /** A thread of its own, so that ISR changes never wait for a checkpoint. */
    private final ScheduledThreadPoolExecutor isrChanges;

    private final ScheduledThreadPoolExecutor scheduler;
    private final ScheduledThreadPoolExecutor cleaner;

    /** @param prefix begins the names of the threads, which start at their first task */
    BrokerThreads(String prefix) {
        this.prefix = prefix;
        this.blocking = pool(BLOCKING, "blocking");
        this.flushes = pool(SYNCS, "flush");
        this.syncs = pool(SYNCS, "sync");
        this.frames = pool(1, "journal");
        this.journalFiles = pool(1, "journal-files");
        // Each of these tasks starts the next one, also during a stop.
        frames.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        journalFiles.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        this.readers = pool(READERS, "reader");
        this.isrChanges = new ScheduledThreadPoolExecutor(
                1, Threads.numberedDaemons(prefix + "isr"), new ThreadPoolExecutor.DiscardPolicy());
        this.scheduler = new ScheduledThreadPoolExecutor(
                1, Threads.numberedDaemons(prefix + "scheduler"), new ThreadPoolExecutor.DiscardPolicy());
        scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        this.cleaner = new ScheduledThreadPoolExecutor(
                1, Threads.numberedDaemons(prefix + "cleaner"), new ThreadPoolExecutor.DiscardPolicy());
        cleaner.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** For the creation, deletion and roll of logs. */
    Executor blocking() {
        return blocking;
    }

    /** No roll queues behind the syncs in the background, and no acknowledgement behind the creation of many logs. */
    LogDirectory.Workers workers() {
        return new LogDirectory.Workers(blocking, this::flush, syncs, readers);
    }

    Journal.Threads journal() {
        return new Journal.Threads(frames, journalFiles, System::nanoTime);
    }

    private void flush(Runnable sync) {
        flushes.execute(() -> {
            FLUSHING.set(true);
            sync.run();
        });
    }

    /** True on a thread for the syncs that nothing waits for. However long they take, they make no broker slow. */
    static boolean flushing() {
        return FLUSHING.get();
    }

    /** Returns the same threads once more, for one of several disks (D1). */
    BrokerThreads forDisk(int number) {
        return new BrokerThreads(prefix + "disk-" + number + "-");
    }

    /** Lets every stop return at once, because threads may hang in a disk that has failed. */
    void impatient(boolean value) {
        patienceMs = value ? 0 : PATIENCE_MS;
    }

    /** For reads from disk. */
    Executor readers() {
        return readers;
    }

    Executor isrChanges() {
        return isrChanges;
    }

    /** Runs {@code work} after {@code firstMs}, and then {@code periodMs} after the end of each run, within half a step. */
    void every(long firstMs, long periodMs, Runnable work) {
        repeat(TimeUnit.MILLISECONDS.toNanos(firstMs), TimeUnit.MILLISECONDS.toNanos(periodMs), work);
    }

    private void repeat(long delayNanos, long periodNanos, Runnable work) {
        scheduler.schedule(
                () -> {
                    work.run();
                    repeat(inStep(periodNanos, System.nanoTime() - createdNanos), periodNanos, work);
                },
                delayNanos,
                TimeUnit.NANOSECONDS);
    }

    /** Returns the delay to the step nearest to the end of the period. A period that is no multiple of a step is kept. */
    private static long inStep(long periodNanos, long nowNanos) {
        long pastStep = (nowNanos + STEP_NANOS / 2) % STEP_NANOS - STEP_NANOS / 2;
        return periodNanos % STEP_NANOS == 0 ? periodNanos - pastStep : periodNanos;
    }

    /** Like {@link #every}, on a thread that never waits for the disk. {@code work} must not block either. */
    void punctually(long periodMs, Runnable work) {
        isrChanges.scheduleWithFixedDelay(work, periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    /** Runs a task on the thread for compaction after a delay, unless that thread has been stopped. */
    void onCleaner(long delayNanos, Runnable task) {
        cleaner.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    /** Returns true if the thread for compaction has ended. */
    boolean stopCleaner() {
        stop(cleaner);
        return cleaner.isTerminated();
    }

    /** Ends the periodic work, after the run in progress has finished. */
    void stopPeriodicWork() {
        stop(scheduler);
    }

    /** Ends all threads: drops queued tasks and lets running ones finish. */
    void stop() {
        stop(scheduler);
        stop(cleaner);
        stop(blocking);
        stop(flushes);
        stop(syncs);
        stop(frames);
        stop(journalFiles);
        stop(readers);
        stop(isrChanges);
    }

    private void stop(ThreadPoolExecutor pool) {
        pool.getQueue().clear();
        pool.shutdown();
        try {
            long waitedMs = 0;
            while (waitedMs < patienceMs && !pool.awaitTermination(LOOK_MS, TimeUnit.MILLISECONDS)) {
                waitedMs += LOOK_MS;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private ThreadPoolExecutor pool(int threads, String purpose) {
        return new ThreadPoolExecutor(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Threads.numberedDaemons(prefix + purpose));
    }
}
