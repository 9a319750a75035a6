package io.tidemark.broker.net;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.tidemark.broker.latency.LoopCounts;
import io.tidemark.broker.latency.LoopWatch;
import io.tidemark.broker.partition.loop.HostedLoop;
import io.tidemark.model.MonoTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Runs one network event loop: its connections, and at most one {@link HostedLoop}. A turn runs the hosted loop and
 * then flushes the connections that have unsent responses. A turn follows the reads of a connection and each
 * {@link #wake} (several wake-ups before a turn are one), and runs at the deadline of the hosted loop.
 *
 * <p>Netty looks at its sockets only when it has no task left. So turns that wake each other give way to the sockets
 * every few milliseconds (X22).
 */
public final class LoopHost implements HostedLoop.Waker {
    /** A connection that has written data but not flushed it. */
    public interface Flushable {
        void flush();
    }

    static final long MOST_MS_WITHOUT_READS = 3;

    private final EventLoop eventLoop;
    private final int index;
    private final FramePool frames;
    private final LoopCounts counts;
    private final HandshakeSlots handshakes;
    private final NetworkMemory memory;
    private final Consumer<Throwable> onFailure;
    private final Runnable wokenTurn = this::takeWokenTurn;
    private final Runnable timedTurn = this::takeTimedTurn;
    private final Runnable turnAfterReads = this::takeTurnAfterReads;
    private final AtomicBoolean awake = new AtomicBoolean();
    private final List<Flushable> written = new ArrayList<>();
    private HostedLoop hosted;
    /**
     * True while data of a connection is handled. The turn at the end of the read serves every wake-up on this loop
     * until then.
     */
    private boolean reading;

    /** The time that turns have taken since the sockets were last known to be looked at. */
    private long busyMs;

    /** True while a turn waits for a look at the sockets. It serves all wake-ups and deadlines until then. */
    private boolean givingWay;

    private Future<?> timer;
    private MonoTime timerAt;

    LoopHost(EventLoop eventLoop, int index, NetworkMemory memory, LoopCounts counts, Consumer<Throwable> onFailure) {
        this.eventLoop = eventLoop;
        this.index = index;
        this.memory = memory;
        this.frames = new FramePool(memory, eventLoop::inEventLoop);
        this.handshakes = new HandshakeSlots(memory.loops());
        this.onFailure = onFailure;
        this.counts = counts;
        eventLoop.scheduleWithFixedDelay(
                () -> counts.watch().probe(System.nanoTime()), 0, LoopWatch.PROBE_NANOS, TimeUnit.NANOSECONDS);
    }

    /** Returns the times of this loop's requests. */
    public LoopCounts counts() {
        return counts;
    }

    /** 0 .. loops - 1. */
    public int index() {
        return index;
    }

    /** True if the calling thread is that of this event loop. */
    @Override
    public boolean inLoop() {
        return eventLoop.inEventLoop();
    }

    /**
     * Runs the task on this event loop after the tasks already queued there, followed by a turn. May be called on any
     * thread.
     */
    public void execute(Runnable task) {
        eventLoop.execute(() -> {
            try {
                task.run();
            } finally {
                wake();
            }
        });
    }

    /** Starts to run {@code loop}; its first turn follows at once. May be called on any thread, but only once. */
    public void host(HostedLoop loop) {
        eventLoop.execute(() -> {
            if (hosted != null) {
                throw new IllegalStateException("loop " + index + " hosts another already");
            }
            hosted = loop;
            wake();
        });
    }

    /** Requests a turn soon. May be called on any thread, and is cheap on the event loop itself. */
    @Override
    public void wake() {
        if (eventLoop.inEventLoop() && reading) {
            return;
        }
        if (awake.compareAndSet(false, true)) {
            try {
                eventLoop.execute(wokenTurn);
            } catch (RejectedExecutionException ended) {
                // Work on other threads may finish after the broker has stopped, and nobody waits for its result.
            }
        }
    }

    /** Reads the clock whose time is passed to each turn. */
    public static MonoTime now() {
        return new MonoTime(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** Returns Netty's event loop, for {@code broker.net.peer}, the only other package that uses Netty. */
    public EventLoop eventLoop() {
        return eventLoop;
    }

    HandshakeSlots handshakes() {
        return handshakes;
    }

    /** Returns the memory that all loops share. */
    public NetworkMemory memory() {
        return memory;
    }

    public FramePool frames() {
        return frames;
    }

    /**
     * Called before a connection of this event loop handles data that it has read; {@link #readComplete} follows.
     * Called on the event loop only.
     */
    public void readStarts() {
        reading = true;
    }

    /** Called on the event loop only. */
    public void readComplete() {
        reading = false;
        busyMs = 0;
        turn();
    }

    /** Flushes the connection at the end of the turn. Called on the event loop only, once per turn and connection. */
    public void written(Flushable connection) {
        written.add(connection);
        wake();
    }

    private void takeTimedTurn() {
        timer = null;
        turnOrGiveWay();
    }

    /** Runs the task when the event loop has looked at its sockets again. Called on the event loop only. */
    void afterReads(Runnable task) {
        eventLoop.schedule(task, 0, TimeUnit.NANOSECONDS);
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
            afterReads(turnAfterReads);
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
        long begunNanos = System.nanoTime();
        counts.watch().turnBegins(begunNanos);
        MonoTime begun = new MonoTime(TimeUnit.NANOSECONDS.toMillis(begunNanos));
        HostedLoop loop = hosted;
        if (loop != null) {
            try {
                loop.runOnce(begun);
                arm(loop.nextDeadline());
            } catch (Throwable failure) {
                hosted = null;
                onFailure.accept(failure);
            }
        }
        for (int i = 0; i < written.size(); i++) {
            written.get(i).flush();
        }
        written.clear();
        long endedNanos = System.nanoTime();
        counts.watch().turnEnds(endedNanos);
        busyMs += TimeUnit.NANOSECONDS.toMillis(endedNanos) - begun.ms();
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
        timer = eventLoop.schedule(timedTurn, Math.max(1, deadline.since(now())), TimeUnit.MILLISECONDS);
    }
}
