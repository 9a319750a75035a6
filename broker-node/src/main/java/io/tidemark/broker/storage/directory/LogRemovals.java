package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.directory.DataDirectory.FoundLog;
import io.tidemark.broker.storage.log.SegmentLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Removes the logs of one {@link LogStore} on one thread, so that the deletion of a large topic leaves the other
 * threads to rolls and new logs (R9.26). The logs that are waiting give up their names together, with one sync. That
 * comes before the deletion of files, which takes long for large logs, because a new log may be waiting for a name.
 * Thread-safe.
 */
final class LogRemovals {
    /** The most logs that give up their names together. Renames of other logs wait for so long. */
    private static final int MOST = 1_000;

    /** See {@link LogStore#remove}. */
    record Request(Claim claim, SegmentLog log, Removal removal, Consumer<Throwable> done) {}

    /** The renamed folder of a deleted log, which still has its files. */
    private record Doomed(Path folder, Consumer<Throwable> done) {}

    private final LogStore store;
    private final Path root;
    /** Guarded by this, like {@link #working}. */
    private final ArrayDeque<Request> waiting = new ArrayDeque<>();

    private boolean working;
    /** Only the working thread uses these. */
    private final ArrayDeque<Doomed> doomed = new ArrayDeque<>();

    LogRemovals(LogStore store, Path root) {
        this.store = store;
        this.root = root;
    }

    void add(Request request, Executor blocking) {
        synchronized (this) {
            waiting.add(request);
            if (working) {
                return;
            }
            working = true;
        }
        blocking.execute(this::work);
    }

    private void work() {
        for (List<Request> batch = take(); batch != null; batch = take()) {
            if (batch.isEmpty()) {
                delete(doomed.remove());
            } else {
                remove(batch);
            }
        }
    }

    /** Returns the next requests; null if the thread has nothing more to do, and must end. */
    private synchronized List<Request> take() {
        List<Request> batch = new ArrayList<>();
        while (!waiting.isEmpty() && batch.size() < MOST) {
            batch.add(waiting.remove());
        }
        working = !batch.isEmpty() || !doomed.isEmpty();
        return working ? batch : null;
    }

    /** A failure is one of the disk, so it fails all these removals. */
    private void remove(List<Request> batch) {
        Map<Request, Path> folders;
        try {
            folders = store.withoutRenames(() -> vacate(batch));
            store.renameDue(Runnable::run);
        } catch (Throwable problem) {
            batch.forEach(request -> request.done.accept(problem));
            return;
        }
        for (Request request : batch) {
            if (request.log != null && request.removal == Removal.DELETE) {
                doomed.add(new Doomed(folders.get(request), request.done));
            } else {
                request.done.accept(null);
            }
        }
    }

    /** Frees the names, and returns the new paths of the folders. */
    private Map<Request, Path> vacate(List<Request> batch) throws IOException {
        Map<FoundLog, Removal> logs = new LinkedHashMap<>();
        for (Request request : batch) {
            if (request.log == null) {
                store.directory.discardUnfinished(request.claim.held);
            } else {
                if (request.removal != Removal.DELETE) {
                    request.log.leaveJournal();
                }
                request.log.abandon();
                logs.put(found(request.claim), request.removal);
            }
        }
        Map<FoundLog, Path> renamed = logs.isEmpty() ? Map.of() : store.directory.removeLogs(logs, store.spare::add);
        Map<Request, Path> folders = new LinkedHashMap<>();
        for (Request request : batch) {
            if (request.log != null) {
                // J6: until the rename was durable, a loss of power could bring the log back.
                request.log.journal().retire();
                folders.put(request, renamed.get(found(request.claim)));
            }
            store.claims.removed(request.claim);
        }
        return folders;
    }

    private FoundLog found(Claim claim) {
        return new FoundLog(claim.held, claim.id, LogFileNames.directory(root, claim.held));
    }

    /** The last of many removals writes the files that list all logs. */
    private void delete(Doomed log) {
        Throwable problem = null;
        try {
            if (doomed.isEmpty() && !store.claims.hasLeaving()) {
                store.directory.deleteRemoved(log.folder);
            } else {
                store.directory.emptyRemoved(log.folder);
            }
        } catch (Throwable e) {
            problem = e;
        }
        log.done.accept(problem);
    }
}
