package io.tidemark.broker.storage.io;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Tracks the calls that are in progress on one of a broker's several disks. It finds one that hangs (D5), and lets none
 * begin once the disk has failed, so that no late write meets the recovered logs (D7). A call takes no lock and reads
 * no clock. Thread-safe.
 */
public final class DiskGuard implements Gate {
    /** The calls of one thread. */
    static final class Caller {
        private final Thread thread = Thread.currentThread();
        /** Rises whenever a call begins or ends, and is odd during a call. */
        private volatile long count;
        /** True during a call whose time grows with the size of a log. */
        private volatile boolean lengthy;

        /** The number of nested calls in progress. */
        private int depth;
        /** The {@link #count} at the last check by {@link DiskGuard#stuckFor}. */
        private long seen;
        /** The number of checks in a row that have found the thread in the same call. */
        private int looks;

        void leave() {
            count = count + (--depth == 0 ? 1 : 2);
        }
    }

    private final Queue<Caller> callers = new ConcurrentLinkedQueue<>();
    private final ThreadLocal<Caller> own = ThreadLocal.withInitial(() -> {
        Caller caller = new Caller();
        callers.add(caller);
        return caller;
    });
    private final Path root;
    private volatile boolean shut;

    public DiskGuard(Path root) {
        this.root = root;
    }

    /** A call within another one counts as its progress. */
    Caller enter() throws IOException {
        Caller caller = own.get();
        caller.count = caller.count + (caller.depth++ == 0 ? 1 : 2);
        if (shut) {
            caller.leave();
            throw new IOException(root + " is offline");
        }
        return caller;
    }

    @Override
    public <T> T get(Gate.Query<T> query) throws IOException {
        Caller caller = enter();
        try {
            return query.get();
        } finally {
            caller.leave();
        }
    }

    /** Like {@link #run}, for a call that may take any time. */
    void runLengthy(Gate.Action action) throws IOException {
        own.get().lengthy = true;
        try {
            run(action);
        } finally {
            own.get().lengthy = false;
        }
    }

    /**
     * Returns the threads whose call has lasted that many calls of this method. It counts these and not the time, so
     * that a suspended process blames no disk.
     */
    public synchronized List<Thread> stuckFor(long looks) {
        callers.removeIf(caller -> !caller.thread.isAlive());

        for (Caller caller : callers) {
            long count = caller.count;
            caller.looks = count % 2 == 1 && count == caller.seen && !caller.lengthy ? caller.looks + 1 : 0;
            caller.seen = count;
        }
        return seenStuckFor(looks);
    }

    /** Like {@link #stuckFor}, as of its last call. */
    public synchronized List<Thread> seenStuckFor(long looks) {
        return callers.stream()
                .filter(caller -> caller.looks >= looks)
                .map(caller -> caller.thread)
                .toList();
    }

    /** Refuses all later calls. */
    public void shut() {
        shut = true;
    }

    public boolean isIdle() {
        return callers.stream().allMatch(caller -> caller.count % 2 == 0);
    }
}
