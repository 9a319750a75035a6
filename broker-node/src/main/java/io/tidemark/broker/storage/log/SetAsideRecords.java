package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.OffsetRange;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the records that a replica must truncate or delete although they may be committed (B27), and lists them until
 * an operator removes them. Each range is a directory {@code set-aside/TOPIC/PARTITION.TOPIC_ID.FROM-TO.EPOCH} of
 * segment files, where the epoch is that of the last record. Equal names mean equal records (I9). All methods block.
 */
public record SetAsideRecords(Disk disk, Path root) {
    static final String DIRECTORY = "set-aside";

    private static final String UNFINISHED = ".tmp";
    private static final Pattern NAME = Pattern.compile("(\\d{1,9})\\.[^.]+\\.(\\d{1,18})-(\\d{1,18})\\.-?\\d+");

    /** A range of records that was set aside, with the directory of its segment files. */
    public record Range(LogName log, OffsetRange offsets, Path directory) {}

    /**
     * Keeps the batches from the one that contains {@code offset} on, durably, and returns their range. The log does
     * not change. Only the segment in which the range begins is copied; later ones get a second name.
     */
    public Range keep(LogName name, SegmentLog log, OffsetIndex index, long offset) throws IOException {
        long end = log.logEndOffset();
        SegmentList segments = log.segments();
        FileTruncation.Cut cut =
                new FileTruncation(log.id(), segments, index).at(Math.max(offset, log.localStartOffset()), end);
        Path topic = root.resolve(DIRECTORY).resolve(name.topic());
        String range = name.partition() + "." + log.id().topicId() + "." + cut.end() + "-" + end + "."
                + log.epochs().epochAt(end - 1);
        Path directory = topic.resolve(range);
        if (!holdsRecords(directory)) {
            Path unfinished = topic.resolve(range + UNFINISHED);
            disk.delete(unfinished);
            disk.createDirectory(unfinished);
            disk.copy(cut.last().path(), cut.size(), unfinished.resolve(Segment.fileName(cut.end())));
            for (Segment segment : segments.from(cut.end())) {
                if (segment.base() > cut.last().base() && segment.size > 0) {
                    segment.sync();
                    disk.link(segment.path(), unfinished.resolve(segment.path().getFileName()));
                }
            }
            disk.syncDirectory(unfinished);
            disk.delete(directory);
            disk.rename(unfinished, directory);
        }
        // Another partition of the topic may have created these directories and not synced their names yet.
        disk.syncDirectory(topic);
        disk.syncDirectory(topic.getParent());
        disk.syncDirectory(root);
        return new Range(name, new OffsetRange(cut.end(), end), directory);
    }

    /** Returns a bound for the room that {@link #keep} needs on a file system with hard links. */
    public static long mostCopiedBytes(SegmentLog log, long offset) {
        return log.segments().holding(offset).size;
    }

    /** Returns the ranges that still have a segment file, by partition and offset. */
    public List<Range> list() throws IOException {
        List<Range> ranges = new ArrayList<>();
        Path all = root.resolve(DIRECTORY);
        for (String topic : names(all)) {
            for (String range : names(all.resolve(topic))) {
                Path directory = all.resolve(topic).resolve(range);
                Matcher parts = NAME.matcher(range);
                if (parts.matches() && holdsRecords(directory)) {
                    ranges.add(new Range(
                            new LogName(topic, Integer.parseInt(parts.group(1))),
                            new OffsetRange(Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))),
                            directory));
                }
            }
        }
        ranges.sort(Comparator.comparing(Range::log)
                .thenComparingLong(range -> range.offsets().from()));
        return ranges;
    }

    private boolean holdsRecords(Path directory) throws IOException {
        return names(directory).stream().anyMatch(file -> Segment.baseOf(file) >= 0);
    }

    private List<String> names(Path directory) throws IOException {
        try {
            return disk.list(directory);
        } catch (NoSuchFileException | NotDirectoryException e) {
            // An operator may remove a directory at any moment, or leave a note beside it.
            return List.of();
        }
    }
}
