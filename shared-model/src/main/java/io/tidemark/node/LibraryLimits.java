package io.tidemark.node;

import io.tidemark.config.ProcessorCount;

/**
 * Limits the threads and caches that Java, Netty and gRPC would size by the processors of the machine. They read system
 * properties once, so each method must run before their first use. A property that the user has set wins.
 */
public final class LibraryLimits {
    /** Controllers exchange few and small messages. gRPC has two event loops and two arenas for each processor. */
    private static final int GRPC_PROCESSORS = 2;

    /** The common pool frees large buffers and completes futures. */
    private static final int MOST_COMMON_THREADS = 8;

    private LibraryLimits() {}

    static void setForProcess() {
        int available = Runtime.getRuntime().availableProcessors();
        set("org.apache.ratis.thirdparty.io.netty.availableProcessors", Math.min(available, GRPC_PROCESSORS));
        set("io.netty.availableProcessors", ProcessorCount.usable());
        // Netty keeps free chunks for each size of buffer: by default two for each processor, and megabytes for each
        // loop.
        set("io.netty.allocator.chunkReuseQueueCapacity", 4);
        set("io.netty.allocator.threadLocalChunkCacheMaxBytes", 512 << 10);
        if (available > MOST_COMMON_THREADS) {
            set("java.util.concurrent.ForkJoinPool.common.parallelism", MOST_COMMON_THREADS);
        }
    }

    /** Makes the event loops share Netty's chunks if they are too many to have their own. */
    public static void setForLoops(int loops) {
        if (loops > ProcessorCount.loopsThatFit(Runtime.getRuntime().maxMemory())) {
            set("io.netty.allocator.lowMemory", true);
        }
    }

    private static void set(String property, Object value) {
        System.getProperties().putIfAbsent(property, value.toString());
    }
}
