package io.tidemark.broker.storage.directory;

import com.google.common.collect.Maps;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Collects the removed logs that the checkpoints, the {@link LossEvidence} and the index still list. Each of these
 * lists all logs, so many removals share one write. Until then the renamed folder of a log stays, because it tells a
 * start that the log is not lost. All methods may block; {@link DataDirectory} holds its lock while it calls them.
 */
final class RemovedLogs {
    private final PartitionFolders folders;
    private final Checkpoints checkpoints;
    private final NewLogs newLogs;
    private final LossEvidence losses;
    private final OffsetIndex index;
    private final Set<LogName> names = new HashSet<>();
    private final Set<PartitionId> ids = new LinkedHashSet<>();
    /** The renamed folders of these logs. */
    private final Set<Path> renamed = new HashSet<>();
    /** The folders that only wait for {@link #finish}. */
    private final Set<Path> emptied = new LinkedHashSet<>();

    RemovedLogs(
            PartitionFolders folders,
            Checkpoints checkpoints,
            NewLogs newLogs,
            LossEvidence losses,
            OffsetIndex index) {
        this.folders = folders;
        this.checkpoints = checkpoints;
        this.newLogs = newLogs;
        this.losses = losses;
        this.index = index;
    }

    /** Call this once the new name of the folder is durable. It is deleted only after {@link #emptied}. */
    void add(LogName name, PartitionId id, Path folder) {
        names.add(name);
        ids.add(id);
        renamed.add(folder);
    }

    int count() {
        return names.size();
    }

    /** Called when the files in a renamed folder are gone. */
    void emptied(Path folder) throws IOException {
        if (renamed.contains(folder)) {
            emptied.add(folder);
        } else {
            folders.deleteRemoved(folder);
        }
    }

    /** Call this before another log takes the name or the id. */
    void makeWayFor(LogName name, PartitionId id) throws IOException {
        if (names.contains(name) || ids.contains(id)) {
            finish();
        }
    }

    /** Deletes the entries of all these logs, and then their emptied folders. */
    void finish() throws IOException {
        if (names.isEmpty()) {
            return;
        }
        checkpoints.forget(names);
        newLogs.forget(names);
        losses.storeSynced(Maps.asMap(names, name -> false));
        index.deleteLogs(ids);
        for (Path folder : emptied) {
            folders.deleteRemoved(folder);
        }
        names.clear();
        ids.clear();
        renamed.clear();
        emptied.clear();
    }
}
