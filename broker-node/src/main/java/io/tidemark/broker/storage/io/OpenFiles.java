package io.tidemark.broker.storage.io;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the segment files that one data directory keeps open, so that a broker can have more segments than file
 * descriptors (R10.10). Near the limit, background threads close the files that were not used lately. If they fall behind, a
 * thread that opens a file closes another one first. Each directory has its own, so that none waits for another disk (D1).
 * Thread-safe; reads and writes of an open file do not come here.
 */
public final class OpenFiles {
    /** For tools and simulations: tracks nothing, and closes nothing. */
    public static final OpenFiles UNLIMITED = new OpenFiles(Runnable::run);

    /** The most background threads. A close may need a sync, and syncs at the same time share the journal's commits. */
    private static final int CLOSERS = 4;

    /** The most files that a thread tries to close for its own. If all are in use, it exceeds the limit. */
    private static final int ATTEMPTS = 8;

    /** An open file whose owner can open it again. */
    public interface Member {
        /** True if the file is in use, or was used since the last call. */
        boolean usedLately();

        /** Blocking: syncs the file if necessary, and closes it. Returns false if it is in use. */
        boolean closeIfIdle();
    }

    private final Executor background;
    /** The member that was looked at longest ago comes first. Guarded by this, like {@link #closers}. */
    private final Set<Member> members = new LinkedHashSet<>();
    /** The number of regions that keep a file open until a client has taken their bytes. */
    private final AtomicInteger lent = new AtomicInteger();

    private int closers;
    private volatile int limit = Integer.MAX_VALUE;
    private volatile boolean ended;

    public OpenFiles(Executor background) {
        this.background = background;
    }

    public int limit() {
        return limit;
    }

    /** Sets the limit. Files above it are closed in the background. */
    public void limit(int files) {
        limit = files;
        startCloser();
    }

    public synchronized int count() {
        return members.size();
    }

    /** Blocking: call this before a file is opened. */
    public void makeRoom() {
        if (count() >= limit) {
            closeOne();
        }
    }

    public void opened(Member file) {
        if (this != UNLIMITED) {
            synchronized (this) {
                members.add(file);
            }
            startCloser();
        }
    }

    public synchronized void closed(Member file) {
        members.remove(file);
    }

    /** True if one more file may stay open for a client, which can be slow. {@link #takeBack} must follow then. */
    public boolean lend() {
        if (lent.incrementAndGet() <= limit / 2) {
            return true;
        }
        takeBack();
        return false;
    }

    public void takeBack() {
        lent.decrementAndGet();
    }

    /** Blocking: closes an idle file. Returns false if it has found none. */
    public boolean closeOne() {
        for (int i = 0; i < ATTEMPTS; i++) {
            Member idle = nextIdle();
            if (idle == null) {
                return false;
            }
            if (idle.closeIfIdle()) {
                return true;
            }
        }
        return false;
    }

    /** Goes round twice at most, because the first round may only clear the marks of use. */
    private synchronized Member nextIdle() {
        for (int left = ended ? 0 : 2 * members.size(); left > 0; left--) {
            Member first = members.iterator().next();
            members.remove(first);
            members.add(first);
            if (!first.usedLately()) {
                return first;
            }
        }
        return null;
    }

    private boolean isCrowded() {
        return count() > limit - limit / 8;
    }

    private void startCloser() {
        synchronized (this) {
            if (closers == CLOSERS || !isCrowded()) {
                return;
            }
            closers++;
        }
        background.execute(this::closeWhileCrowded);
    }

    private void closeWhileCrowded() {
        try {
            boolean found = true;
            while (found && isCrowded()) {
                found = closeOne();
            }
        } finally {
            synchronized (this) {
                closers--;
            }
        }
    }

    /** Called when the directory is closed: its files are left alone from now on. */
    public void end() {
        ended = this != UNLIMITED;
    }

    public boolean hasEnded() {
        return ended;
    }
}
