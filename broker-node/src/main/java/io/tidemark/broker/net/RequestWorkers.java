package io.tidemark.broker.net;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.util.concurrent.MoreExecutors;
import io.tidemark.config.ProcessorCount;
import io.tidemark.node.Threads;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The threads that parse, handle and encode the requests that could hold an event loop (X22). Each kind of request has
 * threads of its own, so that costly requests do not delay those that clients need to find their leaders. A connection
 * has one request here at a time, which bounds the queues. Threads exist only while they are needed.
 */
final class RequestWorkers implements AutoCloseable {
    private static final long IDLE_SECONDS = 10;

    /** A small request of these APIs is little work. Any other may concern the whole cluster, or fill hash tables. */
    private static final Set<ApiKeys> ON_LOOP = EnumSet.of(
            ApiKeys.PRODUCE,
            ApiKeys.FETCH,
            ApiKeys.LIST_OFFSETS,
            ApiKeys.API_VERSIONS,
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            ApiKeys.SHARE_FETCH,
            ApiKeys.SHARE_ACKNOWLEDGE,
            ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
            ApiKeys.READ_SHARE_GROUP_STATE,
            ApiKeys.WRITE_SHARE_GROUP_STATE,
            ApiKeys.DELETE_SHARE_GROUP_STATE,
            ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY,
            ApiKeys.SYNC_GROUP,
            ApiKeys.LEAVE_GROUP,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.TXN_OFFSET_COMMIT,
            ApiKeys.INIT_PRODUCER_ID,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.END_TXN,
            ApiKeys.WRITE_TXN_MARKERS);

    private static final Set<ApiKeys> ROUTINE =
            EnumSet.of(ApiKeys.METADATA, ApiKeys.JOIN_GROUP, ApiKeys.OFFSET_FETCH, ApiKeys.OFFSET_FOR_LEADER_EPOCH);

    private final ThreadPoolExecutor routine = pool(2, "request");
    private final ThreadPoolExecutor others = pool(3, "other-request");
    private final ThreadPoolExecutor large = pool(3, "large-request");
    private final ThreadPoolExecutor batches;

    /** A large request may take much heap and time, so those of one user and listener are handled one at a time. */
    private final LoadingCache<List<Object>, Executor> largeOfUser = CacheBuilder.newBuilder()
            .weakValues()
            .build(CacheLoader.from(() -> MoreExecutors.newSequentialExecutor(large)));

    RequestWorkers(int loops) {
        this.batches = pool(Math.min(loops, ProcessorCount.usable()), "validation");
    }

    /** True if a request that {@link RequestParser#parseIfQuick} has parsed is handled on its event loop. */
    static boolean staysOnLoop(ApiKeys api) {
        return ON_LOOP.contains(api);
    }

    /** Returns the threads for a request of that size. {@code apiKey} need not be valid. */
    Executor of(short apiKey, int bytes, String listener, KafkaPrincipal user) {
        if (apiKey == ApiKeys.FETCH.id) {
            // A fetch has no hash table that could slow it, and followers must not wait behind requests that do.
            return routine;
        } else if (!RequestSizes.isSmall(apiKey, bytes)) {
            return largeOfUser.getUnchecked(List.of(listener, user));
        }
        return ApiKeys.hasId(apiKey) && ROUTINE.contains(ApiKeys.forId(apiKey)) ? routine : others;
    }

    /** The threads for batches that are slow to validate. */
    Executor batches() {
        return batches;
    }

    /** The threads for rare work, such as allocating the buffer of a very large request. */
    Executor others() {
        return others;
    }

    /** Returns the number of tasks that wait for a thread. */
    int waiting() {
        return Stream.of(routine, others, large, batches)
                .mapToInt(pool -> pool.getQueue().size())
                .sum();
    }

    @Override
    public void close() {
        List.of(routine, others, large, batches).forEach(ThreadPoolExecutor::shutdown);
    }

    private static ThreadPoolExecutor pool(int threads, String name) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Threads.numberedDaemons(name),
                new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
