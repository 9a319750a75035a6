package io.tidemark.broker.storage.journal;

import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Makes the writes of all logs of a data directory durable together. Its thread puts all writes that wait into one frame, syncs
 * it, notifies the event loops, and begins the next (J5). There is no timer: a slow disk makes large frames. No method blocks
 * unless it says so, and any thread may call them. Times are monotonic milliseconds.
 */
public final class Journal {
    /** An empty frame follows after this time without writes, so that damage to the last records cannot pass for a torn end. */
    public static final long SEAL_AFTER_MS = 100;

    /** The time of a larger frame says more about its size than about the disk. */
    private static final int SMALL_FRAME_BYTES = 256 << 10;

    /** Each frame has this part in the average time. */
    private static final int WEIGHT = 16;

    /**
     * @param frames runs the frames, and nothing else that may take long
     * @param upkeep makes, frees and deletes files
     * @param nanos a monotonic clock, for the time of frames
     */
    public record Threads(Executor frames, Executor upkeep, LongSupplier nanos) {}

    private final Disk disk;
    private final Path root;
    private final long id;
    private final JournalSettings settings;
    private final JournalHome home;
    private final Threads threads;
    private final JournalFiles files;

    private final Queue<JournalWrite> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean writing = new AtomicBoolean();
    private final AtomicBoolean keeping = new AtomicBoolean();
    private final AtomicLong ownSyncs = new AtomicLong();
    private final LongAdder logBytes = new LongAdder();
    private final Runnable nextFrame = this::runFrame;

    private volatile long nowMs;
    private volatile long lastWriteMs;
    private volatile boolean ticked;
    private volatile boolean upkeepDue;
    private volatile boolean closed;
    private volatile Throwable failure;
    private volatile long frameMicros;

    /** The number of the next frame. Only the journal's thread changes this and the following fields. */
    private volatile long frames;

    private volatile long writtenBytes;
    private volatile Disk.File open;
    private final List<JournalWrite> taken = new ArrayList<>();
    private final List<JournalWrite.Listener> listeners = new ArrayList<>();
    private final ByteBuffer[] frame = new ByteBuffer[1];
    private JournalFile current;
    private boolean sealed = true;

    /** @param id a random number */
    public Journal(Disk disk, Path root, long id, JournalSettings settings, JournalHome home, Threads threads) {
        this.disk = disk;
        this.root = root;
        this.id = id;
        this.settings = settings;
        this.home = home;
        this.threads = threads;
        this.files = new JournalFiles(disk, root, id, settings, home);
    }

    /** Blocking: deletes the journal of a data directory, which must have no needed entry. */
    public static void delete(Disk disk, Path root) throws IOException {
        JournalFiles.delete(disk, root);
    }

    /** Blocking: true if the data directory has the files of a journal, needed or not. */
    public static boolean exists(Disk disk, Path root) throws IOException {
        return disk.exists(JournalState.pathIn(root));
    }

    public static Path folderIn(Path root) {
        return root.resolve(JournalState.FOLDER);
    }

    static ByteBuffer aligned(int bytes, int block) {
        return ByteBuffer.allocateDirect(bytes + block).alignedSlice(block).slice(0, bytes);
    }

    public JournalSettings settings() {
        return settings;
    }

    /** Returns the most bytes that one log may hand over at a time; 0 while the journal has no room. */
    public int mostWriteBytes() {
        return files.hasRoom() && !closed ? frameBytes() / 2 : 0;
    }

    private int frameBytes() {
        return Math.min(settings.sizes().frame(), files.fileBytes());
    }

    /** Queues a write for the frame that {@link #begin} starts. The writes of one track must come in their order. */
    public void add(JournalTrack track, JournalWrite write, JournalWrite.Listener listener) {
        write.track = track;
        write.listener = listener;
        waiting.add(write);
    }

    /** Starts a frame with the writes that wait, unless one is in progress: the next one then follows at once. */
    public void begin(long timeMs) {
        nowMs = timeMs;
        lastWriteMs = timeMs;
        wake();
    }

    /** Must be called {@link #SEAL_AFTER_MS} after the last write, and then at intervals of {@link #tickMs}. */
    public void tick(long timeMs) {
        nowMs = timeMs;
        ticked = true;
        wake();
    }

    public long tickMs() {
        return Math.max(SEAL_AFTER_MS, settings.checkpoint().fileMs() / 24);
    }

    /** Counts a sync that a log makes by itself. Returns true if the journal is wanted, and so needs its ticks. */
    public boolean ownSync(long timeMs) {
        boolean wanted = ownSyncs.incrementAndGet() >= settings.syncsBeforeFiles();
        if (wanted && !files.hasRoom()) {
            nowMs = timeMs;
            keepSoon();
        }
        return wanted;
    }

    /** Counts bytes that a log has written, whoever syncs them. */
    public void logWrote(int bytes) {
        logBytes.add(bytes);
    }

    /** Returns the sum of {@link #logWrote}. */
    public long logBytes() {
        return logBytes.sum();
    }

    /** Returns the recent average time of a small frame with its sync; 0 before the first. */
    public long frameMicros() {
        return frameMicros;
    }

    /**
     * @param bytes the size of all files
     * @param usedBytes the size of the files that are not free
     */
    public record Figures(long frames, long writtenBytes, long ownSyncs, long bytes, long usedBytes) {}

    public Figures figures() {
        return new Figures(frames, writtenBytes, ownSyncs.get(), files.bytes(), files.usedBytes());
    }

