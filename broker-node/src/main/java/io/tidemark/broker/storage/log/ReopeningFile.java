package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.LogChangedException;
import io.tidemark.broker.storage.io.LostWritesException;
import io.tidemark.broker.storage.io.OpenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of a {@link Segment}. To its users it is always open, but it gives up its descriptor when {@link OpenFiles} asks,
 * and opens the file again at the next call (R10.10). Unsynced bytes are synced first, because the kernel may forget a failed
 * write once no process has the file open (B28). Each call first stores the {@link HeldWrites}.
 * Thread-safe; a call on an open file without such writes takes no lock.
 */
final class ReopeningFile implements Disk.File {
    private static final Logger LOG = LoggerFactory.getLogger(ReopeningFile.class);

    private final Disk disk;
    private final Path path;

    /** The latest opening, which may be closed; null before the first, and after a move to another disk. */
    private volatile Opening current;
    /** True if the path may lead to another file by now. */
    private volatile boolean nameless;
    /** The opening that {@link #keepOpen} uses until the close, or null. Guarded by this. */
    private Opening kept;
    /** Null unless a sync has failed. */
    private volatile LostWritesException lost;
    /** True if that sync came before a close, and so had no caller to fail. */
    private volatile boolean lostUnseen;

    /** Null unless the file has held a write. */
    private volatile HeldWrites held;

    ReopeningFile(Disk disk, Path path) {
        this.disk = disk;
        this.path = path;
    }

    /** Wraps a file that has no descriptor, and so stays open. */
    ReopeningFile(Disk.File open, Path name) {
        this.disk = null;
        this.path = name;
        this.current = new Opening(open, OpenFiles.UNLIMITED);
    }

    /** Creates an empty file, and replaces the file if there is one. */
    void create() throws IOException {
        disk.openFiles().makeRoom();
        adopt(disk.create(path)).release();
    }

    /** Opens the file unless it has been open before. Reports a loss that had no caller, so that no stale bytes are served. */
    void openOnce() throws IOException {
        if (lostUnseen) {
            requireNoLoss();
        }
        if (current == null) {
            use().release();
        }
    }

    /** Keeps the file readable until {@link #close}, whatever happens to its name. */
    synchronized void keepOpen() throws IOException {
        if (kept == null) {
            kept = use();
        }
    }

    /** Forbids to open the file again: later calls throw LogChangedException if they find it closed. */
    void loseName() {
        nameless = true;
    }

    /** Called when the path leads to a synced copy on another disk (D9). Calls in progress finish on the old one. */
    void moved() {
        Opening old;
        synchronized (this) {
            old = current;
            current = null;
            // The copy was checked, so what the old disk has lost must not fail the new one.
            lost = null;
            lostUnseen = false;
        }
        if (old != null) {
            old.retire();
        }
    }

    /** Returns an opening that stays until its {@link Opening#giveBack}; null if too many are lent. */
    Opening lend() throws IOException {
        storeHeld();
        Opening opening = use();
        if (opening.pool.lend()) {
            return opening;
        }
        opening.release();
        return null;
    }

    /** The caller releases the result. */
    private Opening use() throws IOException {
        Opening opening = current;
        if (opening != null && opening.retain()) {
            return opening;
        }
        disk.openFiles().makeRoom();
        synchronized (this) {
            opening = current;
            return opening != null && opening.retain() ? opening : adopt(openByName());
        }
    }

    private Disk.File openByName() throws IOException {
        try {
            if (!nameless) {
                Disk.File file = disk.open(path);
                if (!nameless) {
                    return file;
                }
                file.close();
            }
        } catch (NoSuchFileException e) {
            if (!nameless) {
                throw e;
            }
        }
        throw new LogChangedException(path);
    }

    private Opening adopt(Disk.File file) {
        Opening opening = new Opening(file, disk.openFiles());
        current = opening;
        opening.pool.opened(opening);
        return opening;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        storeHeld();
        Opening opening = use();
        try {
            return opening.file.read(target, position);
        } finally {
            opening.release();
        }
    }

    @Override
    public void write(ByteBuffer[] sources, long position) throws IOException {
        storeHeld();
        writeNow(sources, position);
    }

    /** Like {@link #write}, but leaves the bytes in their ring for now. Only the log's writer calls this. */
    void hold(RecentWrites.Kept write) throws IOException {
        if (held == null) {
            held = new HeldWrites(this::writeNow);
        }
        held.add(write);
    }

    /** Returns null unless the file has held a write. */
    HeldWrites held() {
        return held;
    }

