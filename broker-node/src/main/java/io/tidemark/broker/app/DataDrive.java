package io.tidemark.broker.app;

import io.tidemark.broker.disks.Drive;
import io.tidemark.broker.health.RecoveryProgress;
import io.tidemark.broker.health.SlowMachine;
import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.CopyAccounts;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.config.DiskConfig;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.DirectoryIdentity;
import io.tidemark.node.DiskReserve;
import io.tidemark.node.DiskSpace;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Drive} of a real broker: one entry of {@code log.dirs} with its threads, for the life of the broker. It
 * opens the directory, takes it offline when a disk call fails or hangs, and opens it again on request. Each opening is
 * a new {@link OpenDirectory}. Thread-safe.
 */
final class DataDrive implements Drive {
    /** Time between two calls of {@link #watch}. */
    static final long WATCH_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(DataDrive.class);
    /** The longest wait for a failed directory to close. */
    private static final long CLOSE_MS = 2_000;
    /** For work that may hang, and may come after {@link #threads} have ended. */
    private static final Executor OWN_THREAD =
            task -> Threads.daemon("close-directory").newThread(task).start();

    /** Blocking work on one opening of the directory. */
    interface Use {
        void of(OpenDirectory open) throws IOException;
    }

    final BrokerThreads threads;
    final DiskRoom room;

    private final BrokerContext broker;
    private final Path path;
    private final SlowMachine machine;
    /** The latest opening of the directory, which may be unfinished or have failed. */
    private volatile OpenDirectory open;

    /** The directory of the last opening that succeeded, even if it has failed since; null before the first. */
    private volatile LogDirectory directory;

    private volatile String problem = "it is not open yet";
    /** The steps on other threads, which end early if the disk hangs. */
    private final Set<CompletableFuture<Void>> steps = ConcurrentHashMap.newKeySet();
    /** Null while {@link #open} is in use; else it completes once that is closed. */
    private volatile CompletableFuture<Void> closed;

    /** True once the close of the failed {@link #open} has begun. Guarded by this. */
    private boolean closing;

    private volatile Runnable onFailure = () -> {};
    /** True if a directory that is opened again must get its {@link DiskReserve} file back. */
    private volatile boolean keepsReserve;

    DataDrive(BrokerContext broker, Path path, BrokerThreads threads, SlowMachine machine, CopyAccounts copies) {
        this.broker = broker;
        this.path = path;
        this.threads = threads;
        this.machine = machine;
        this.room = new DiskRoom(broker.config().log().reserveBytes(), copies);
        this.open = new OpenDirectory(broker, path);
    }

    @Override
    public Path path() {
        return path;
    }

    @Override
    public LogDirectory directory() {
        return directory;
    }

    @Override
    public String problem() {
        return problem;
    }

    OpenDirectory open() {
        return open;
    }

    /** False from a failure until the next opening begins. */
    boolean usable() {
        return closed == null;
    }

    void onFailure(Runnable listener) {
        onFailure = listener;
    }

    /**
     * Blocking: locks the directory, as the first step of the broker's start. Throws DirectoryException if it belongs
     * to another node or process, and IOException if it is only unusable.
     */
    List<SpareFolder> attach(OpenDirectory use) throws IOException {
        return use.attach(path.equals(broker.node().path()) ? broker::node : this::lock, machine);
    }

