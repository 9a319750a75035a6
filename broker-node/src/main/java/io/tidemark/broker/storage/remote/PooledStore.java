package io.tidemark.broker.storage.remote;

import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.config.TierConfig;
import io.tidemark.node.Threads;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;

/**
 * Runs the blocking calls of a {@link Store} on a bounded pool for each {@link Lane}, and fails each call at its
 * deadline (H19). The first call opens the store, so a broker starts without it. Idle pools have no thread.
 */
public final class PooledStore implements RemoteStore, AutoCloseable {
    /** A call gets one further millisecond for so many bytes. */
    private static final int BYTES_PER_MS = 1_000;
    /** A listing takes a request for each thousand files. */
    private static final int LISTING_FACTOR = 15;

    private interface Call<T> {
        T on(Store store) throws StoreException;
    }

    private final Callable<Store> opener;
    private final long patienceMs;
    private final long memoryBytes;
    private final AtomicLong writingBytes = new AtomicLong();
    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();
    private final Map<Lane, ThreadPoolExecutor> pools = new EnumMap<>(Lane.class);
    private final AtomicReference<Store> opened = new AtomicReference<>();
    private long endedAtLastLook;
    private boolean waitedAtLastLook;

    /**
     * @param patienceMs the deadline of a small call, including its wait for a thread
     * @param memoryBytes no put begins while others hold more: one that hangs keeps its content beyond its deadline
     */
    public PooledStore(
            String threadPrefix, TierConfig config, long patienceMs, long memoryBytes, Callable<Store> opener) {
        this.opener = opener;
        this.memoryBytes = memoryBytes;
        this.patienceMs = patienceMs;
        // The tier starts no more uploads and deletions than there are threads.
        pools.put(Lane.UPLOAD, pool(threadPrefix + "upload", config.copierThreads(), Integer.MAX_VALUE));
        pools.put(Lane.DELETE, pool(threadPrefix + "delete", config.expirationThreads(), Integer.MAX_VALUE));
        pools.put(Lane.READ, pool(threadPrefix + "read", config.readerThreads(), config.readerMaxPendingTasks()));
        pools.put(Lane.PROBE, pool(threadPrefix + "probe", 1, 1));
    }

    private static ThreadPoolExecutor pool(String name, int threads, int waiting) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(waiting),
                Threads.numberedDaemons(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Changes the number of a lane's threads. Calls that are running go on. */
    public void resize(Lane lane, int threads) {
        ThreadPoolExecutor pool = pools.get(lane);
        if (threads != pool.getCorePoolSize()) {
            pool.setMaximumPoolSize(Math.max(threads, pool.getCorePoolSize()));
            pool.setCorePoolSize(threads);
            pool.setMaximumPoolSize(threads);
        }
    }

    /** True if calls were under way when this was last asked, and none has ended since. Only one thread may ask. */
    public boolean isSilent() {
        long endedBefore = endedAtLastLook;
        boolean waitedBefore = waitedAtLastLook;
        endedAtLastLook = ended.get();
        waitedAtLastLook = begun.get() > endedAtLastLook;
        return waitedBefore && endedAtLastLook == endedBefore;
    }

    @Override
    public CompletableFuture<Void> put(String name, ByteBuffer content) {
        return call(Lane.UPLOAD, "write " + name, patienceMs + content.remaining() / BYTES_PER_MS, store -> {
            long others = writingBytes.getAndAdd(content.remaining());
            try {
                if (others > memoryBytes) {
                    throw unavailable("write " + name, "earlier writes still hang", null);
                }
                store.put(name, content);
                return null;
            } finally {
                writingBytes.addAndGet(-content.remaining());
            }
        });
    }

    @Override
    public CompletableFuture<ByteBuffer> get(
            Lane lane, String name, long position, int length, IntFunction<ByteBuffer> buffers) {
        long ms = patienceMs + (length == Integer.MAX_VALUE ? 0 : length / BYTES_PER_MS);
        return call(lane, "read " + name, ms, store -> {
            try {
                return store.get(name, position, length, buffers);
            } catch (StoreException e) {
                // Readers do not check the store's id, so an empty mount point looks like a lost file to them.
                throw lane != Lane.UPLOAD && e.kind() == StoreException.Kind.NO_FILE
                        ? new StoreException(
                                e.kind(),
                                e.getMessage()
                                        + " Check that this broker has mounted the cluster's store, and run 'tidemark tier verify'.",
                                e)
                        : e;
            }
        });
    }

    @Override
    public CompletableFuture<List<Store.Entry>> list(Lane lane, String folder) {
        return call(lane, "list " + folder, LISTING_FACTOR * patienceMs, store -> {
            // A broker lists only to find garbage, and no listing shows that of a killed put.
            store.discardAbandoned(folder);
            return store.list(folder);
        });
    }

    @Override
    public CompletableFuture<Void> delete(String name) {
        return call(Lane.DELETE, "delete " + name, patienceMs, store -> {
            store.delete(name);
            return null;
        });
    }

    private <T> CompletableFuture<T> call(Lane lane, String what, long deadlineMs, Call<T> call) {
        ThreadPoolExecutor pool = pools.get(lane);
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                result.complete(call.on(store()));
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        };
        try {
            pool.execute(task);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(unavailable(what, "too many calls wait for it", e));
        }
        CompletableFuture<T> answer = new CompletableFuture<>();
        begun.incrementAndGet();
        result.orTimeout(deadlineMs, TimeUnit.MILLISECONDS).whenComplete((value, failure) -> {
            ended.incrementAndGet();
            if (failure == null) {
                answer.complete(value);
            } else if (failure instanceof TimeoutException) {
                // No interrupt: it would close the file, and so block this thread on a mount that hangs.
                pool.remove(task);
                answer.completeExceptionally(
                        unavailable(what, "it has not answered within " + deadlineMs + " ms", null));
            } else {
                answer.completeExceptionally(
                        failure instanceof StoreException ? failure : unavailable(what, failure.toString(), failure));
            }
        });
        return answer;
    }

    private static StoreException unavailable(String what, String why, Throwable cause) {
        return new StoreException(
                StoreException.Kind.UNAVAILABLE,
                "Cannot " + what + " in the store: " + why + ". Check " + TierConfig.URL + " and its server.",
                cause);
    }

    /** Takes no lock, because an attempt that hangs would hold it. */
    private Store store() throws Exception {
        if (opened.get() == null) {
            Store store = opener.call();
            if (!opened.compareAndSet(null, store)) {
                store.close();
            }
        }
        return opened.get();
    }

    /** Does not wait for the calls that are running. */
    @Override
    public void close() {
        for (ThreadPoolExecutor pool : pools.values()) {
            pool.getQueue().clear();
            pool.shutdown();
        }
        Optional.ofNullable(opened.get()).ifPresent(Store::close);
    }
}
