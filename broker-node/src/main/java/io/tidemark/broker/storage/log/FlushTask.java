package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.List;

/**
 * Syncs what a log had written when the task was taken: first the data, then the index entries for it. The task is
 * taken on the partition loop, {@link #run} on another thread while the log takes further appends, and handed back on
 * the loop with {@link SegmentLog#completed}.
 */
public final class FlushTask {
    /**
     * The index entries, aborted transactions and producer snapshot to store after the data was synced.
     *
     * @param producers null for no snapshot
     */
    record IndexPart(
            PartitionId log,
            OffsetIndex index,
            long segmentBase,
            List<IndexEntry> entries,
            List<AbortedTransaction> aborted,
            ProducerStates producers,
            long obsoleteSnapshotsFrom,
            long obsoleteSnapshotsTo) {}

    /** Writes the small files that must be durable before the recovery point rises. */
    interface SmallFiles {
        /** Blocking. Returns true if the folder needs a sync that the task does not know of. */
        boolean store() throws IOException;
    }

    private final List<Segment> segments;
    private final SegmentList directory;
    private final SmallFiles smallFiles;
    private final boolean syncDirectory;
    private final long end;
    /** The base offset of the last segment, if the log acknowledges only synced records; else -1. */
    private final long lastBase;

    private final IndexPart indexPart;
    private volatile boolean succeeded;

    FlushTask(
            List<Segment> segments,
            SegmentList directory,
            SmallFiles smallFiles,
            boolean syncDirectory,
            long end,
            long lastBase,
            IndexPart indexPart) {
        this.segments = segments;
        this.directory = directory;
        this.smallFiles = smallFiles;
        this.syncDirectory = syncDirectory;
        this.end = end;
        this.lastBase = lastBase;
        this.indexPart = indexPart;
    }

    /**
     * Blocking. After an IOException the log must be abandoned.
     */
    public void run() throws IOException {
        for (Segment segment : segments) {
            segment.sync();
        }
        if (smallFiles.store() || syncDirectory) {
            directory.syncDirectory();
        }
        // G3.14: the note needs a sync of its own, or it could survive a loss of power without the segment.
        if (lastBase >= 0 && directory.note.synced(lastBase)) {
            directory.syncDirectory();
        }
        if (indexPart != null) {
            OffsetIndex index = indexPart.index();
            index.put(indexPart.log(), indexPart.segmentBase(), indexPart.entries());
            index.putAborted(indexPart.log(), indexPart.aborted());
            if (indexPart.producers() != null) {
                index.putSnapshot(indexPart.log(), end, indexPart.producers().toBytes());
                index.deleteSnapshots(
                        indexPart.log(), indexPart.obsoleteSnapshotsFrom(), indexPart.obsoleteSnapshotsTo());
            }
            index.flush();
        }
        succeeded = true;
    }

    /** Everything below this offset is durable once {@link #run} has returned. */
    public long end() {
        return end;
    }

    boolean succeeded() {
        return succeeded;
    }

    boolean includesSegments() {
        return !segments.isEmpty();
    }

    boolean includesIndex() {
        return indexPart != null;
    }

    boolean includesDirectory() {
        return syncDirectory;
    }

    void release() throws IOException {
        for (Segment segment : segments) {
            segment.release();
        }
    }
}