    private NodeDirectory lock() throws IOException {
        boolean identified = false;
        try {
            if (DirectoryIdentity.read(path).isEmpty()) {
                throw new IOException(
                        "it is not formatted; mount its disk and use 'disk online', or 'disk format' if the disk is new");
            }
            identified = true;
            return NodeDirectory.open(path, broker.id(), broker.node().clusterId());
        } catch (DirectoryException e) {
            if (identified && !(e.getCause() instanceof IOException)) {
                throw e;
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Blocking: recovers the logs, as the second step. */
    void recover(OpenDirectory use, BrokenMoves moves, RecoveryProgress progress) throws IOException {
        if (broker.config().disks().several()) {
            room.measure(() -> use.gate.get(() -> DiskSpace.of(path)));
        }
        use.recover(
                moves,
                progress,
                files -> new LogDirectory(
                        use.id(), files, room, threads.workers(), (log, cause) -> failed(use, log, cause)));
    }

    /** Brings the recovered directory online, as the last step, unless it has failed meanwhile. */
    synchronized void serve(OpenDirectory use) {
        if (use == open && usable()) {
            directory = use.directory();
        }
    }

    /** Runs a step on this drive's threads. Its failure is that of the drive. */
    CompletableFuture<Void> step(Use step) {
        return step(threads.workers().syncs(), step);
    }

    private CompletableFuture<Void> step(Executor thread, Use step) {
        OpenDirectory use = open;
        CompletableFuture<Void> done = new CompletableFuture<>();
        steps.add(done);
        done.whenComplete((nothing, failure) -> steps.remove(done));
        thread.execute(() -> {
            try {
                step.of(use);
                done.complete(null);
            } catch (IOException | RuntimeException | Error e) {
                fail(use, e);
                done.completeExceptionally(e);
            }
        });
        if (!usable()) {
            done.completeExceptionally(new IOException(problem));
        }
        return done;
    }

    /**
     * Returns periodic work that pauses while the drive is offline. Its IOException is the directory's failure (R7.23).
     */
    UpkeepJob.Work writing(String purpose, Use work) {
        return () -> {
            OpenDirectory use = open;
            if (serving() != null && serving() == use.directory()) {
                try {
                    requireMounted(use);
                    work.of(use);
                } catch (IOException e) {
                    fail(use, new IOException("cannot " + purpose + ": " + e, e));
                }
            }
        };
    }

    /** Blocking: throws if one of several disks is not mounted. Nothing must be written to an empty mount point. */
    void requireMounted(OpenDirectory use) throws IOException {
        if (broker.config().disks().several()) {
            use.gate.run(() -> Files.size(path.resolve(DirectoryIdentity.FILE)));
        }
    }

    /** Runs a write of the shutdown. The result completes when it is done, or when the drive has failed. */
    CompletableFuture<Void> lastWrite(String purpose, Use work) {
        return step(OWN_THREAD, use -> writing(purpose, work).run()).exceptionally(failure -> null);
    }

    private void fail(OpenDirectory use, Throwable cause) {
        if (use.directory() != null) {
            use.directory().fail(cause);
        } else {
            failed(use, null, cause);
        }
    }

    /** The failure of the only directory ends the process, so that other brokers take over (R7.23). */
    private void failed(OpenDirectory use, LogName log, Throwable cause) {
        if (!broker.config().disks().several()) {
            if (!broker.stopping().getAsBoolean()) {
                broker.fatal()
                        .accept("the data directory " + path + " failed"
                                + (log == null
                                        ? ": " + cause.getMessage()
                                        : ", first noticed in " + log + ": " + cause));
            }
        } else if (shut(use, cause)) {
            LOG.error(
                    "the data directory {} is offline, and so are its replicas: {}. See docs/operating/disks.md",
                    path,
                    problem);
            LOG.debug("the failure of {}", path, cause);
            List.copyOf(steps).forEach(step -> step.completeExceptionally(cause));
            onFailure.run();
        }
    }

    private synchronized boolean shut(OpenDirectory use, Throwable cause) {
        if (use != open || !usable()) {
            return false;
        }
        use.guard.shut();
        threads.impatient(true);
        problem = cause.getClass() == IOException.class || cause instanceof DirectoryException
                ? cause.getMessage()
                : cause.toString();
        if (room.explains(cause)) {
            problem = "its disk is full, so make room there (" + problem + ")";
        }
        closed = new CompletableFuture<>();
        closing = false;
        return true;
    }

    /** Fails the drive if a call hangs, and closes a failed one once no call is left. */
    void watch() {
        OpenDirectory use = open;
        long timeoutMs = broker.config().disks().failureTimeoutMs();
        if (!use.guard.stuckFor(looks(timeoutMs)).isEmpty()) {
            fail(use, new IOException("a call has taken " + timeoutMs + " ms (" + DiskConfig.FAILURE_TIMEOUT + ")"));
        }
        closeIfIdle();
    }

    /** Returns the threads whose call had lasted that long at the last {@link #watch}. */
    List<Thread> stuckFor(long ms) {
        return open.guard.seenStuckFor(looks(ms));
    }

    private static long looks(long ms) {
        return Math.max(1, ms / WATCH_MS);
    }

    private synchronized void closeIfIdle() {
        if (closed != null && !closing && open.guard.isIdle()) {
            closing = true;
            CompletableFuture<Void> done = closed;
            CompletableFuture.runAsync(open::close, OWN_THREAD).whenComplete((nothing, failure) -> done.complete(null));
        }
    }

    @Override
    public CompletableFuture<Void> reopen(boolean format, BrokenMoves moves, Set<String> taken) {
        return Objects.requireNonNullElseGet(closed, CompletableFuture<Void>::new)
                .copy()
                .orTimeout(CLOSE_MS, TimeUnit.MILLISECONDS)
                .whenComplete((nothing, late) -> {
                    if (late != null) {
                        problem =
                                "a call of the old disk still hangs; try again when the kernel has ended it, or restart the broker";
                    }
                })
                .thenCompose(nothing -> {
                    beginAnew();
                    return step(use -> openAgain(use, format, moves, taken));
                });
    }

    private synchronized void beginAnew() {
        open = new OpenDirectory(broker, path);
        closed = null;
        threads.impatient(false);
    }

    private void openAgain(OpenDirectory use, boolean format, BrokenMoves moves, Set<String> taken) throws IOException {
        if (format
                && !use.gate.get(() -> NodeDirectory.format(path, broker.node().clusterId(), broker.id(), true))) {
            throw new IOException("it is formatted already; 'disk online' brings it back");
        }
        use.attach(broker.sharesNode() && path.equals(broker.node().path()) ? this::sharedNode : this::lock, machine);
        if (taken.contains(use.id())) {
            throw new IOException("it has the directory.id of another entry of log.dirs; is it a copy?");
        }
        recover(use, moves, new RecoveryProgress());
        use.judged(broker.epoch().getAsLong());
        serve(use);
        if (keepsReserve) {
            keepReserve();
        }
    }

    private NodeDirectory sharedNode() throws IOException {
        if (DirectoryIdentity.read(path)
                .filter(now -> now.directoryId().equals(broker.node().directoryId()))
                .isEmpty()) {
            throw new IOException("it held the log of this node's controller; restart the node");
        }
        return broker.node();
    }

    void keepReserve() {
        keepsReserve = true;
        if (serving() != null) {
            DiskReserve.keep(path);
        }
    }

    /** Stores nothing, and leaves a directory open in which a call hangs. */
    void close() {
        if (!broker.config().disks().several()) {
            open.close();
        } else if (usable() || open.guard.isIdle()) {
            long patienceMs = usable() ? broker.config().disks().failureTimeoutMs() : CLOSE_MS;
            CompletableFuture.runAsync(open::close, OWN_THREAD)
                    .completeOnTimeout(null, patienceMs, TimeUnit.MILLISECONDS)
                    .join();
        }
    }
}
