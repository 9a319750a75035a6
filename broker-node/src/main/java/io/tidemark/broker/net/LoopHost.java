package io.tidemark.broker.net;

import io.netty.channel.EventLoop;
import io.tidemark.broker.latency.LoopCounts;
import io.tidemark.broker.latency.LoopWatch;
import io.tidemark.broker.partition.loop.HostedLoop;
import io.tidemark.model.MonoTime;
import java.util.concurrent.TimeUnit;

/**
 * One event loop: its connections, and at most one {@link HostedLoop}. It runs on a {@link LoopThread}, which it shares
 * with other loops while the load is low.
 */
public final class LoopHost implements HostedLoop.Waker {
    /** A connection that has written data but not flushed it. */
    public interface Flushable {
        void flush();
    }

    private final MovableLoop eventLoop;
    private final int index;
    private final LoopThread own;
    private final FramePool frames;
    private final HandshakeSlots handshakes;
    private final NetworkMemory memory;

    /** The thread that runs this loop; during a move, the one that it has left. */
    private volatile LoopThread thread;

    private HostedLoop hosted;

    /**
     * @param own the thread with the same index
     * @param first the thread on which this loop begins
     */
    LoopHost(int index, LoopThread own, LoopThread first, NetworkMemory memory) {
        this.eventLoop = new MovableLoop(first.netty());
        this.index = index;
        this.own = own;
        this.thread = first;
        this.memory = memory;
        this.frames = new FramePool(memory, eventLoop::inEventLoop);
        this.handshakes = new HandshakeSlots(memory.loops());
    }

    /** Returns the times of the requests of the calling thread. Called on the event loop only. */
    public LoopCounts counts() {
        return thread.counts();
    }

    /** Returns the watch of the thread on which this loop is the first. */
    public LoopWatch ownWatch() {
        return own.counts().watch();
    }

    /** 0 .. loops - 1. */
    public int index() {
        return index;
    }

    /** True if the calling thread is the one that runs this event loop now. */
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
            thread.regroup(() -> hosted = loop);
        });
    }

    /** Null before {@link #host}. */
    HostedLoop hosted() {
        return hosted;
    }

    /** Requests a turn soon. May be called on any thread, also during a move, because a turn follows each arrival. */
    @Override
    public void wake() {
        thread.wake();
    }

    void depart() {
        eventLoop.depart();
    }

    void arrive(LoopThread target) {
        thread = target;
        eventLoop.arrive(target.netty());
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
        thread.readStarts();
    }

    /** Called on the event loop only. */
    public void readComplete() {
        thread.readComplete();
    }

    /** Flushes the connection at the end of the turn. Called on the event loop only, once per turn and connection. */
    public void written(Flushable connection) {
        thread.written(connection);
    }

    /** Runs the task when the event loop has looked at its sockets again. Called on the event loop only. */
    void afterReads(Runnable task) {
        eventLoop.schedule(task, 0, TimeUnit.NANOSECONDS);
    }
}
