package io.tidemark.tool.backup.upkeep;

import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.Quantities;
import io.tidemark.tool.backup.format.BackupException;
import io.tidemark.tool.backup.format.BackupListing;
import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Lets one command at a time write to a store (W8). The lock is an empty file, which its holder replaces every few
 * seconds by one with a new name. A lock is taken over if its process has ended on this machine, or if it has not
 * changed for a minute; no two clocks are compared. A holder that was only paused notices that in {@link #confirm}.
 */
public final class WriterLock implements AutoCloseable {
    static final long STALE_MS = 60_000;

    private static final long RENEW_MS = 5_000;
    private static final long WATCH_MS = 500;

    private final Store store;
    private final BackupHost host;
    private String file;
    private long renewedMs;

    private WriterLock(Store store, BackupHost host) {
        this.store = store;
        this.host = host;
    }

    /** Takes the lock, or fails if another command works in the store. */
    public static WriterLock take(Store store, BackupHost host, Consumer<String> notes) throws IOException {
        WriterLock lock = new WriterLock(store, host);
        for (String stale : lock.awaitStale(notes)) {
            store.delete(stale);
        }
        try {
            lock.write();
            if (!lock.listed().equals(Set.of(lock.file))) {
                throw lock.inUse();
            }
            store.discardUnfinished();
            return lock;
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    private Set<String> awaitStale(Consumer<String> notes) throws IOException {
        Set<String> found = listed();
        long deadline = host.nowMs() + STALE_MS;
        if (!found.stream().allMatch(this::isAbandoned)) {
            notes.accept(store.location() + " is locked; waiting up to " + Quantities.time(STALE_MS)
                    + " to see whether that command still runs");
        }
        while (!found.stream().allMatch(this::isAbandoned) && host.nowMs() < deadline) {
            host.sleep(WATCH_MS);
            Set<String> now = listed();
            if (!found.containsAll(now)) {
                throw inUse();
            }
            found = now;
        }
        return found;
    }

    private boolean isAbandoned(String lock) {
        return host.hasEnded(lock.substring(BackupListing.LOCKS.length(), lock.indexOf('-')));
    }

    private Set<String> listed() throws IOException {
        return store.list(BackupListing.LOCKS).stream()
                .map(Store.Entry::name)
                .filter(BackupListing::isLock)
                .collect(Collectors.toSet());
    }

    private void write() throws IOException {
        file = BackupListing.lock(host.process(), host.randomName());
        renewedMs = host.nowMs();
        store.putBriefly(file);
    }

    private BackupException inUse() {
        return new BackupException("another 'tidemark backup' command writes to " + store.location()
                + "; repeat this one when it has ended");
    }

    /** Renews the lock if that is due. The holder calls this between all steps of its work. */
    public void keep() throws IOException {
        if (host.nowMs() - renewedMs >= RENEW_MS) {
            confirm();
        }
    }

    /** Renews the lock, and fails if it was taken over. The new file comes first, so that a later rival lists it. */
    public void confirm() throws IOException {
        String old = file;
        try {
            write();
            if (!listed().contains(old)) {
                throw new BackupException("this command has lost its lock in " + store.location()
                        + " to another one, or the lock was deleted; repeat the command");
            }
        } finally {
            remove(old);
        }
    }

    @Override
    public void close() {
        remove(file);
    }

    private void remove(String lock) {
        try {
            store.delete(lock);
        } catch (StoreException e) {
            // The next command takes the lock over.
        }
    }
}
