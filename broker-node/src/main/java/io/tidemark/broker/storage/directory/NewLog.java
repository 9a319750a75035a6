package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.log.EmptyLog;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.PartitionMetadata;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The log of a new partition, which can serve from memory before it has a folder (R5.26). Its data directory knows nothing of
 * it until {@link #create}. So no checkpoint names it, and a start after a crash does not miss it.
 */
public final class NewLog {
    private final DataDirectory directory;
    private final Path folder;
    private final LogMount mount;
    private final OpenedLog opened;

    /** True if the log acknowledges only durable records. {@link NewLogs} then stands in for the syncs of its files. */
    private final boolean journaled;

    /** Does not block. The name must stay free until {@link #create} has returned. */
    public NewLog(DataDirectory directory, LogName name, PartitionId id, LogSettings settings) {
        this.directory = directory;
        this.journaled = settings.disk().synced();
        this.folder = LogFileNames.directory(directory.root, name);
        this.mount = directory.mountAt(folder, name);
        this.opened =
                new OpenedLog(EmptyLog.inMemory(mount.folder, mount.index(), id, folder, settings, mount), 0, false);
    }

    public OpenedLog opened() {
        return opened;
    }

    /**
     * Blocking: creates the folder and its files, and returns {@link #opened}. Several threads may create logs at the same
     * time. The names become durable with the first flush of the log.
     */
    public OpenedLog create() throws IOException {
        LogName name = mount.folder.name();
        PartitionId id = opened.log().id();
        directory.makeWayFor(name, id);
        directory.disk.addDirectory(folder);
        if (journaled) {
            opened.log().journal().create();
            PartitionMetadata.writeUnsynced(directory.disk, folder, id.topicId());
        } else {
            PartitionMetadata.write(directory.disk, folder, id.topicId());
        }
        LogFileNames.keepTopic(directory.disk, folder, name);
        EmptyLog.createFiles(opened.log());
        directory.adopt(opened.log(), mount);
        return opened;
    }
}
