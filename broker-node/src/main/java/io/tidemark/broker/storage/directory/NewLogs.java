package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.PartitionMetadata;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.StampNote;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@value #FILE}: lists the logs whose folders are not synced yet, each with its topic id and stamp. So thousands of
 * new logs share one sync before their first records, and use the journal at once (J11). All methods may block;
 * {@link DataDirectory} holds its lock while it calls them.
 */
final class NewLogs {
    static final String FILE = "new.logs";

    private static final Pattern LINE = Pattern.compile("(?m)^(\\S+) ([\\w-]{22}) (\\d{1,18})$");

    private final Disk disk;
    private final Path root;

    /** As in the file. */
    private final Map<LogName, SegmentLog> listed = new TreeMap<>();

    NewLogs(Disk disk, Path root) {
        this.disk = disk;
        this.root = root;
    }

    /** The topic id and the stamp of a listed folder. */
    record Line(TopicId topic, long stamp) {}

    /** Returns the lines of the file; empty if there is no such file. */
    Optional<Map<LogName, Line>> read() throws IOException {
        String text;
        try {
            text = new String(disk.read(root.resolve(FILE)), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        Map<LogName, Line> lines = new TreeMap<>();
        for (Matcher line = LINE.matcher(text); line.find(); ) {
            Optional<LogName> name = LogName.parse(line.group(1));
            if (name.isPresent()) {
                lines.put(name.get(), new Line(TopicId.parse(line.group(2)), Long.parseLong(line.group(3))));
            }
        }
        return Optional.of(lines);
    }

    /** Gives the folders that the last run has listed their topic ids and stamps again, durably, and deletes the list. */
    void restore() throws IOException {
        Optional<Map<LogName, Line>> lines = read();
        if (lines.isEmpty()) {
            return;
        }
        for (Map.Entry<LogName, Line> line : lines.get().entrySet()) {
            Path folder = LogFileNames.directory(root, line.getKey());
            if (disk.exists(folder)) {
                restore(folder, line.getValue().topic(), line.getValue().stamp());
            }
        }
        delete();
    }

    private void restore(Path folder, TopicId topic, long stamp) throws IOException {
        Optional<TopicId> found = PartitionMetadata.read(disk, folder);
        if (found.isPresent() && !found.get().equals(topic)) {
            return;
        }
        PartitionMetadata.writeAgain(disk, folder, topic);
        StampNote note = new StampNote(disk, folder, disk.list(folder));
        if (note.get() == StampNote.NONE) {
            note.set(stamp);
        }
        disk.syncDirectory(folder);
    }

    /** True if that log needs a line, and has none. */
    boolean lacks(LogName name, SegmentLog log) {
        return log.journal().isNew() && listed.get(name) != log;
    }

    /** Lists all of these logs that are new. The names of their folders must be durable. */
    void add(Map<LogName, SegmentLog> open) throws IOException {
        open.forEach((name, log) -> {
            if (log.journal().isNew()) {
                listed.put(name, log);
            }
        });
        write();
    }

    /** Ends the lines of these logs, before their names are free or their stamps change. */
    void forget(Collection<LogName> names) throws IOException {
        if (listed.keySet().removeAll(names)) {
            write();
        }
    }

    /** Lists logs under their new names too. */
    void copy(Map<LogName, LogName> renames) throws IOException {
        boolean any = false;
        for (Map.Entry<LogName, LogName> rename : renames.entrySet()) {
            SegmentLog log = listed.get(rename.getKey());
            if (log != null) {
                listed.put(rename.getValue(), log);
                any = true;
            }
        }
        if (any) {
            write();
        }
    }

    /** Ends the lines of the logs that are flushed or closed by now. */
    void shorten() throws IOException {
        if (listed.values().stream().anyMatch(log -> !log.journal().isNew())) {
            write();
        }
    }

    private void write() throws IOException {
        listed.values().removeIf(log -> !log.journal().isNew());
        if (listed.isEmpty()) {
            delete();
            return;
        }
        StringBuilder text = new StringBuilder();
        listed.forEach((name, log) -> text.append(
                name + " " + log.id().topicId() + " " + log.journal().stamp() + "\n"));
        disk.replace(root.resolve(FILE), text.toString().getBytes(StandardCharsets.UTF_8));
    }

    private void delete() throws IOException {
        disk.delete(root.resolve(FILE));
        disk.syncDirectory(root);
    }
}
