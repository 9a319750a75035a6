package io.tidemark.broker.net;

import io.netty.channel.IoEventLoop;
import io.netty.util.concurrent.Future;
import io.tidemark.broker.latency.LoopCounts;
import io.tidemark.broker.latency.LoopWatch;
import io.tidemark.broker.partition.loop.HostedLoop;
import io.tidemark.model.MonoTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Runs the event loops of one thread in common turns. A turn runs their {@link HostedLoop}s, and then flushes the
 * connections that have unsent responses. It follows the reads of all sockets that were ready together, so that their
 * requests share its writes and fetches. A turn also follows each {@link #wake} (several wake-ups before a turn are
 * one), and runs at the deadline of the hosted loops.
 *
 * <p>Netty looks at its sockets only when it has no task left. So turns that wake each other give way to the sockets
 * every few milliseconds (X22). Used on its own thread only, unless a method says otherwise.
 */
final class LoopThread {
    static final long MOST_MS_WITHOUT_READS = 3;

    /** Reads that have taken this long get their turn without waiting for further sockets (X22). */
    private static final long MOST_NANOS_WITHOUT_TURN = 1_000_000;

    private final IoEventLoop netty;
    private final LoopCounts counts;
    private final Consumer<Throwable> onFailure;
    private final Runnable wokenTurn = this::takeWokenTurn;
    private final Runnable timedTurn = this::takeTimedTurn;
    private final Runnable turnAfterReads = this::takeTurnAfterReads;
    private final AtomicBoolean awake = new AtomicBoolean();
    private final AtomicBoolean probed = new AtomicBoolean();
    private final List<LoopHost.Flushable> written = new ArrayList<>();
    private final List<LoopHost> hosts = new ArrayList<>();

    /** Runs all hosted loops of this thread; null if there is none. */
    private HostedLoop hosted;

    /** Null until this thread has had a loop. */
    private volatile Thread thread;

    private boolean failed;

    /** True from a read until the turn that follows it. That turn serves every wake-up on this thread until then. */
    private boolean reading;

    /** When the first read since the last turn began. */
    private long readsBegunNanos;

    /** The time that turns have taken since the sockets were last known to be looked at. */
    private long busyMs;

    /** True while a turn waits for a look at the sockets. It serves all wake-ups and deadlines until then. */
    private boolean givingWay;

    private Future<?> timer;
    private MonoTime timerAt;

    LoopThread(IoEventLoop netty, LoopCounts counts, Consumer<Throwable> onFailure) {
        this.netty = netty;
        this.counts = counts;
        this.onFailure = onFailure;
    }

    /** May be called on any thread. */
    IoEventLoop netty() {
        return netty;
    }

    /** May be called on any thread. */
    LoopCounts counts() {
        return counts;
    }

    /** Null if this thread has not been started. May be called on any thread. */
    Thread thread() {
        return thread;
    }

    // ---- the loops of this thread ----

    /** Starts this thread with the loops that begin on it. May be called on any thread. */
    void begin(List<LoopHost> first) {
        netty.execute(() -> add(first));
    }

    /** Moves some loops to another thread, and completes when they run there. May be called on any thread. */
    CompletableFuture<Void> handOver(Predicate<LoopHost> which, LoopThread target) {
        return CompletableFuture.supplyAsync(() -> release(which), netty).thenAcceptAsync(target::adopt, target.netty);
    }

    private List<LoopHost> release(Predicate<LoopHost> which) {
        List<LoopHost> leaving = hosts.stream().filter(which).toList();
        regroup(() -> {
            flush();
            hosts.removeAll(leaving);
            leaving.forEach(LoopHost::depart);
        });
        return leaving;
    }

    private void adopt(List<LoopHost> arriving) {
        regroup(() -> {
            arriving.forEach(host -> host.arrive(this));
            add(arriving);
        });
    }

