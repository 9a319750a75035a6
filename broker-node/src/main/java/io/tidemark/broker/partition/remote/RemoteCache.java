package io.tidemark.broker.partition.remote;

import com.google.common.collect.Iterables;
import io.tidemark.broker.partition.traffic.ReplicationQuota;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.broker.storage.remote.SpareBuffers;
import io.tidemark.config.TierConfig;
import io.tidemark.model.metadata.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * Loads ranges of the store for all partitions of a broker, checks them, and keeps them in memory (H17, H18). A call to
 * the store outlives the read that has started it, and only a read repeats one that has failed. Thread-safe: only cold
 * reads take its lock, and the store's threads check the bytes outside it.
 */
public final class RemoteCache {
    /**
     * A range is evicted even from a cache with room once it is unused for this many times
     * {@link ReadLimits#patienceMs}.
     */
    private static final int IDLE_FACTOR = 10;

    /** A reader that waits for its turn asks this many times as often as one whose call has failed. */
    private static final int POLLS = 20;

    /** A failure is forgotten once no reader has asked for a missing range for this many pauses between two calls. */
    private static final int FORGETTING_FACTOR = 5;

    /**
     * Counts since the broker started.
     *
     * @param throttledMs the time that readers have waited for the quota
     * @param failure the error of the last call; null if it succeeded, or if no reader waits any more
     */
    public record Figures(
            long gets,
            long errors,
            long bytes,
            long cachedBytes,
            int underWay,
            long throttledMs,
            String failure,
            long failingMs) {}

    /** A range that is wanted and missing. */
    private static final class Load {
        long sinceMs;
        long askedMs;
        long notBeforeMs = Long.MIN_VALUE;
        boolean underWay;
        boolean throttled;
        boolean lacksRoom;
        int timesWrong;
        String failure;

        /** Null if no reader waits. */
        Runnable wake;

        long keepMs;
    }

    private final RemoteStore store;
    private final String clusterId;
    private final ReadLimits limits;
    private final LongSupplier clockMs;
    private final ReplicationQuota quota = new ReplicationQuota();
    private volatile long searchMs;

    private final Map<CachedRange.Key, Load> loads = new HashMap<>();
    private final SpareBuffers spares = new SpareBuffers();
    private final CachePool blocks;

    /** Manifests, pages and footers have room of their own, so that unsent blocks can always be found. */
    private final CachePool indexes;

    private int underWay;
    private long succeededMs = Long.MIN_VALUE;
    /** No block is displaced before this time. */
    private long displacesFromMs = Long.MIN_VALUE;

    private long gets;
    private long errors;
    private long bytes;
    private long throttledMs;
    private String failure;
    private long failingSinceMs;

    /** @param clockMs is monotonic */
    public RemoteCache(RemoteStore store, String clusterId, ReadLimits limits, LongSupplier clockMs) {
        this.store = store;
        this.clusterId = clusterId;
        this.limits = limits;
        this.clockMs = clockMs;
        this.searchMs = limits.patienceMs();
        this.indexes = new CachePool(limits.cacheBytes() / 8, limits.patienceMs(), spares);
        this.blocks = new CachePool(limits.cacheBytes() - indexes.capacity, limits.patienceMs(), spares);
    }

    public ReadLimits limits() {
        return limits;
    }

    /** Applies the settings that can change while the broker runs. */
    public void configure(long bytesPerSecond, long longestSearchMs) {
        quota.rate(bytesPerSecond);
        searchMs = longestSearchMs;
    }

    /** The longest time that a search for a timestamp waits for the store. */
    public long searchMs() {
        return searchMs;
    }

    public synchronized Figures figures() {
        long failingMs = failure == null ? 0 : clockMs.getAsLong() - failingSinceMs;
        return new Figures(
                gets, errors, bytes, blocks.bytes() + indexes.bytes(), underWay, throttledMs, failure, failingMs);
    }

    /** Forgets the ranges that no reader has asked for lately. Call it periodically. */
    public synchronized void expire() {
        long nowMs = clockMs.getAsLong();
        loads.values().removeIf(load -> !load.underWay && nowMs - load.askedMs > limits.patienceMs());
        long wantedSinceMs = nowMs - FORGETTING_FACTOR * limits.retryMs();
        failure = loads.values().stream().anyMatch(load -> load.askedMs >= wantedSinceMs) ? failure : null;
        blocks.dropUnusedSince(nowMs - IDLE_FACTOR * limits.patienceMs());
        indexes.dropUnusedSince(nowMs - IDLE_FACTOR * limits.patienceMs());
    }

