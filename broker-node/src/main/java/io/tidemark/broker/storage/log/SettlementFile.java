package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@value #FILE} of a compacted log. It stores how far tombstones and markers are unneeded or removed
 * ({@link Settlement}), and which are left ({@link Removables}). Any thread may read the values. One thread at a time
 * changes them; that blocks, and is durable on return.
 */
final class SettlementFile {
    static final String FILE = "settled-checkpoint";

    private static final Logger LOG = LoggerFactory.getLogger(SettlementFile.class);
    private static final int FIELDS = 6;

    private final Disk disk;
    private final Path path;
    private volatile Settlement settlement = Settlement.NONE;
    private volatile Removables removables = Removables.NONE;

    /** @param completeFrom takes the place of the offsets of a damaged file: nothing above it was removed */
    SettlementFile(Disk disk, Path directory, long completeFrom) throws IOException {
        this.disk = disk;
        this.path = directory.resolve(FILE);
        if (disk.exists(path) && !read()) {
            LOG.warn(
                    "{} is damaged: no tombstone or marker of this log goes until it is compacted up to offset {} again",
                    path,
                    completeFrom);
            store(new Settlement(0, completeFrom), Removables.unseenFrom(0));
        }
    }

    private boolean read() throws IOException {
        long[] fields = fieldsOf(disk, path);
        if (fields != null) {
            settlement = new Settlement(fields[0], fields[1]);
            removables = new Removables(fields[2], fields[3], fields[4], fields[5]);
        }
        return fields != null;
    }

    /** Returns null if the file is damaged. */
    private static long[] fieldsOf(Disk disk, Path path) throws IOException {
        try {
            List<String[]> lines = CheckpointText.parse(disk.read(path), FIELDS + 1);
            if (lines.size() != 1) {
                return null;
            }
            long[] fields =
                    Arrays.stream(lines.get(0)).mapToLong(Long::parseLong).toArray();
            return fields[FIELDS] == checksum(line(Arrays.copyOf(fields, FIELDS))) ? fields : null;
        } catch (CheckpointText.Malformed | NumberFormatException e) {
            return null;
        }
    }

    /** Returns the settlement of a log that is not open, and changes nothing. */
    static Settlement storedIn(Disk disk, Path directory) throws IOException {
        Path path = directory.resolve(FILE);
        if (!disk.exists(path)) {
            return Settlement.NONE;
        }
        long[] fields = fieldsOf(disk, path);
        if (fields == null) {
            throw new IOException(path + " is damaged: restart its broker, which writes it anew");
        }
        return new Settlement(fields[0], fields[1]);
    }

    Settlement settlement() {
        return settlement;
    }

    Removables removables() {
        return removables;
    }

    /** Called before the log gets batches that need it, and after those that allow it. */
    void store(Settlement changed, Removables left) throws IOException {
        Removables kept = changed.equals(Settlement.NONE) ? Removables.NONE : left;
        if (changed.equals(settlement) && kept.equals(removables)) {
            return;
        }
        String line = line(
                changed.settledTo(), changed.purgedTo(), kept.bytes(), kept.offset(), kept.horizonMs(), kept.dueMs());
        disk.replace(path, ("0\n1\n" + line + " " + checksum(line) + "\n").getBytes(StandardCharsets.UTF_8));
        settlement = changed;
        removables = kept;
    }

    /** Called after the log was cut at this offset, and before it gets other records there. */
    void cutAt(long end) throws IOException {
        store(settlement.cutAt(end), removables);
    }

    private static String line(long... fields) {
        return LongStream.of(fields).mapToObj(Long::toString).collect(Collectors.joining(" "));
    }

    /** A wrong digit could bring deleted keys back. */
    private static long checksum(String line) {
        CRC32C crc = new CRC32C();
        crc.update(line.getBytes(StandardCharsets.UTF_8));
        return crc.getValue();
    }
}
