package io.tidemark.broker.disks.drive;

import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.CopyAccounts;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.broker.storage.disk.DescriptorShortage;
import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.config.DiskConfig;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.DirectoryIdentity;
import io.tidemark.node.DiskReserve;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One entry of {@code log.dirs} in a real broker, for the life of that broker. It gives the {@link DriveLifecycle} a real
 * disk and real threads: it locks, formats and recovers the directory, and notices calls that hang. {@link DataDrives}
 * creates and starts the drives. Thread-safe.
 */
public class DataDrive extends DriveLifecycle<OpenDirectory> {
    private static final Logger LOG = LoggerFactory.getLogger(DataDrive.class);
    /** For work that may hang, and may come after the {@link #workers} have ended. */
    private static final Executor OWN_THREAD =
            task -> Threads.daemon("close-directory").newThread(task).start();

    /**
     * The threads that the broker gives to a drive. The broker also stops them.
     *
     * @param mayHang receives true while a stop must not wait for them, because they may hang in a failed disk
     */
    public record Pools(LogDirectory.Workers workers, Journal.Threads journal, Consumer<Boolean> mayHang) {}

    final DrivePorts ports;

    private final LogDirectory.Workers workers;
    private final Journal.Threads journal;
    /** True if a directory that is opened again must get its {@link DiskReserve} file back. */
    private volatile boolean keepsReserve;

    /** {@link DescriptorShortage#pauses} at the last {@link #watch}. Only that thread uses this and the next field. */
    private long seenPauses;

    /** The calls of {@link #watch} since a thread last waited for a file descriptor. */
    private long looksSinceShortage;

    DataDrive(DrivePorts ports, Path path, Pools pools, CopyAccounts copies, Supplier<OpenDirectory> openings) {
        super(
                path,
                new DiskRoom(ports.reserveBytes(), copies),
                openings,
                new Scheduling(
                        pools.workers.syncs(),
                        OWN_THREAD,
                        (future, ms) -> future.orTimeout(ms, TimeUnit.MILLISECONDS),
                        pools.mayHang));
        this.ports = ports;
        this.workers = pools.workers;
        this.journal = pools.journal;
    }

    /**
     * Blocking: locks the directory, as the first step of the broker's start. Throws DirectoryException if it belongs
     * to another node or process, and IOException if it is only unusable.
     */
    List<SpareFolder> attach(OpenDirectory use) throws IOException {
        return use.attach(path().equals(ports.node().path()) ? ports::node : this::lock);
    }

    private NodeDirectory lock() throws IOException {
        boolean identified = false;
        try {
            if (DirectoryIdentity.read(path()).isEmpty()) {
                throw new IOException(
                        "it is not formatted; mount its disk and use 'tidemark disk online', or 'tidemark disk format' if the disk is new");
            }
            identified = true;
            return NodeDirectory.open(path(), ports.brokerId(), ports.node().clusterId());
        } catch (DirectoryException e) {
            if (identified && !(e.getCause() instanceof IOException)) {
                throw e;
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Blocking: recovers the logs, as the second step. */
    void recover(OpenDirectory use, BrokenMoves moves, OpenDirectory.Progress progress) throws IOException {
        use.measure(room());
        use.recover(
                moves,
                progress,
                files -> new LogDirectory(use.id(), files, room(), workers, (log, cause) -> failed(use, log, cause)));
        use.directory().logs().startJournal(ports.journal(), journal);
    }

    /**
     * Blocking: runs a write unless the drive is offline. Its IOException is the directory's failure (R7.23).
     *
     * @param purpose completes a sentence that begins with "cannot"
     */
    public void write(String purpose, Use<OpenDirectory> work) {
        OpenDirectory use = open();
        if (serving() != null && serving() == use.directory()) {
            try {
                use.requireMounted();
                work.of(use);
            } catch (IOException e) {
                fail(use, new IOException("cannot " + purpose + ": " + e, e));
            }
        }
    }

    /** Runs a write of the shutdown. The result completes when it is done, or when the drive has failed. */
    CompletableFuture<Void> lastWrite(String purpose, Use<OpenDirectory> work) {
        return step(OWN_THREAD, use -> write(purpose, work)).exceptionally(failure -> null);
    }

    @Override
    protected void wentOffline(Throwable cause) {
        LOG.error(
                "the data directory {} is offline, and so are its replicas: {}. See docs/operating/disks.md",
                path(),
                problem());
        LOG.debug("the failure of {}", path(), cause);
    }

    /** Fails the drive if a call hangs, and closes a failed one once no call is left. */
    void watch() {
        OpenDirectory use = open();
        long timeoutMs = ports.config().failureTimeoutMs();
        long pauses = DescriptorShortage.pauses();
        looksSinceShortage = pauses == seenPauses ? looksSinceShortage + 1 : 0;
        seenPauses = pauses;
        if (!use.guard.stuckFor(looks(timeoutMs)).isEmpty() && !lackedDescriptors()) {
            fail(use, new IOException("a call has taken " + timeoutMs + " ms (" + DiskConfig.FAILURE_TIMEOUT + ")"));
        }
        closeIfIdle();
    }

    /** True if the process ran out of descriptors within the failure timeout. A long call then proves no fault (R10.10). */
    boolean lackedDescriptors() {
        return looksSinceShortage < looks(ports.config().failureTimeoutMs());
    }

    /** Returns the threads whose call had lasted that long at the last {@link #watch}. */
    List<Thread> stuckFor(long ms) {
        return open().guard.seenStuckFor(looks(ms));
    }

    private static long looks(long ms) {
        return Math.max(1, ms / WATCH_MS);
    }

    @Override
    protected void openAgain(OpenDirectory use, boolean format, BrokenMoves moves, Set<String> taken)
            throws IOException {
        if (format
                && !use.gate.get(
                        () -> NodeDirectory.format(path(), ports.node().clusterId(), ports.brokerId(), true))) {
            throw new IOException("it is formatted already; 'tidemark disk online' brings it back");
        }
        use.attach(ports.sharesNode() && path().equals(ports.node().path()) ? this::sharedNode : this::lock);
        if (taken.contains(use.id())) {
            throw new IOException("it has the directory.id of another entry of log.dirs; is it a copy?");
        }
        recover(use, moves, OpenDirectory.Progress.NONE);
        use.judged(ports.epoch().getAsLong());
        serve(use);
        if (keepsReserve) {
            keepReserve();
        }
    }

    private NodeDirectory sharedNode() throws IOException {
        if (DirectoryIdentity.read(path())
                .filter(now -> now.directoryId().equals(ports.node().directoryId()))
                .isEmpty()) {
            throw new IOException("it held the log of this node's controller; restart the node");
        }
        return ports.node();
    }

    /** Creates the {@link DiskReserve} file, now and after each later opening. */
    public void keepReserve() {
        keepsReserve = true;
        if (serving() != null) {
            DiskReserve.keep(path());
        }
    }

    /** Stores nothing, and leaves a directory open in which a call hangs. */
    public void close() {
        if (usable() || open().isIdle()) {
            long patienceMs = usable() ? ports.config().failureTimeoutMs() : CLOSE_MS;
            CompletableFuture.runAsync(open()::close, OWN_THREAD)
                    .completeOnTimeout(null, patienceMs, TimeUnit.MILLISECONDS)
                    .join();
        }
    }
}
