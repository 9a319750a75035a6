package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ReplicaReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A folder with a copy of a log that no replica uses: one side of a move between disks, or an outdated copy (D2, D9).
 * Its name has all that a start must know of it: {@code TOPIC-PARTITION.TOPIC_ID.MOVE.START.END.EPOCH-KIND}.
 *
 * @param move the same for the two folders of one attempt to move a log
 * @param topic the name under which a future log is to arrive; "" for the others, and before it is stored
 */
public record SpareFolder(Kind kind, Path path, PartitionId id, String move, Committed committed, String topic) {
    private static final Pattern NAME = Pattern.compile(
            ".*-(\\d{1,9})\\.([\\w-]{21}[AQgw])\\.(\\w+)\\.(\\d{1,18})\\.(\\d{1,18})\\.(-?\\d{1,9})-(future|moved|old)");

    public enum Kind {
        /** The copy that a move makes. It is complete if its original is {@link #MOVED}. */
        FUTURE,
        /** The original of a move, renamed once its copy was complete and durable. */
        MOVED,
        /** A log that was found in another directory than the metadata names. */
        OLD
    }

    /** The offsets of a log that are known to be committed, and the leader epoch of the last. */
    public record Committed(long logStart, long end, int epoch) {
        static final Committed NOTHING = new Committed(0, 0, -1);

        static Committed of(SegmentLog log, long highWatermark) {
            // A stored high watermark can be old, and must not make a log with records look empty.
            long end = Math.min(log.logEndOffset(), Math.max(highWatermark, log.logStartOffset() + 1));
            return new Committed(log.logStartOffset(), end, log.epochs().epochAt(end - 1));
        }

        /** True if that log has these records, or has deleted them. */
        public boolean areIn(ReplicaReport log) {
            return end <= Math.max(logStart, log.logStart())
                    || end <= log.logEnd() && log.epochs().epochAt(end - 1) == epoch;
        }
    }

    static SpareFolder named(Kind kind, Path root, LogName name, PartitionId id, String move, Committed committed) {
        String suffix = "." + id.topicId() + "." + move + "." + committed.logStart + "." + committed.end + "."
                + committed.epoch + "-" + kind.name().toLowerCase(Locale.ROOT);
        return new SpareFolder(
                kind,
                root.resolve(LogFileNames.of(name, suffix)),
                id,
                move,
                committed,
                kind == Kind.FUTURE ? name.topic() : "");
    }

    /**
     * Blocking: lists the spare folders of a data directory, and makes their names durable: other disks rely on them.
     */
    public static List<SpareFolder> list(Disk disk, Path root) throws IOException {
        List<SpareFolder> found = among(disk, root, disk.list(root));
        if (!found.isEmpty()) {
            disk.syncDirectory(root);
        }
        return found;
    }

    /** Blocking: returns the spare folders among these entries of a data directory. Only reads. */
    public static List<SpareFolder> among(Disk disk, Path root, List<String> names) throws IOException {
        List<SpareFolder> found = new ArrayList<>();
        for (String name : new TreeSet<>(names)) {
            Matcher parts = NAME.matcher(name);
            if (!Character.isDigit(name.charAt(name.length() - 1)) && parts.matches()) {
                Kind kind = Kind.valueOf(parts.group(7).toUpperCase(Locale.ROOT));
                found.add(new SpareFolder(
                        kind,
                        root.resolve(name),
                        new PartitionId(TopicId.parse(parts.group(2)), Integer.parseInt(parts.group(1))),
                        parts.group(3),
                        new Committed(
                                Long.parseLong(parts.group(4)),
                                Long.parseLong(parts.group(5)),
                                Integer.parseInt(parts.group(6))),
                        kind == Kind.FUTURE
                                ? LogFileNames.storedTopic(disk, root.resolve(name))
                                        .orElse("")
                                : ""));
            }
        }
        return found;
    }

    /** True if this is the complete copy of that original. */
    public boolean completes(SpareFolder original) {
        return kind == Kind.FUTURE
                && original.kind == Kind.MOVED
                && id.equals(original.id)
                && move.equals(original.move);
    }
}
