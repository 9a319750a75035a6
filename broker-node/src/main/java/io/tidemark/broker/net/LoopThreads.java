package io.tidemark.broker.net;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.MultithreadEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tidemark.broker.latency.RequestTimes;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the event loops of a process and their threads, and spreads the loops over as many threads as the {@link
 * ThreadDemand} wants. A thread starts when it first gets a loop. May be used on any thread but these.
 */
public final class LoopThreads {
    /** The time between two calls of {@link #adapt}. */
    public static final long ADAPT_EVERY_MS = ThreadDemand.SAMPLE_MS;

    private static final Logger LOG = LoggerFactory.getLogger(LoopThreads.class);
    private static final MetricName IN_USE = MetricName.of("tidemark.server", "EventLoops", "Threads");

    private final EventLoopGroup netty;
    private final List<LoopThread> threads = new ArrayList<>();
    private final List<LoopHost> loops = new ArrayList<>();
    private final ThreadDemand demand;
    private final List<ThreadLoad> loads;

    private volatile int inUse;

    /** Completes when the last change has ended, which waits while a thread hangs in a disk. */
    private CompletableFuture<Void> change = CompletableFuture.completedFuture(null);

    private boolean closed;

    LoopThreads(
            NetSettings settings,
            IoHandlerFactory transport,
            NetworkMemory memory,
            RequestTimes times,
            Consumer<Throwable> onFailure) {
        int count = settings.loops();
        // Without the threads' clocks, nothing could tell that more threads are needed.
        this.inUse = ThreadLoad.canBeMeasured() ? Math.min(count, settings.leastThreads()) : count;
        this.demand = new ThreadDemand(inUse, count);
        this.netty = new MultiThreadIoEventLoopGroup(count, new DefaultThreadFactory("loop"), transport);
        netty.forEach(one -> threads.add(new LoopThread((IoEventLoop) one, times.addLoop(), onFailure)));
        this.loads = threads.stream().map(ThreadLoad::new).toList();
        for (int i = 0; i < count; i++) {
            loops.add(new LoopHost(i, threads.get(i), threads.get(i % inUse), memory));
        }
        for (int i = 0; i < inUse; i++) {
            int thread = i;
            threads.get(i)
                    .begin(loops.stream()
                            .filter(loop -> loop.index() % inUse == thread)
                            .toList());
        }
    }

    List<LoopHost> loops() {
        return loops;
    }

    /** Returns a group that gives each new channel to the next loop. */
    EventLoopGroup inTurn() {
        Iterator<LoopHost> next = loops.iterator();
        return new MultithreadEventLoopGroup(loops.size(), (Executor) Runnable::run, next) {
            @Override
            protected EventLoop newChild(Executor unused, Object... hosts) {
                return ((LoopHost) ((Iterator<?>) hosts[0]).next()).eventLoop();
            }
        };
    }

    /** True if the number of threads can change. */
    public boolean adapts() {
        return demand.fewer(loops.size()) < loops.size();
    }

    public int inUse() {
        return inUse;
    }

    public void put(MetricSink sink) {
        sink.gauge(IN_USE, inUse);
    }

    /** Samples how busy the threads are, and begins a change if one is due. */
    public synchronized void adapt() {
        int wanted = demand.next(
                loads.stream().limit(inUse).mapToDouble(ThreadLoad::sample).toArray());
        if (wanted != inUse && change.isDone() && !closed) {
            LOG.info("the {} event loops run on {} of their threads now, as the load needs", loops.size(), wanted);
            step(wanted > inUse);
        }
    }

    /** Doubles or halves the threads in use, within their limits. Completes when all loops run on their new threads. */
    public synchronized CompletableFuture<Void> step(boolean more) {
        int before = inUse;
        int after = closed ? before : more ? demand.more(before) : demand.fewer(before);
        int fewer = Math.min(before, after);
        inUse = after;
        change = change.thenCompose(ended -> CompletableFuture.allOf(IntStream.range(fewer, Math.max(before, after))
                .mapToObj(i -> more
                        ? threads.get(i % fewer).handOver(loop -> loop.index() % after == i, threads.get(i))
                        : threads.get(i).handOver(loop -> true, threads.get(i % fewer)))
                .toArray(CompletableFuture<?>[]::new)));
        return change;
    }

    /** Ends the threads, and waits for them for a few seconds at most. */
    void close() {
        CompletableFuture<Void> last;
        synchronized (this) {
            closed = true;
            last = change;
        }
        last.copy().completeOnTimeout(null, 1, TimeUnit.SECONDS).join();
        loops.forEach(host -> host.eventLoop().execute(host.frames()::close));
        netty.shutdownGracefully(0, 3, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }
}
