package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.journal.JournalTrack;
import io.tidemark.broker.storage.journal.JournalWrite;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * One log's share in the journal of its data directory: its stamp, and its writes that are not durable yet. Called on the
 * partition loop only, except for methods marked "Blocking" (see the package).
 *
 * <p>A replay trusts the folder's stamp, and the batches that it finds in the segments. So the log is <em>ready</em> for the
 * journal only if neither can change in a loss of power: after an orderly stop, after a flush in this run, or if the log is new.
 */
public final class LogJournal {
    /** No journal takes more than this at a time, so the log need not remember further writes. */
    private static final int MOST_WAITING_BYTES = 1 << 20;

    private final PartitionId id;
    private final SegmentList segments;
    private final CheckpointGuard guard;
    private final StampNote stamp;

    /** The writes that neither the journal nor a flush has taken. They have no gap. */
    private final List<JournalWrite> waiting = new ArrayList<>(0);

    private int waitingBytes;

    /** Null unless the log is ready. */
    private volatile JournalTrack track;

    /** True if the journal may have entries with the present stamp. */
    private boolean used;

    /** The end of the writes that the journal has taken; 0 after it has refused one. */
    private long handedTo;

    /** True until {@code partition.metadata} is known to be synced. */
    private volatile boolean isNew;

    /** True if this run has made the folder, with its stamp. */
    private boolean created;

    /** @param names the content of the log's folder */
    LogJournal(PartitionId id, SegmentList segments, CheckpointGuard guard, List<String> names) {
        this.id = id;
        this.segments = segments;
        this.guard = guard;
        this.stamp = new StampNote(segments.disk(), segments.directory(), names);
    }

    public long stamp() {
        return stamp.get();
    }

    /** True while a start may need the data directory's list of new logs to find this log. May be called on any thread. */
    public boolean isNew() {
        return isNew;
    }

    /** Blocking: gives a folder that has no synced file yet its stamp. */
    public void create() throws IOException {
        isNew = true;
        created = true;
        giveStamp();
    }

    /** Notes that an earlier run may have left {@code partition.metadata} unsynced. */
    void markAsNew() {
        isNew = true;
    }

    boolean isReady() {
        return track != null;
    }

    /** Lets the journal take the writes behind the recovery point, if the folder has a stamp. */
    void ready(long recoveryPoint) {
        if (track == null && stamp.get() != StampNote.NONE) {
            track = new JournalTrack(id, stamp.get(), recoveryPoint);
        }
    }

    /** Called when the data directory has listed the log, if that is new. One that this run has created is ready then. */
    void listed(long recoveryPoint) {
        if (created) {
            ready(recoveryPoint);
        }
    }

    /** Returns the end of the entries that are durable; 0 if there are none. May be called on any thread. */
    long journaled() {
        JournalTrack present = track;
        return present == null ? 0 : present.journaled();
    }

    /** Returns the end of the writes that are in the journal, or on their way into it. */
    public long handedTo() {
        return Math.max(handedTo, journaled());
    }

    public int waitingBytes() {
        return waitingBytes;
    }

    /** Notes a write of so many bytes to the active segment, with the offsets from {@code from} to {@code to}. */
    void wrote(int bytes, long from, long to) {
        if (bytes > MOST_WAITING_BYTES - waitingBytes) {
            forgetWaiting();
        } else {
            waiting.add(new SegmentWrite(segments.active(), bytes, from, to));
            waitingBytes += bytes;
        }
    }

    /**
     * Passes the waiting writes on, and returns true, if the log is ready and they continue what is durable or on its way (J4).
     *
     * @param end the log end offset
     */
    public boolean handOver(long recoveryPoint, long end, BiConsumer<JournalTrack, JournalWrite> journal) {
        JournalTrack present = track;
        if (present == null || waiting.isEmpty() || waiting.getFirst().from() > Math.max(recoveryPoint, handedTo())) {
            return false;
        }
        used = true;
        for (int i = 0; i < waiting.size(); i++) {
            journal.accept(present, waiting.get(i));
        }
        handedTo = end;
        forgetWaiting();
        return true;
    }

    /** Called when the journal has refused a write, so that later ones would follow a gap. */
    public void refused() {
        handedTo = 0;
    }

    void forgetWaiting() {
        waiting.clear();
        waitingBytes = 0;
    }

    /** Blocking: gives the folder a stamp unless it has one. The caller syncs the folder if this returns true. */
    boolean giveStamp() throws IOException {
        if (stamp.get() == StampNote.NONE) {
            stamp.set(guard.newStamp());
            return stamp.get() != StampNote.NONE;
        }
        return false;
    }

    /** Blocking: gives a new log a synced {@code partition.metadata}. The caller syncs the folder if this returns true. */
    boolean syncIdentity() throws IOException {
        if (isNew) {
            synchronized (segments.metadataLock) {
                PartitionMetadata.writeAgain(segments.disk(), segments.directory(), id.topicId());
            }
        }
        return isNew;
    }

    /** Called when the segments up to this offset and the folder are synced. */
    void flushed(long recoveryPoint) {
        isNew = false;
        ready(recoveryPoint);
        if (track != null) {
            track.flushed(recoveryPoint);
        }
    }

    /** True if the journal may have entries with the present stamp. */
    public boolean isUsed() {
        return used;
    }

    /** Blocking: voids all entries, durably. The log must be flushed, or it would lose them (J1). */
    void changeStamp() throws IOException {
        guard.beforeNewStamp();
        stamp.set(guard.newStamp());
        segments.syncDirectory();
        used = false;
    }

    /** Called after the log was durably truncated, or has started over. */
    void restartAt(long recoveryPoint) {
        if (isReady()) {
            retire();
            ready(recoveryPoint);
        }
        forgetWaiting();
    }

    /** Returns a stamp for a copy of the log, to which none of its entries may apply. */
    long stampForCopy() {
        return guard.newStamp();
    }

    /** Called when the log uses its complete and synced copy on another disk, which has these files. */
    void moved(List<String> names, long end) {
        retire();
        used = false;
        isNew = false;
        stamp.find(names);
        ready(end);
    }

    /** Frees the entries, because the log is synced or durably removed. May be called on any thread once the log has stopped. */
    public void retire() {
        JournalTrack old = track;
        track = null;
        handedTo = 0;
        if (old != null) {
            old.retire();
        }
    }
}
