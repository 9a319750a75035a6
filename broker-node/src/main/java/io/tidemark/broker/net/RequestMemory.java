package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Obtains memory for a request that a {@link Connection} is reading, without blocking the event loop. It queues at the
 * {@link FrameBudget} while that is exhausted, and has a worker allocate large buffers. Used on the event loop only.
 */
final class RequestMemory {
    /** A connection that has waited for this long is a sign of a shortage, and not of a burst. */
    private static final long SHORTAGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Connection connection;
    private final FrameReader reader;
    private final FrameBudget budget;
    /** This connection's place in the queue for memory; null if it does not wait for any. */
    private FrameBudget.Waiter waiter;

    private long waitingSinceNanos;

    RequestMemory(Connection connection, FrameReader reader, FrameBudget budget) {
        this.connection = connection;
        this.reader = reader;
        this.budget = budget;
        reader.allocateLargeBuffers(this::allocateOnWorker);
    }

    /** True while the connection is in the queue. */
    boolean awaited() {
        return waiter != null;
    }

    /** Called when the budget has refused the reader. */
    void await() {
        if (waiter == null) {
            waiter = new FrameBudget.Waiter(
                    reader.missing(), source -> connection.host().execute(() -> retry(source)));
            waitingSinceNanos = System.nanoTime();
            connection.readOrNot();
            budget.await(waiter);
        }
    }

    /** Reports a long wait. Called every few seconds. */
    void review(long nowNanos) {
        if (waiter != null && nowNanos - waitingSinceNanos > SHORTAGE_NANOS) {
            connection.host().memory().shortage().occurred("the requests of clients wait for buffers");
        }
    }

    private void retry(FrameBudget source) {
        waiter = null;
        if (!connection.open() || connection.stopped()) {
            // The connection asks for memory again when it resumes reading.
            if (source != budget) {
                budget.favourEnds();
            }
        } else {
            reader.feedFrom(source);
            connection.goOn();
        }
        if (waiter == null) {
            budget.wakeNext();
        }
    }

    private void allocateOnWorker(Supplier<ByteBuf> allocation) {
        connection.holdBack();
        connection.workers().others().execute(() -> {
            try {
                ByteBuf larger = allocation.get();
                connection.later(() -> {
                    reader.grown(larger);
                    connection.resume();
                });
            } catch (OutOfMemoryError e) {
                connection.later(() -> connection.channel().pipeline().fireExceptionCaught(e));
            }
        });
    }

    /** Called when the connection has ended. */
    void close() {
        if (waiter != null) {
            budget.forget(waiter);
            waiter = null;
        }
    }
}
