package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.broker.storage.journal.JournalContent;
import io.tidemark.broker.storage.log.JournalTail;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.PartitionFiles;
import io.tidemark.broker.storage.log.PartitionMetadata;
import io.tidemark.broker.storage.log.StampNote;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.DirectoryIdentity;
import io.tidemark.node.NodeDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Opens the logs of one data directory for tools, with the batches that the broker's next start appends from the journal.
 * Changes nothing. All methods block; one thread at a time.
 *
 * <p>The journal of a running broker is not read. Its files change meanwhile, and are written past the page cache, which a
 * reader would fill with stale blocks.
 */
public final class StoredDirectory implements AutoCloseable {
    private final Disk disk;
    private final Path root;
    private final boolean stoppedInOrder;
    private final Map<LogName, Long> recoveryPoints;
    private final StoredOffsets offsets;

    private boolean journalInUse;
    private JournalContent journal = JournalContent.NONE;
    private Map<LogName, NewLogs.Line> newLogs = Map.of();

    /** Reads the whole journal once, and keeps its files open. */
    StoredDirectory(Disk disk, Path root) throws IOException {
        this.disk = disk;
        this.root = root;
        this.offsets = new StoredOffsets(disk, root);
        this.stoppedInOrder = disk.exists(root.resolve(CleanShutdownFile.NAME));
        this.recoveryPoints = new OffsetCheckpoint(disk, root.resolve(DataDirectory.RECOVERY_POINTS)).read();
        if (hasJournal()) {
            journalInUse = NodeDirectory.isInUse(root);
            if (!journalInUse) {
                readJournal();
            }
        }
    }

    private boolean hasJournal() throws IOException {
        try {
            DirectoryIdentity.read(root);
            return new DirectoryFormat(disk, root).hasJournal();
        } catch (DirectoryException e) {
            // The damaged file no longer has the format, and its repair will name the journal again.
            return Journal.exists(disk, root);
        }
    }

    private void readJournal() throws IOException {
        newLogs = new NewLogs(disk, root).read().orElse(Map.of());
        journal = JournalContent.read(disk, root);
        // A broker that has started meanwhile deletes the journal, which must not pass for damage.
        journalInUse = NodeDirectory.isInUse(root);
        if (journalInUse || !hasJournal()) {
            close();
        }
    }

    public Path root() {
        return root;
    }

    public StoredOffsets offsets() {
        return offsets;
    }

    /** True if a running broker has a journal here, so that the segments can lack the newest records (J13). */
    public boolean journalInUse() {
        return journalInUse;
    }

    /** True if the last run has left batches in the journal. */
    public boolean hasEntries() {
        return journal.bytes() > 0;
    }

    /** Describes the first damage of the journal; empty if it is whole, in use or absent. */
    public Optional<String> journalDamage() {
        return journal.damage();
    }

    /** Opens a folder of this directory. The journal continues only a folder that has the name of a partition. */
    public PartitionFiles open(Path folder) throws IOException {
        Optional<LogName> name = LogFileNames.logOf(disk, folder);
        long recoveryPoint = name.map(recoveryPoints::get).orElse(0L);
        Optional<JournalTail> tail =
                name.isPresent() && hasEntries() ? tailOf(folder, name.get(), recoveryPoint) : Optional.empty();
        return PartitionFiles.open(disk, folder, stoppedInOrder ? Long.MAX_VALUE : recoveryPoint, tail);
    }

    /** J11: a new folder may have its topic id and its stamp only in the list of new logs. */
    private Optional<JournalTail> tailOf(Path folder, LogName name, long recoveryPoint) throws IOException {
        Optional<NewLogs.Line> listed = Optional.ofNullable(newLogs.get(name));
        Optional<TopicId> topic = PartitionMetadata.read(disk, folder).or(() -> listed.map(NewLogs.Line::topic));
        if (topic.isEmpty()) {
            return Optional.empty();
        }
        long stamp = new StampNote(disk, folder, disk.list(folder)).get();
        if (stamp == StampNote.NONE && listed.map(NewLogs.Line::topic).equals(topic)) {
            stamp = listed.orElseThrow().stamp();
        }
        return Optional.of(new JournalTail(
                journal,
                Journal.folderIn(root),
                new PartitionId(topic.get(), name.partition()),
                stamp,
                new JournalTail.Stored(
                        offsets.logStart(folder),
                        recoveryPoint,
                        offsets.highWatermark(folder).orElse(0))));
    }

    @Override
    public void close() {
        journal.close();
        journal = JournalContent.NONE;
    }
}
