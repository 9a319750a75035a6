package io.tidemark.broker.disks.drive;

import io.tidemark.broker.disks.Drive;
import io.tidemark.broker.disks.drive.DrivePhase.Event;
import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.node.DirectoryException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * The state machine of a {@link Drive}: takes its directory offline at a failure, closes it once no call hangs, and
 * opens it again on request, by the table of {@link DrivePhase}. It has no thread, clock or file of its own, so that the
 * simulation runs the same code as a broker. A subclass opens the directory, and calls {@link #closeIfIdle} regularly.
 * Thread-safe.
 *
 * @param <O> one attempt to open the directory; events of any but the latest are ignored
 */
public abstract class DriveLifecycle<O extends Opening> implements Drive {
    /** Time between two checks of a drive for calls that hang or have ended. */
    public static final long WATCH_MS = 100;

    /** The longest wait for a failed directory to close. */
    static final long CLOSE_MS = 2_000;

    /** Blocking work on one opening of the directory. */
    public interface Use<O> {
        void of(O open) throws IOException;
    }

    /**
     * The threads and the timer of a drive.
     *
     * @param steps runs blocking work, such as a recovery
     * @param closes runs the close of a failed directory, which may hang
     * @param timeout fails a future unless it completes within that many milliseconds
     * @param mayHang receives true when the drive fails, and false when it is opened again; must not block
     */
    public record Scheduling(
            Executor steps,
            Executor closes,
            ObjLongConsumer<CompletableFuture<Void>> timeout,
            Consumer<Boolean> mayHang) {}

    private final Path path;
    private final DiskRoom room;
    private final Supplier<O> openings;
    private final Scheduling threads;
    /** The steps on other threads, which end early if the disk hangs. */
    private final Set<CompletableFuture<Void>> steps = ConcurrentHashMap.newKeySet();

    /** Only {@link #advance} changes it. */
    private volatile DrivePhase phase = DrivePhase.OPENING;
    /** The latest opening of the directory, which may be unfinished or have failed. */
    private volatile O open;
    /** The directory of the last opening that succeeded, even if it has failed since; null before the first. */
    private volatile LogDirectory directory;
    /** Completes when the opening that failed last is closed; null before the first failure. */
    private volatile CompletableFuture<Void> closed;

    /** Why the opening that failed last did so; null before the first failure. */
    private volatile Throwable failure;

    private volatile String problem = "it is not open yet";
    private volatile Runnable onFailure = () -> {};

    /** @param openings returns a new opening, without a call to the disk */
    protected DriveLifecycle(Path path, DiskRoom room, Supplier<O> openings, Scheduling threads) {
        this.path = path;
        this.room = room;
        this.openings = openings;
        this.threads = threads;
        this.open = openings.get();
    }

    /** Blocking: recovers the directory for {@link #reopen}, and calls {@link #serve}. */
    protected abstract void openAgain(O use, boolean format, BrokenMoves moves, Set<String> taken) throws IOException;

    /** Called once for each opening that fails, before the listener is notified. Must not block. */
    protected abstract void wentOffline(Throwable cause);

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

    public DiskRoom room() {
        return room;
    }

    /** Returns the latest opening, which may be unfinished or have failed. */
    public O open() {
        return open;
    }

    /** False from a failure until the next opening begins. */
    public boolean usable() {
        DrivePhase now = phase;
        return now == DrivePhase.OPENING || now == DrivePhase.ONLINE;
    }

    /** The listener runs on the thread that has noticed the failure, and must not block. */
    public void onFailure(Runnable listener) {
        onFailure = listener;
    }

    /**
     * Applies an event of that opening, and returns false if it is ignored. The effect runs first, so that a thread
     * that reads the new phase also sees the effect.
     */
    private synchronized boolean advance(O use, Event event, Runnable effect) {
        DrivePhase next = phase.after(event);
        if (use != open || next == phase) {
            return false;
        }
        effect.run();
        phase = next;
        return true;
    }

    /** Brings the recovered directory online, unless it has failed meanwhile. */
    protected void serve(O use) {
        advance(use, Event.RECOVERED, () -> directory = use.directory());
    }

    /** Runs a step on this drive's threads. Its failure is that of the drive, and the drive's failure ends it. */
    CompletableFuture<Void> step(Use<O> step) {
        return step(threads.steps, step);
    }

    CompletableFuture<Void> step(Executor thread, Use<O> step) {
        O use = open;
        CompletableFuture<Void> done = new CompletableFuture<>();
        steps.add(done);
        done.whenComplete((nothing, cause) -> steps.remove(done));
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
            done.completeExceptionally(failure);
        }
        return done;
    }

    /** Fails an opening. Its directory fails first if it has one, so that the partitions see the failure. */
    public void fail(O use, Throwable cause) {
        if (use.directory() != null) {
            use.directory().fail(cause);
        } else {
            failed(use, null, cause);
        }
    }

    /**
     * Takes the drive offline. The opening's {@link LogDirectory} must report its failure here.
     *
     * @param log the log in which the failure showed, or null
     */
    protected void failed(O use, LogName log, Throwable cause) {
        if (advance(use, Event.FAILURE, () -> shut(use, cause))) {
            wentOffline(cause);
            List.copyOf(steps).forEach(step -> step.completeExceptionally(cause));
            onFailure.run();
        }
    }

    private void shut(O use, Throwable cause) {
        use.refuseCalls();
        threads.mayHang.accept(true);
        failure = cause;
        problem = cause.getClass() == IOException.class || cause instanceof DirectoryException
                ? cause.getMessage()
                : cause.toString();
        if (room.explains(cause)) {
            problem = "its disk is full, so make room there (" + problem + ")";
        }
        closed = new CompletableFuture<>();
    }

    /** Begins to close a failed directory if none of its calls is left. */
    protected synchronized void closeIfIdle() {
        // Holding the lock keeps a failure from coming between the check and the event: until then, calls may begin.
        O use = open;
        if (use.isIdle() && advance(use, Event.CALLS_ENDED, () -> {})) {
            CompletableFuture<Void> done = closed;
            CompletableFuture.runAsync(use::close, threads.closes).whenComplete((nothing, cause) -> {
                advance(use, Event.FILES_CLOSED, () -> {});
                done.complete(null);
            });
        }
    }

    @Override
    public CompletableFuture<Void> reopen(boolean format, BrokenMoves moves, Set<String> taken) {
        CompletableFuture<Void> ready = switch (phase) {
            case OPENING, ONLINE -> new CompletableFuture<>(); // nothing closes, so the wait times out
            case FAILED, CLOSING -> closed.copy();
            case CLOSED -> CompletableFuture.completedFuture(null);
        };
        threads.timeout.accept(ready, CLOSE_MS);
        return ready.whenComplete((nothing, late) -> {
                    if (late != null) {
                        problem =
                                "a call of the old disk still hangs; try again when the kernel has ended it, or restart the broker";
                    }
                })
                .thenCompose(nothing -> {
                    if (!advance(open, Event.REOPEN, this::beginAnew)) {
                        throw new IllegalStateException(path + " cannot be opened again while it is " + phase);
                    }
                    return step(use -> openAgain(use, format, moves, taken));
                });
    }

    private void beginAnew() {
        open = openings.get();
        threads.mayHang.accept(false);
    }
}