    private void add(List<LoopHost> more) {
        if (thread == null) {
            thread = Thread.currentThread();
            netty.scheduleWithFixedDelay(this::probe, 0, LoopWatch.PROBE_NANOS, TimeUnit.NANOSECONDS);
        }
        hosts.addAll(more);
        hosts.sort(Comparator.comparingInt(LoopHost::index));
    }

    private void probe() {
        counts.watch().probe(System.nanoTime());
        probed.set(true);
    }

    /** True if this thread has run its timers since the last call. May be called on any thread. */
    boolean takeSignOfLife() {
        return probed.getAndSet(false);
    }

    /** Separates the hosted loops, makes a change to the set of them, and lets the new set run together. */
    void regroup(Runnable change) {
        try {
            if (hosted != null) {
                hosted.separate();
            }
            change.run();
            List<HostedLoop> all = hosts.stream()
                    .map(LoopHost::hosted)
                    .filter(Objects::nonNull)
                    .toList();
            hosted = failed || all.isEmpty() ? null : all.get(0).together(all);
        } catch (Throwable failure) {
            fail(failure);
        }
        wake();
    }

    private void fail(Throwable failure) {
        failed = true;
        hosted = null;
        onFailure.accept(failure);
    }

    // ---- turns ----

    /** Requests a turn soon. May be called on any thread, and is cheap on this one. */
    void wake() {
        if (!(netty.inEventLoop() && reading) && awake.compareAndSet(false, true)) {
            try {
                netty.execute(wokenTurn);
            } catch (RejectedExecutionException ended) {
                // Work on other threads may finish after the broker has stopped, and nobody waits for its result.
            }
        }
    }

    void readStarts() {
        if (!reading) {
            // Netty runs the task when it has served all sockets that are ready.
            wake();
            reading = true;
            readsBegunNanos = System.nanoTime();
        }
    }

    void readComplete() {
        readStarts();
        busyMs = 0;
        if (System.nanoTime() - readsBegunNanos > MOST_NANOS_WITHOUT_TURN) {
            turn();
        }
    }

    void written(LoopHost.Flushable connection) {
        written.add(connection);
        wake();
    }

    private void takeTimedTurn() {
        timer = null;
        turnOrGiveWay();
    }

    private void takeWokenTurn() {
        if (awake.get()) {
            turnOrGiveWay();
        }
    }

    private void turnOrGiveWay() {
        if (givingWay) {
            return;
        }
        if (busyMs > MOST_MS_WITHOUT_READS) {
            givingWay = true;
            netty.schedule(turnAfterReads, 0, TimeUnit.NANOSECONDS);
        } else {
            turn();
        }
    }

    private void takeTurnAfterReads() {
        givingWay = false;
        busyMs = 0;
        turn();
    }

    private void turn() {
        awake.set(false);
        reading = false;
        long begunNanos = System.nanoTime();
        counts.watch().turnBegins(begunNanos);
        MonoTime begun = new MonoTime(TimeUnit.NANOSECONDS.toMillis(begunNanos));
        HostedLoop loop = hosted;
        if (loop != null) {
            try {
                loop.runOnce(begun);
                arm(loop.nextDeadline());
            } catch (Throwable failure) {
                fail(failure);
            }
        }
        flush();
        long endedNanos = System.nanoTime();
        counts.watch().turnEnds(endedNanos);
        busyMs += TimeUnit.NANOSECONDS.toMillis(endedNanos) - begun.ms();
    }

    private void flush() {
        for (int i = 0; i < written.size(); i++) {
            written.get(i).flush();
        }
        written.clear();
    }

    /**
     * Schedules a turn at the deadline. A timer that is set for an earlier time stays: setting it again at every turn
     * would cost more than one turn without work.
     */
    private void arm(MonoTime deadline) {
        if (deadline == null || (timer != null && timerAt.compareTo(deadline) <= 0)) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        timerAt = deadline;
        timer = netty.schedule(timedTurn, Math.max(1, deadline.since(LoopHost.now())), TimeUnit.MILLISECONDS);
    }
}
