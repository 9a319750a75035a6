package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.directory.DataDirectory.FoundLog;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.NewSegment;
import io.tidemark.broker.storage.log.PartitionMetadata;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.model.Check;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.HiddenName;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the partition directories of a data directory, and renames those that are removed or set aside. All methods may
 * block. The new name of a log that leaves is durable after the next sync of the data directory, which many can share.
 */
final class PartitionFolders {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionFolders.class);
    private static final String UNKNOWN_SUFFIX = "-unknown";
    private static final String UNIDENTIFIED_SUFFIX = ".unidentified";
    private static final String DAMAGED_SUFFIX = "-damaged";

    private final Disk disk;
    private final Path root;
    private final List<FoundLog> found = new ArrayList<>();
    private final List<Path> unidentified = new ArrayList<>();

    /** The folders of removed logs and of unfinished ones, until {@link #deleteRemains}. */
    private final List<Path> remains = new ArrayList<>();

    PartitionFolders(Disk disk, Path root) {
        this.disk = disk;
        this.root = root;
    }

    /**
     * Finds the logs, and the remains of removed partitions. Returns the logs that are missing: the expected
     * ones that were not removed, and those that do not name their topic. A log is not missing if a crash has cut its
     * creation short, because its first sync would have stored its topic. That holds for both names of one that was being renamed.
     *
     * @param written the expected logs that are known to have had records
     */
    Set<LogName> list(Set<LogName> expected, Set<LogName> written) throws IOException {
        Set<LogName> missing = new TreeSet<>(expected);
        Set<String> removed = new HashSet<>();
        Set<LogName> unfinished = new HashSet<>();
        for (String name : disk.list(root).stream().sorted().toList()) {
            Path path = root.resolve(name);
            if (name.endsWith(Disk.DELETED_SUFFIX)) {
                removed.add(withoutTopicId(name));
                remains.add(path);
                continue;
            }
            if (LogName.parse(name).isPresent()) {
                Optional<LogName> logName = LogFileNames.logOf(disk, path);
                Optional<TopicId> topicId = PartitionMetadata.read(disk, path);
                if (logName.isPresent() && topicId.isPresent()) {
                    PartitionId id =
                            new PartitionId(topicId.get(), logName.get().partition());
                    found.add(new FoundLog(logName.get(), id, path));
                    missing.remove(logName.get());
                } else if (isUnwritten(path, logName.filter(expected::contains).isPresent() || hasOwnFiles(path))) {
                    logName.filter(log -> !written.contains(log)).ifPresent(unfinished::add);
                    remains.add(path);
                } else {
                    unidentified.add(path);
                    // An empty log that no checkpoint lists yet may be a new one of this directory, too.
                    if (!isUnwritten(path, true)) {
                        logName.ifPresent(missing::add);
                    }
                }
            }
        }
        missing.removeAll(unfinished);
        missing.removeAll(new RenameNote(disk, root).secondNames(unfinished));
        for (FoundLog copy : copies(expected)) {
            found.remove(copy);
            setAside(copy, false);
            disk.syncDirectory(root);
            if (expected.contains(copy.name())) {
                missing.add(copy.name());
            }
        }
        missing.removeIf(log -> removed.contains(withoutTopicId(removedName(log, TopicId.ZERO))));
        return missing;
    }

    /** Call this once no checkpoint names these logs. Until then, their folders show that they are not lost. */
    void deleteRemains() throws IOException {
        for (Path folder : remains) {
            disk.delete(folder);
        }
        remains.clear();
    }

    /** True if the folder has a note or a part of its topic id, as a new log whose other files a loss of power has taken. */
    private boolean hasOwnFiles(Path folder) throws IOException {
        return disk.list(folder).stream()
                .anyMatch(file -> file.equals(PartitionMetadata.NAME) || file.endsWith(NewSegment.SUFFIX));
    }

    /** True if the folder has no segment. One that this directory has created may also have an empty first segment. */
    private boolean isUnwritten(Path folder, boolean own) throws IOException {
        for (String file : disk.list(folder)) {
            long base = Segment.baseOf(file);
            if (base > 0 || (base == 0 && (!own || disk.size(folder.resolve(file)) > 0))) {
                return false;
            }
        }
        return true;
    }

    /**
     * A folder from a backup can stand beside the renamed one of its partition. Returns all but the likeliest original.
     */
    private List<FoundLog> copies(Set<LogName> expected) {
        Set<PartitionId> seen = new HashSet<>();
        return found.stream()
                .sorted(Comparator.<FoundLog, Boolean>comparing(log -> !expected.contains(log.name()))
                        .thenComparing(log -> !HiddenName.is(log.name().topic())))
                .filter(log -> !seen.add(log.id()))
                .toList();
    }

    private static String removedName(LogName log, TopicId topicId) {
        return LogFileNames.of(log, "." + topicId + Disk.DELETED_SUFFIX);
    }

    /** The name of the log may have dots itself; the topic id has none. */
    private static String withoutTopicId(String removedName) {
        return removedName.substring(0, removedName.lastIndexOf('.') + 1);
    }

    List<FoundLog> found() {
        return List.copyOf(found);
    }

    List<Path> unidentified() {
        return List.copyOf(unidentified);
    }

    /** Frees the name of a new log from an unidentified directory. */
    void makeWayFor(LogName name) throws IOException {
        Path directory = LogFileNames.directory(root, name);
        if (unidentified.remove(directory)) {
            clearUnlisted(name);
        }
    }

    boolean hasRecords(LogName name) throws IOException {
        return !isUnwritten(LogFileNames.directory(root, name), true);
    }

    /** Frees the name of an unidentified directory. The directory is kept if it has records. */
    void clearUnlisted(LogName name) throws IOException {
        Path directory = LogFileNames.directory(root, name);
        if (hasRecords(name)) {
            setAside(directory, name, UNIDENTIFIED_SUFFIX);
        } else {
            disk.delete(directory);
        }
        disk.syncDirectory(root);
    }

    Path setAside(FoundLog log, boolean damaged) throws IOException {
        String suffix = damaged ? DAMAGED_SUFFIX : UNKNOWN_SUFFIX;
        return setAside(log.directory(), log.name(), "." + log.id().topicId() + suffix);
    }

    /**
     * Renames the directory of a log and keeps its records. Returns the new path, which ends in a number if
     * the name with that suffix is taken.
     */
    private Path setAside(Path directory, LogName name, String suffix) throws IOException {
        Path aside = root.resolve(LogFileNames.of(name, suffix));
        for (int i = 2; disk.exists(aside); i++) {
            aside = root.resolve(LogFileNames.of(name, suffix + i));
        }
        disk.move(directory, aside);
        LOG.warn("renamed {} to {}; delete it when you no longer need its data", directory, aside.getFileName());
        return aside;
    }

    /** Keeps the directory of a log as a spare one that ends in {@code -old} (D2). */
    SpareFolder keepAsOld(FoundLog log, SpareFolder.Committed committed) throws IOException {
        SpareFolder old;
        int number = 0;
        do {
            number++;
            old = SpareFolder.named(SpareFolder.Kind.OLD, root, log.name(), log.id(), "" + number, committed);
        } while (disk.exists(old.path()));
        disk.move(log.directory(), old.path());
        return old;
    }

    /** Returns the new path, which {@link #deleteRemoved} or the next start deletes. */
    Path remove(FoundLog log) throws IOException {
        Path renamed = root.resolve(removedName(log.name(), log.id().topicId()));
        disk.delete(renamed);
        disk.move(log.directory(), renamed);
        return renamed;
    }

    void emptyRemoved(Path renamed) throws IOException {
        try {
            for (String name : disk.list(removed(renamed))) {
                disk.delete(renamed.resolve(name));
            }
        } catch (NoSuchFileException e) {
            // The partition has come back and left again, and that removal has deleted the folder.
        }
    }

    void deleteRemoved(Path renamed) throws IOException {
        disk.delete(removed(renamed));
    }

    private static Path removed(Path renamed) {
        Check.that(
                renamed.toString().endsWith(Disk.DELETED_SUFFIX), "only removed partitions are deleted: %s", renamed);
        return renamed;
    }
}
