package io.tidemark.server;

import com.google.common.primitives.Ints;
import com.sun.management.UnixOperatingSystemMXBean;
import io.tidemark.broker.storage.io.OpenFiles;
import io.tidemark.node.Threads;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides the limit of open files (ulimit -n) between the segments of logs and the connections (R10.10). Each side closes
 * idle ones to stay within its share, so that the process does not run out. The shares are computed again every few
 * seconds. Thread-safe.
 */
final class Descriptors {
    private static final Logger LOG = LoggerFactory.getLogger(Descriptors.class);

    /** A quarter of the limit, up to this many, stays free for checkpoints, the index and connections to other nodes. */
    private static final int MOST_SPARE = 2_048;

    /** The most segment files and connections that may be open. */
    record Shares(int segments, int connections) {}

    private final int disks;
    private final Executor closers;
    private final List<OpenFiles> directories = new ArrayList<>();
    private int connections;
    private boolean warned;

    Descriptors(int brokerId, int disks) {
        this.disks = disks;
        // The threads end by themselves when they have nothing to do.
        this.closers = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                1,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Threads.numberedDaemons("broker-" + brokerId + "-file-closer"));
    }

    /** Returns the share of a data directory that is being opened. */
    synchronized OpenFiles forDirectory() {
        OpenFiles files = new OpenFiles(closers);
        directories.add(files);
        divide(connections);
        return files;
    }

    /** Sets the limits of the directories, and returns that of the connections. Can block for some milliseconds. */
    synchronized int divide(int openConnections) {
        connections = openConnections;
        directories.removeIf(OpenFiles::hasEnded);
        if (!(ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system)) {
            return Integer.MAX_VALUE;
        }
        IntSummaryStatistics segments =
                directories.stream().mapToInt(OpenFiles::count).summaryStatistics();
        long limit = system.getMaxFileDescriptorCount();
        long others = Math.max(0, countOpen(system) - segments.getSum() - connections);
        Shares shares = shares(limit, others, (long) Math.max(0, segments.getMax()) * disks, connections);
        int each = Math.max(1, shares.segments() / disks);
        directories.forEach(files -> files.limit(each));
        if (!warned && segments.getMax() > each * 0.8) {
            warned = true;
            LOG.warn(
                    "the limit of {} open files leaves {} to the logs, so the files of idle segments are closed; if more"
                            + " partitions than that are busy, they are slow until you raise it (ulimit -n)",
                    limit,
                    shares.segments());
        }
        return shares.connections();
    }

    private static long countOpen(UnixOperatingSystemMXBean system) {
        // Since Linux 6.2 this size is the count, which spares the listing of thousands of entries.
        long known = new File("/proc/self/fd").length();
        try {
            return known > 0 ? known : system.getOpenFileDescriptorCount();
        } catch (InternalError e) {
            // The listing needs a descriptor itself.
            return system.getMaxFileDescriptorCount();
        }
    }

    /**
     * Segments get room to double, between a quarter and three quarters of what is usable, once connections have left it.
     *
     * @param limit not positive if the operating system does not report it
     * @param others the open descriptors that belong to neither side
     */
    static Shares shares(long limit, long others, long segments, int connections) {
        if (limit <= 0) {
            return new Shares(Integer.MAX_VALUE, Integer.MAX_VALUE);
        }
        long usable = Math.max(limit / 8, limit - Math.min(limit / 4, MOST_SPARE) - others);
        long quarter = Math.max(1, usable / 4);
        long wanted = Math.max(quarter, Math.min(2 * segments, 3 * quarter));
        long granted = Math.max(quarter, Math.min(wanted, usable - connections));
        return new Shares(Ints.saturatedCast(granted), Ints.saturatedCast(Math.max(quarter, usable - wanted)));
    }
}