    /** Call this before anything else than this object reads the file. */
    void storeHeld() throws IOException {
        HeldWrites writes = held;
        if (writes != null) {
            writes.store();
        }
    }

    private void writeNow(ByteBuffer[] sources, long position) throws IOException {
        if (lostUnseen) {
            requireNoLoss();
        }
        Opening opening = use();
        try {
            opening.file.write(sources, position);
        } finally {
            opening.releaseChanged();
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        storeHeld();
        Opening opening = use();
        try {
            opening.file.truncate(size);
        } finally {
            opening.releaseChanged();
        }
    }

    /** Once this has failed it always fails, because the kernel reports lost writes to one caller only (B28). */
    @Override
    public void sync() throws IOException {
        storeHeld();
        Opening opening;
        try {
            opening = use();
        } catch (LogChangedException e) {
            // The file was synced when it was closed, and has left its log since.
            requireNoLoss();
            return;
        }
        try {
            opening.sync();
        } finally {
            opening.release();
        }
    }

    private void requireNoLoss() throws LostWritesException {
        if (lost != null) {
            throw new LostWritesException(path, new IOException("an earlier sync has failed", lost));
        }
    }

    @Override
    public long size() throws IOException {
        storeHeld();
        Opening opening = use();
        try {
            return opening.file.size();
        } finally {
            opening.release();
        }
    }

    /** Empty, because the channel may close at any time; see {@link #lend}. */
    @Override
    public Optional<FileChannel> channel() {
        return Optional.empty();
    }

    @Override
    public synchronized void close() {
        nameless = true;
        if (current != null) {
            current.retire();
        }
        if (kept != null) {
            kept.release();
            kept = null;
        }
    }

    /** One descriptor of the file. It is closed when it takes no more users and the last one has left. */
    final class Opening implements OpenFiles.Member {
        private static final int UNSYNCED = 1;
        private static final int TAKES_USERS = 2;
        private static final int USER = 4;

        /** Null once it is closed. */
        private Disk.File file;

        private final OpenFiles pool;
        /** The two flags, plus {@link #USER} for each user: one word, so that no write slips between a sync and the close. */
        private final AtomicInteger state = new AtomicInteger(TAKES_USERS + USER);
        /** Only a hint for the choice of an idle file, so races do no harm. */
        private boolean used;

        private Opening(Disk.File file, OpenFiles pool) {
            this.file = file;
            this.pool = pool;
        }

        Optional<FileChannel> channel() {
            return file.channel();
        }

        void giveBack() {
            pool.takeBack();
            release();
        }

        private boolean retain() {
            used = true;
            return (state.updateAndGet(now -> (now & TAKES_USERS) == 0 ? now : now + USER) & TAKES_USERS) != 0;
        }

        private void release() {
            if (state.addAndGet(-USER) <= UNSYNCED) {
                free();
            }
        }

        private void releaseChanged() {
            if (state.updateAndGet(now -> (now | UNSYNCED) - USER) == UNSYNCED) {
                free();
            }
        }

        private void retire() {
            if ((state.getAndUpdate(now -> now & ~TAKES_USERS) & ~UNSYNCED) == TAKES_USERS) {
                free();
            }
        }

        /** Synchronized, so that a second sync waits for the result of the first. */
        private synchronized void sync() throws IOException {
            state.updateAndGet(now -> now & ~UNSYNCED);
            requireNoLoss();
            try {
                file.sync();
            } catch (LostWritesException e) {
                if (current == this) {
                    lost = e;
                }
                throw e;
            } catch (IOException e) {
                state.updateAndGet(now -> now | UNSYNCED);
                throw e;
            }
        }

        @Override
        public boolean usedLately() {
            boolean lately = used;
            used = false;
            return lately || state.get() >= USER;
        }

        @Override
        public boolean closeIfIdle() {
            if (state.compareAndSet(TAKES_USERS + UNSYNCED, TAKES_USERS + UNSYNCED + USER)) {
                try {
                    sync();
                } catch (LostWritesException e) {
                    lostUnseen = true;
                    LOG.error("{}; the next use of this segment fails its disk", e.getMessage());
                } catch (IOException e) {
                    LOG.debug("{} stays open, because it cannot be synced", path, e);
                } finally {
                    release();
                }
            }
            if (!state.compareAndSet(TAKES_USERS, 0)) {
                return false;
            }
            free();
            return true;
        }

        private void free() {
            try {
                file.close();
            } catch (IOException e) {
                // The descriptor is free all the same, and all bytes that are still needed were synced.
                LOG.debug("cannot close {}", path, e);
            }
            file = null;
            pool.closed(this);
        }
    }
}
