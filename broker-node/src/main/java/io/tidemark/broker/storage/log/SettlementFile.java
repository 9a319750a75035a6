package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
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
    static final NoteFile.Kind KIND = new NoteFile.Kind(FILE, 2);

    private static final Logger LOG = LoggerFactory.getLogger(SettlementFile.class);
    private static final int FIELDS = 6;

    final NotedCheckpoint file;
    private volatile Settlement settlement = Settlement.NONE;
    private volatile Removables removables = Removables.NONE;

    /** For a new log. */
    SettlementFile(Disk disk, Path directory) {
        this.file = new NotedCheckpoint(disk, directory, List.of(), KIND);
    }

    /**
     * @param names the content of the directory
     * @param completeFrom takes the place of offsets that are lost: nothing above it was removed
     */
    SettlementFile(Disk disk, Path directory, List<String> names, long completeFrom) throws IOException {
        this.file = new NotedCheckpoint(disk, directory, names, KIND);
        if (!file.found()) {
            return;
        }
        long[] fields = fieldsOf(disk, file.path());
        if (fields == null) {
            Settlement recovered =
                    file.recover().map(SettlementFile::settlementOf).orElseGet(() -> worstCase(completeFrom));
            write(recovered, kept(recovered, Removables.unseenFrom(0)));
        } else {
            settlement = settlementOf(fields);
            removables = new Removables(fields[2], fields[3], fields[4], fields[5]);
            file.confirm(settlement.settledTo(), settlement.purgedTo());
        }
    }

    private Settlement worstCase(long completeFrom) {
        LOG.warn(
                "{} is missing or damaged: no tombstone or marker of this log goes until it is compacted up to offset"
                        + " {} again",
                file.path(),
                completeFrom);
        return new Settlement(0, completeFrom);
    }

    private static Settlement settlementOf(long[] fields) {
        return new Settlement(fields[0], fields[1]);
    }

    /** Returns null if the file is missing or damaged. */
    private static long[] fieldsOf(Disk disk, Path path) throws IOException {
        try {
            List<String[]> lines = CheckpointText.parse(disk.read(path), FIELDS + 1);
            if (lines.size() != 1) {
                return null;
            }
            long[] fields =
                    Arrays.stream(lines.get(0)).mapToLong(Long::parseLong).toArray();
            return fields[FIELDS] == checksum(line(Arrays.copyOf(fields, FIELDS))) ? fields : null;
        } catch (NoSuchFileException | CheckpointText.Malformed | NumberFormatException e) {
            return null;
        }
    }

    /** Returns the settlement of a log that is not open, and changes nothing. */
    static Settlement storedIn(Disk disk, Path directory) throws IOException {
        Path path = directory.resolve(FILE);
        if (!disk.exists(path)) {
            return NotedCheckpoint.notedIn(disk, directory, KIND)
                    .map(SettlementFile::settlementOf)
                    .orElse(Settlement.NONE);
        }
        long[] fields = fieldsOf(disk, path);
        if (fields == null) {
            throw new IOException(path + " is damaged: restart its broker, which writes it anew");
        }
        return settlementOf(fields);
    }

    Settlement settlement() {
        return settlement;
    }

    Removables removables() {
        return removables;
    }

    /** Called before the log gets batches that need it, and after those that allow it. */
    void store(Settlement changed, Removables left) throws IOException {
        Removables kept = kept(changed, left);
        if (!changed.equals(settlement) || !kept.equals(removables)) {
            write(changed, kept);
        }
    }

    private static Removables kept(Settlement changed, Removables left) {
        return changed.equals(Settlement.NONE) ? Removables.NONE : left;
    }

    private void write(Settlement changed, Removables kept) throws IOException {
        String line = line(
                changed.settledTo(), changed.purgedTo(), kept.bytes(), kept.offset(), kept.horizonMs(), kept.dueMs());
        file.write(line + " " + checksum(line), changed.settledTo(), changed.purgedTo());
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
