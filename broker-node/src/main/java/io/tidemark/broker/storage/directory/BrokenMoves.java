package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.PartitionMetadata;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Completes or undoes the moves between disks that a crash or a disk failure stopped between their two renames (see
 * {@link LogTransfer}), before a data directory lists its logs (D9). No record was acknowledged since the first rename,
 * so either folder may become the log.
 *
 * @param elsewhere the spare folders of the broker's other directories
 * @param alone true if those are in use already. Otherwise they are opened at the same time, and only the target acts
 */
public record BrokenMoves(List<SpareFolder> elsewhere, boolean alone) {
    static final BrokenMoves NONE = new BrokenMoves(List.of(), false);

    void end(Disk disk, Path root, Checkpoints checkpoints, PartitionFolders folders, LossEvidence losses)
            throws IOException {
        for (SpareFolder here : SpareFolder.list(disk, root)) {
            for (SpareFolder there : elsewhere) {
                if ((here.completes(there) || alone && there.completes(here)) && !hasLog(disk, root, here.id())) {
                    boolean copy = here.kind() == SpareFolder.Kind.FUTURE;
                    SpareFolder.Committed committed = (copy ? there : here).committed();
                    LogName name = nameFor(disk, root, copy ? here : there);
                    if (disk.exists(LogFileNames.directory(root, name))) {
                        // A rebuilt replica has left this folder without a topic id. It may have had newer records.
                        if (folders.hasRecords(name) || checkpoints.written().contains(name)) {
                            losses.doubt(name);
                        }
                        folders.clearUnlisted(name);
                    }
                    checkpoints.expect(name, committed.logStart(), 0, copy ? committed.end() : 0, 0);
                    LogFileNames.keepTopic(disk, here.path(), name);
                    disk.rename(here.path(), LogFileNames.directory(root, name));
                }
            }
        }
    }

    /** The replica may have been rebuilt here meanwhile. */
    private static boolean hasLog(Disk disk, Path root, PartitionId id) throws IOException {
        for (String name : disk.list(root)) {
            if (name.endsWith("-" + id.partition())
                    && PartitionMetadata.read(disk, root.resolve(name)).equals(Optional.of(id.topicId()))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the hidden name if the usual one is unknown or taken. */
    private static LogName nameFor(Disk disk, Path root, SpareFolder future) throws IOException {
        LogName name = new LogName(future.topic(), future.id().partition());
        return future.topic().isEmpty() || disk.exists(LogFileNames.directory(root, name))
                ? new Claim(name, future.id()).hiddenName()
                : name;
    }
}
