package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.EpochGuesses;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Builds the log of a new partition in two steps: first in memory, and later its files. In between it can be read and can
 * announce an epoch, but none of its blocking methods may be called.
 */
public final class EmptyLog {
    private EmptyLog() {}

    /** Touches neither the disk nor the index. */
    public static SegmentLog inMemory(
            Disk disk, OffsetIndex index, PartitionId id, Path directory, LogSettings settings, CheckpointGuard guard) {
        SegmentList segments = new SegmentList(disk, directory);
        segments.add(Segment.withoutFile(disk, directory, 0));
        return new SegmentLog(
                id,
                segments,
                index,
                new StoredEpochs(new EpochCheckpoint(disk, directory), EpochHistory.EMPTY, EpochGuesses.NONE, true),
                guard,
                settings,
                new SegmentLog.Bounds(0, 0, 0),
                new Completeness(disk, directory),
                new SettlementFile(disk, directory),
                new LogJournal(id, segments, guard, List.of()));
    }

    /**
     * Blocking: creates the files in the log's folder, which must exist. The loop may use the log meanwhile. The first flush
     * makes the names durable.
     */
    public static void createFiles(SegmentLog log) throws IOException {
        Segment first = log.segments().active();
        first.createFile();
        try {
            log.segments().noteAll();
        } catch (IOException e) {
            first.leaveLog();
            throw e;
        }
    }
}