    /** True if a log needs an entry. Call this only when the journal's threads have ended. */
    public boolean isNeeded() {
        return files.isNeeded();
    }

    /** Takes no more writes, and leaves the files as they are. */
    public void close() {
        closed = true;
        try {
            closeFile();
        } catch (IOException e) {
            // The descriptor is free all the same, and each frame that counts was synced.
        }
    }

    // ---- frames ----

    private void wake() {
        if (!writing.get() && writing.compareAndSet(false, true)) {
            threads.frames.execute(nextFrame);
        }
    }

    private void runFrame() {
        try {
            if (failure == null && !closed) {
                writeFrame();
            } else {
                refuseAll();
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            fail(e);
        }
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).frameEnded(failure);
        }
        listeners.clear();
        taken.clear();
        writing.set(false);
        if (!waiting.isEmpty() || ticked && failure == null && !closed) {
            wake();
        }
    }

    private void writeFrame() throws IOException {
        boolean tick = ticked;
        ticked = false;
        JournalWrite first = waiting.peek();
        boolean seals = tick && first == null && !sealed && nowMs - lastWriteMs >= SEAL_AFTER_MS;
        if (first != null || seals) {
            if (makeRoom(seals ? 0 : Frame.ENTRY_HEADER_BYTES + first.length)) {
                fill();
                if (seals || !taken.isEmpty()) {
                    sync();
                }
            } else {
                refuseAll();
            }
        }
        if (tick) {
            if (current != null
                    && current.usedForMs(nowMs) >= settings.checkpoint().fileMs()) {
                leave();
            }
            keepSoon();
        }
    }

    /** Returns true if the current file has room for a frame with so many bytes of entries. */
    private boolean makeRoom(int bytes) throws IOException {
        if (current != null && current.position + Frame.HEADER_BYTES + bytes > files.fileBytes()) {
            leave();
        }
        if (current == null) {
            current = files.next(nowMs);
            keepSoon();
            open = current == null ? null : disk.openForBlocks(JournalState.pathOf(root, current.number));
        }
        return current != null;
    }

    private void leave() throws IOException {
        closeFile();
        current = null;
        files.leave(frames);
    }

    private void closeFile() throws IOException {
        Disk.File file = open;
        open = null;
        if (file != null) {
            file.close();
        }
    }

    /** Copies the writes that wait into the frame, as far as it has room. */
    private void fill() {
        if (frame[0] == null) {
            frame[0] = aligned(frameBytes(), settings.sizes().block());
        }
        ByteBuffer bytes = frame[0].clear().position(Frame.HEADER_BYTES);
        int room = Math.min(bytes.capacity(), files.fileBytes() - current.position);
        for (JournalWrite write = waiting.peek();
                write != null && bytes.position() + Frame.ENTRY_HEADER_BYTES + write.length <= room;
                write = waiting.peek()) {
            waiting.remove();
            listen(write);
            if (!write.track.needs(write.to)) {
                write.outcome = JournalWrite.Outcome.DURABLE;
            } else if (write.track.isContinuedAt(write.from) && copy(write, bytes)) {
                write.track.taken = write.to;
                current.took(write);
                taken.add(write);
            } else {
                write.outcome = JournalWrite.Outcome.REFUSED;
            }
        }
    }

    private static boolean copy(JournalWrite write, ByteBuffer bytes) {
        int start = bytes.position();
        int end = start + Frame.ENTRY_HEADER_BYTES + write.length;
        Frame.putEntryHeader(bytes.limit(end), write);
        boolean copied = write.copyTo(bytes);
        bytes.limit(bytes.capacity()).position(copied ? end : start);
        return copied;
    }

    private void sync() throws IOException {
        Frame.finish(frame[0], id, frames, settings.sizes().block());
        int bytes = frame[0].remaining();
        long begunNanos = threads.nanos.getAsLong();
        open.write(frame, current.position);
        open.sync();
        for (int i = 0; i < taken.size(); i++) {
            JournalWrite write = taken.get(i);
            write.track.journaled(write.to);
            write.outcome = JournalWrite.Outcome.DURABLE;
        }
        current.position += bytes;
        sealed = taken.isEmpty();
        frames = frames + 1;
        writtenBytes = writtenBytes + bytes;
        if (bytes <= SMALL_FRAME_BYTES) {
            long micros = (threads.nanos.getAsLong() - begunNanos) / 1_000;
            frameMicros = frameMicros == 0 ? micros : frameMicros + (micros - frameMicros) / WEIGHT;
        }
    }

    private void refuseAll() {
        for (JournalWrite write = waiting.poll(); write != null; write = waiting.poll()) {
            listen(write);
            write.outcome = JournalWrite.Outcome.REFUSED;
        }
    }

    private void listen(JournalWrite write) {
        if (!listeners.contains(write.listener)) {
            listeners.add(write.listener);
        }
    }

    private void fail(Throwable problem) {
        if (failure == null && !closed) {
            IOException cause = problem instanceof IOException ofDisk ? ofDisk : new IOException(problem);
            failure = cause;
            home.failed(cause);
        }
    }

    // ---- files ----

    private void keepSoon() {
        upkeepDue = true;
        if (failure == null && !closed && keeping.compareAndSet(false, true)) {
            threads.upkeep.execute(this::keep);
        }
    }

    private void keep() {
        upkeepDue = false;
        boolean again = false;
        try {
            again = failure == null && !closed && files.keep(nowMs);
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            fail(e);
        }
        keeping.set(false);
        if (again || upkeepDue) {
            keepSoon();
        }
    }
}