    /**
     * Returns the range if it is in memory, and otherwise loads it as soon as the limits allow.
     *
     * @param forClient true for a block that is sent: it waits for the quota, and then stays until its reader returns
     * @param wake runs on any thread when the read should be repeated
     */
    @SuppressWarnings("unchecked") // A key always stands for the same kind of range.
    synchronized <T> T get(CachedRange<T> range, boolean forClient, Runnable wake) throws NotLoaded {
        long nowMs = clockMs.getAsLong();
        Object value = poolOf(range).use(range.key(), nowMs);
        if (value != null) {
            blocks.keep(range.key(), nowMs + limits.retryMs());
            return (T) value;
        }
        Load load = loadOf(range, forClient, nowMs);
        load.wake = wake;
        throttledMs += load.throttled ? Math.min(limits.retryMs(), nowMs - load.askedMs) : 0;
        load.askedMs = nowMs;
        if (!load.underWay && nowMs >= load.notBeforeMs) {
            load.throttled = forClient && !quota.open(nowMs);
            load.lacksRoom = false;
            if (load.throttled) {
                load.sinceMs = load.failure == null ? nowMs : load.sinceMs;
            } else if (underWay < limits.mostGets()) {
                load.lacksRoom = !makeRoom(range, nowMs);
                if (!load.lacksRoom) {
                    start(List.of(range), nowMs);
                }
            }
        }
        throw verdict(load, nowMs);
    }

    private NotLoaded verdict(Load load, long nowMs) {
        ErrorCode error = nowMs - load.sinceMs < limits.patienceMs() ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR;
        if (load.failure != null) {
            return new NotLoaded(
                    load.timesWrong > 1 ? ErrorCode.CORRUPT_MESSAGE : error, load.failure, limits.retryMs());
        }
        long lastRetryMs = nowMs - limits.retryMs();
        if (!load.underWay && load.throttled) {
            return new NotLoaded(error, "the quota is used up", pollMs(), TierConfig.FETCH_RATE);
        }
        // Calls that hang hold room too, and then the store is to blame.
        if (!load.underWay && load.lacksRoom && (underWay == 0 || succeededMs > lastRetryMs)) {
            String reason = "the cache is full; raise " + TierConfig.CACHE_BYTES + " and the heap";
            return new NotLoaded(error, reason, pollMs(), TierConfig.CACHE_BYTES);
        }
        boolean moves = !load.underWay && Math.max(succeededMs, load.sinceMs) > lastRetryMs;
        return new NotLoaded(error, "the store has not answered", moves ? pollMs() : limits.retryMs());
    }

    private long pollMs() {
        return Math.max(1, limits.retryMs() / POLLS);
    }

    /** Returns a footer that no reader needs yet; null if it is missing, and then loads it unless that could delay a reader. */
    @SuppressWarnings("unchecked")
    synchronized <T> T getAhead(CachedRange<T> footer) {
        T value = (T) indexes.use(footer.key(), clockMs.getAsLong());
        if (value == null && !loads.containsKey(footer.key())) {
            loadAhead(List.of(footer));
        }
        return value;
    }

    /** True if the block is in memory, or a reader has asked for it. */
    synchronized boolean has(CachedRange<?> block) {
        return blocks.has(block.key()) || loads.containsKey(block.key());
    }

    /**
     * Loads neighbouring ranges that it does not have with one call. Returns false if that could delay a waiting
     * reader.
     */
    synchronized boolean loadAhead(List<? extends CachedRange<?>> run) {
        long nowMs = clockMs.getAsLong();
        CachePool pool = poolOf(run.get(0));
        if (underWay > limits.mostGets() / 2
                || !quota.open(nowMs)
                || !pool.shrinkTo(pool.capacity * 3 / 4 - roomFor(run), nowMs)) {
            return false;
        }
        run.forEach(range -> loadOf(range, range.isBlock(), nowMs));
        start(List.copyOf(run), nowMs);
        return true;
    }

    /** Allows a block to be evicted, once its slices are sent. */
    synchronized void finished(CachedRange<?> block) {
        blocks.keep(block.key(), Long.MIN_VALUE);
    }

    private Load loadOf(CachedRange<?> range, boolean forClient, long nowMs) {
        Load load = loads.get(range.key());
        if (load == null) {
            load = new Load();
            load.sinceMs = nowMs;
            load.askedMs = nowMs;
            loads.put(range.key(), load);
        }
        load.keepMs = Math.max(load.keepMs, forClient ? limits.patienceMs() : limits.retryMs());
        return load;
    }

    private CachePool poolOf(CachedRange<?> range) {
        return range.isBlock() ? blocks : indexes;
    }

