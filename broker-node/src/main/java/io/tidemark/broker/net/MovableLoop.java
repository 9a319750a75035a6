package io.tidemark.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.channels.ClosedChannelException;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * An event loop of Netty without a thread of its own. It keeps its tasks, timers and channels itself, and runs them on
 * one of Netty's real loops, which it may share with others and may change. Its channels do not notice such a move,
 * and everything still runs on one thread at a time.
 */
final class MovableLoop extends AbstractScheduledEventExecutor implements IoEventLoop {
    private static final Logger LOG = LoggerFactory.getLogger(MovableLoop.class);

    /** After so many tasks, the other loops of the thread have their turn. */
    private static final int TASKS_AT_A_TIME = 256;

    /** Answers the questions about the transport and about the end, which are the same for all threads. */
    private final IoEventLoop any;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean tasksAnnounced = new AtomicBoolean();
    private final Runnable runTasks = this::runTasks;
    private final Runnable runTimers = this::runTimers;
    private final Set<Registration> registrations = new HashSet<>();

    /** Null between {@link #depart} and {@link #arrive}. */
    private volatile IoEventLoop thread;

    /** The thread's timer for the earliest timer of this loop; null if none is set. */
    private Future<?> alarm;

    private long alarmNanos;

    MovableLoop(IoEventLoop thread) {
        this.any = thread;
        this.thread = thread;
    }

    // ---- moving ----

    /** Leaves the thread, which must be the calling one. Nothing of this loop runs until {@link #arrive}. */
    void depart() {
        registrations.forEach(Registration::suspend);
        if (alarm != null) {
            alarm.cancel(false);
            alarm = null;
        }
        thread = null;
    }

    /** Goes on on the calling thread. The waiting tasks and timers run after the caller has returned. */
    void arrive(IoEventLoop target) {
        thread = target;
        List.copyOf(registrations).forEach(registration -> registration.resume(target));
        target.execute(runTasks);
    }

    @Override
    public boolean inEventLoop(Thread candidate) {
        IoEventLoop current = thread;
        return current != null && current.inEventLoop(candidate);
    }

    // ---- tasks and timers ----

    @Override
    public void execute(Runnable task) {
        if (isShutdown()) {
            throw new RejectedExecutionException("the event loop has ended");
        }
        tasks.add(task);
        announceTasks();
    }

    /** A thread that this loop is just leaving runs nothing, but {@link #arrive} follows and finds the task. */
    private void announceTasks() {
        if (tasksAnnounced.compareAndSet(false, true)) {
            IoEventLoop current = thread;
            if (current != null) {
                current.execute(runTasks);
            }
        }
    }

    private void runTasks() {
        if (!inEventLoop()) {
            return;
        }
        tasksAnnounced.set(false);
        for (int i = 0; i < TASKS_AT_A_TIME && !tasks.isEmpty(); i++) {
            safeExecute(tasks.remove());
        }
        if (!tasks.isEmpty()) {
            announceTasks();
        }
        setAlarm();
    }

    private void runTimers() {
        alarm = null;
        long now = ticker().nanoTime();
        for (Runnable due = pollScheduledTask(now); due != null; due = pollScheduledTask(now)) {
            safeExecute(due);
        }
        setAlarm();
    }

    /** A timer that another thread sets arrives as a task, and the alarm is set after that. */
    private void setAlarm() {
        long deadline = inEventLoop() ? nextScheduledTaskDeadlineNanos() : -1;
        if (deadline == -1 || (alarm != null && alarmNanos <= deadline)) {
            return;
        }
        if (alarm != null) {
            alarm.cancel(false);
        }
        alarmNanos = deadline;
        alarm = thread.schedule(runTimers, deadline - ticker().nanoTime(), TimeUnit.NANOSECONDS);
    }

    private <V> ScheduledFuture<V> alarmed(ScheduledFuture<V> timer) {
        setAlarm();
        return timer;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return alarmed(super.schedule(task, delay, unit));
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return alarmed(super.schedule(task, delay, unit));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
        return alarmed(super.scheduleAtFixedRate(task, first, period, unit));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
        return alarmed(super.scheduleWithFixedDelay(task, first, delay, unit));
    }

    // ---- channels ----

    @Deprecated
    @Override
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Deprecated
    @Override
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Deprecated
    @Override
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    /** Channels call this on their event loop, where Netty's loop registers at once. */
    @Override
    public Future<IoRegistration> register(IoHandle handle) {
        Future<IoRegistration> registered = thread.register(handle);
        if (!registered.isSuccess()) {
            return registered;
        }
        Registration registration = new Registration(handle, registered.getNow());
        registrations.add(registration);
        return newSucceededFuture(registration);
    }

    /** A channel's place in the selector of the current thread. */
    private final class Registration implements IoRegistration {
        private final IoHandle handle;
        private IoRegistration current;
        /** The events that the channel last asked for; null before the first. */
        private IoOps interest;

        private Registration(IoHandle handle, IoRegistration first) {
            this.handle = handle;
            this.current = first;
        }

        private void suspend() {
            current.cancel();
        }

        /** Closes the channel if the system refuses it, for example at the limit of its watches. */
        private void resume(IoEventLoop target) {
            try {
                current = target.register(handle).syncUninterruptibly().getNow();
                if (interest != null) {
                    current.submit(interest);
                }
            } catch (Exception e) {
                LOG.atLevel(e instanceof ClosedChannelException ? Level.DEBUG : Level.WARN)
                        .log(
                                "closing a connection that cannot follow its event loop to another thread: {}",
                                e.toString());
                execute(this::close);
            }
        }

        private void close() {
            try {
                handle.close();
            } catch (Exception e) {
                LOG.debug("the connection has ended already: {}", e.toString());
            }
        }

        @Override
        public long submit(IoOps ops) {
            interest = ops;
            return current.submit(ops);
        }

        @Override
        public boolean cancel() {
            registrations.remove(this);
            return current.cancel();
        }

        @Override
        public boolean isValid() {
            return current.isValid();
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's interface has this signature.
        public <T> T attachment() {
            return current.attachment();
        }
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
        return any.isCompatible(type);
    }

    @Override
    public boolean isIoType(Class<? extends IoHandler> type) {
        return any.isIoType(type);
    }

    @Override
    public IoEventLoop next() {
        return this;
    }

    @Override
    public EventLoopGroup parent() {
        return null;
    }

    // ---- the end, which comes with that of the threads ----

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException("a movable loop ends with its threads");
    }

    @Deprecated
    @Override
    public void shutdown() {
        shutdownGracefully();
    }

    @Override
    public Future<?> terminationFuture() {
        return any.parent().terminationFuture();
    }

    @Override
    public boolean isShuttingDown() {
        return any.isShuttingDown();
    }

    @Override
    public boolean isShutdown() {
        IoEventLoop current = thread;
        return current != null && current.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return terminationFuture().isDone();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return terminationFuture().await(timeout, unit);
    }
}
