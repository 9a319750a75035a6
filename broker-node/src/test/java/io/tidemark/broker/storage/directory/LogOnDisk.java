package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.EpochCheckpoint;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogRecovery;
import io.tidemark.broker.storage.log.LogRig;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.PartitionMetadata;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Writes the logs that a scenario starts with to a disk that no process is using. */
public final class LogOnDisk {
    private LogOnDisk() {}

    /** Replaces the log by these batches, synced, and stores the high watermark. The epochs may decrease. */
    public static void put(
            SimDisk disk,
            OffsetIndex index,
            Path root,
            LogName name,
            PartitionId id,
            List<ByteBuffer> batches,
            long highWatermark)
            throws IOException {
        Path directory = root.resolve(name.toString());
        disk.delete(directory);
        index.deleteLog(id);
        disk.addDirectory(directory);
        disk.syncDirectory(root);
        PartitionMetadata.write(disk, directory, id.topicId());
        SegmentLog log = LogRecovery.open(
                        disk, index, id, directory, LogSettings.DEFAULTS, LogRig.NEW, (point, end) -> {})
                .log();
        long start = batches.isEmpty() ? 0 : BatchHeader.read(batches.get(0), 0).baseOffset();
        if (start > 0) {
            log.truncation().fullyAndStartAt(start);
        }
        int written = 0;
        for (ByteBuffer batch : batches) {
            BatchHeader header = BatchHeader.read(batch, 0);
            if (header.leaderEpoch() < log.epochs().latestEpoch()) {
                break;
            }
            log.persistEpochs(log.epochs().assign(header.leaderEpoch(), header.baseOffset()));
            log.stage(batch, header.leaderEpoch());
            log.write();
            written++;
        }
        long synced = log.logEndOffset();
        log.close();
        try (Disk.File file = disk.open(directory.resolve(Segment.fileName(start)))) {
            for (ByteBuffer batch : batches.subList(written, batches.size())) {
                file.write(new ByteBuffer[] {batch.duplicate()}, file.size());
            }
            file.sync();
        }
        disk.syncDirectory(directory);
        checkpoint(disk, root.resolve(DataDirectory.HIGH_WATERMARKS), name, highWatermark);
        checkpoint(disk, root.resolve(DataDirectory.RECOVERY_POINTS), name, written < batches.size() ? 0 : synced);
        index.flush();
    }

    private static void checkpoint(Disk disk, Path path, LogName name, long offset) throws IOException {
        OffsetCheckpoint file = new OffsetCheckpoint(disk, path);
        Map<LogName, Long> offsets = file.read();
        offsets.put(name, offset);
        file.write(offsets);
    }

    /** Replaces the epoch checkpoint; null deletes it. */
    public static void epochs(SimDisk disk, Path root, LogName name, EpochHistory history) throws IOException {
        Path directory = root.resolve(name.toString());
        if (history == null) {
            disk.delete(directory.resolve(EpochCheckpoint.NAME));
            disk.syncDirectory(directory);
        } else {
            new EpochCheckpoint(disk, directory).write(history);
        }
    }
}
