package io.tidemark.node;

import com.google.common.base.Suppliers;
import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.Supplier;

/**
 * Divides the memory that a broker may use outside its heap. Each share is for the whole process, however many event
 * loops and processors it has. An eighth has no share: it is left for responses, and for the small buffers of threads.
 *
 * @param bytes Java's limit for direct buffers
 */
public record MemoryBudget(long bytes) {
    /**
     * Java copies a heap buffer through a direct one of equal size, and keeps that for the thread. So files get pieces.
     */
    public static final int FILE_PIECE_BYTES = 128 << 10;

    private static final Supplier<MemoryBudget> OF_PROCESS = Suppliers.memoize(MemoryBudget::read);

    public static MemoryBudget ofProcess() {
        return OF_PROCESS.get();
    }

    /** The limit equals the heap unless an option sets it. */
    private static MemoryBudget read() {
        long given = Long.parseLong(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue());
        return new MemoryBudget(given > 0 ? given : Runtime.getRuntime().maxMemory());
    }

    /** The requests of clients, from their first byte until they are handled. */
    public long requests() {
        return bytes / 8 * 3;
    }

    /** The responses of leaders to this broker's followers, until their records are written. */
    public long replication() {
        return bytes / 8;
    }

    /** The responses of the sources of all mirrors, until their records are written. */
    public long mirrors() {
        return bytes / 8;
    }

    /** Free buffers that are kept for reuse. */
    public long idle() {
        return bytes / 8;
    }

    /** Copies of responses that wait for the sockets of TLS connections. */
    public long tls() {
        return bytes / 16;
    }

    /** The buffers in which compressed batches are checked. */
    public long decompression() {
        return bytes / 16;
    }

    /** The frames of the journals of all disks. They come from the eighth that has no share. */
    public long journals() {
        return bytes / 64;
    }

    /**
     * No large buffer may take the last bytes, so that a broker that lacks memory still sends heartbeats and says so.
     */
    public long reserve() {
        return bytes / 16;
    }

    /** The cache of the index comes on top of the shares, because RocksDB allocates it and not Java. */
    public long indexCache() {
        return Math.min(32L << 20, bytes / 8);
    }
}