    /**
     * Evicts other ranges for this one, and returns true if it may be loaded. An empty pool takes a range of any size.
     * A reader that has its manifest always gets its page and its footer.
     */
    private boolean makeRoom(CachedRange<?> range, long nowMs) {
        CachePool pool = poolOf(range);
        long most = Math.max(0, pool.capacity - roomFor(List.of(range)));
        return pool.shrinkTo(most, nowMs)
                || (range.isBlock() ? displace(most, nowMs) : range.key().file().kind() != RemoteName.Kind.MANIFEST);
    }

    /**
     * Evicts a block whose reader has not come for it: that reader may have closed, paused or moved. It may also just
     * be slow, and one of its own fetches would then evict all of its blocks. So at most one block is evicted between
     * two polls of a waiting reader.
     */
    private boolean displace(long most, long nowMs) {
        if (nowMs < displacesFromMs || !blocks.shrinkTo(most, limits.retryMs(), nowMs)) {
            return false;
        }
        displacesFromMs = nowMs + pollMs();
        return true;
    }

    private static long roomFor(List<? extends CachedRange<?>> run) {
        return run.stream()
                .mapToLong(
                        range -> (range.bytes() == CachedRange.WHOLE ? 0L : range.bytes()) + CachePool.OVERHEAD_BYTES)
                .sum();
    }

    private void start(List<CachedRange<?>> run, long nowMs) {
        CachedRange.Key first = run.get(0).key();
        CachedRange<?> last = Iterables.getLast(run);
        int length = last.key().position() - first.position() + last.bytes();
        run.forEach(range -> loads.get(range.key()).underWay = true);
        poolOf(last).reserve(roomFor(run));
        quota.moved(last.isBlock() ? length : 0, nowMs);
        underWay++;
        gets++;
        String path = new RemoteFolder(clusterId, first.partition()).path(first.file());
        IntFunction<ByteBuffer> buffers = last.isBlock() ? spares::take : ByteBuffer::allocate;
        store.get(RemoteStore.Lane.READ, path, first.position(), length, buffers)
                .whenComplete((content, thrown) -> {
                    Throwable problem = thrown instanceof CompletionException ? thrown.getCause() : thrown;
                    answered(content, problem);
                    if (problem != null) {
                        run.forEach(range -> failed(range, problem, false));
                    } else if (run.size() == 1) {
                        check(last, content);
                    } else {
                        run.forEach(block ->
                                check(block, copy(content, block.key().position() - first.position(), block.bytes())));
                        spares.give(content);
                    }
                });
    }

    private synchronized void answered(ByteBuffer content, Throwable problem) {
        underWay--;
        if (problem == null) {
            bytes += content.remaining();
            succeededMs = clockMs.getAsLong();
            failure = null;
        } else {
            errors++;
            failingSinceMs = failure == null ? clockMs.getAsLong() : failingSinceMs;
            failure = String.valueOf(problem.getMessage());
        }
    }

    /**
     * Copies a part of the content, because a slice would keep the bytes of its neighbours in memory. The copy is
     * shorter if the content ends early.
     */
    private ByteBuffer copy(ByteBuffer content, int at, int length) {
        int from = Math.min(content.limit(), at);
        int size = Math.min(length, content.limit() - from);
        return spares.take(size).put(0, content, from, size);
    }

    private void check(CachedRange<?> range, ByteBuffer content) {
        int size = content.remaining();
        Object value;
        try {
            value = range.decoder().decode(content);
        } catch (IOException | RuntimeException e) {
            failed(range, e, true);
            return;
        }
        arrived(range, value, size);
    }

    private synchronized void arrived(CachedRange<?> range, Object value, int size) {
        long nowMs = clockMs.getAsLong();
        Load load = loads.remove(range.key());
        CachePool pool = poolOf(range);
        pool.reserve(-roomFor(List.of(range)));
        pool.put(range.key(), value, size, nowMs);
        pool.keep(range.key(), nowMs + load.keepMs);
        if (load.wake != null) {
            load.wake.run();
        }
    }

    /** Notes a failed load. Damaged bytes are loaded once more at once, since the network may have damaged them. */
    private synchronized void failed(CachedRange<?> range, Throwable problem, boolean wrong) {
        poolOf(range).reserve(-roomFor(List.of(range)));
        errors += wrong ? 1 : 0;
        Load load = loads.get(range.key());
        if (load.wake == null) {
            loads.remove(range.key());
            return;
        }
        load.underWay = false;
        load.failure = String.valueOf(problem.getMessage());
        load.timesWrong += wrong ? 1 : 0;
        load.notBeforeMs = clockMs.getAsLong() + (wrong && load.timesWrong == 1 ? 0 : limits.retryMs());
        if (wrong) {
            load.wake.run();
        }
    }
}
