package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the files of one partition directory for tools. The log need not be open, and a broker may be writing to it
 * meanwhile. Changes nothing. All methods block; one thread at a time.
 */
public final class PartitionFiles implements AutoCloseable {
    /**
     * Bytes that are no whole batch: from {@code from} to {@code to} (exclusive) in the file {@code segment}. These
     * offsets cannot be read.
     */
    public record Damage(Path segment, int from, int to, OffsetRange offsets) {}

    private final Disk disk;
    private final Path directory;
    private final SegmentList segments;
    private final long settledTo;
    private final long recoveryPoint;
    private final Optional<JournalTail> tail;
    private final int segmentCount;
    private final long sizeInBytes;

    private PartitionFiles(Disk disk, Path directory, long recoveryPoint, Optional<JournalTail> tail)
            throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.recoveryPoint = recoveryPoint;
        this.tail = tail;
        // A running broker raises this offset after it has replaced the segments, so it is read before them.
        this.settledTo = readSettledTo();
        this.segments = SegmentSnapshot.take(disk, directory);
        this.segmentCount = segments.all().size();
        this.sizeInBytes =
                segments.all().stream().mapToLong(segment -> segment.size).sum();
    }

    /**
     * Opens all segments as they are now: what a broker appends, compacts or deletes later does not show. Neither does the
     * journal, so {@code StoredDirectory} opens a log whose newest batches matter.
     */
    public static PartitionFiles open(Disk disk, Path directory) throws IOException {
        return open(disk, directory, Long.MAX_VALUE, Optional.empty());
    }

    /**
     * Opens the segments, and the batches that only the journal has.
     *
     * @param recoveryPoint the file of the leader epochs may lack those that begin at or above this offset (J11)
     */
    public static PartitionFiles open(Disk disk, Path directory, long recoveryPoint, Optional<JournalTail> tail)
            throws IOException {
        PartitionFiles files = new PartitionFiles(disk, directory, recoveryPoint, tail);
        try {
            if (tail.isPresent()) {
                tail.get().appendTo(files.segments);
            }
            return files;
        } catch (IOException | RuntimeException e) {
            files.close();
            throw e;
        }
    }

    private long readSettledTo() {
        try {
            return SettlementFile.storedIn(disk, directory).settledTo();
        } catch (IOException e) {
            // The batches can be read without this file. Whoever needs it gets the error from purgedTo.
            return 0;
        }
    }

    /** True if the directory has at least one segment file. */
    public static boolean isPartition(Disk disk, Path directory) throws IOException {
        return disk.list(directory).stream().anyMatch(name -> Segment.baseOf(name) >= 0);
    }

    /** The number of the segment files. Like {@link #sizeInBytes}, it does not count the journal. */
    public int segmentCount() {
        return segmentCount;
    }

    public long sizeInBytes() {
        return sizeInBytes;
    }

    /** The offsets that the broker's next start appends from the journal. {@link #batches} has them too. */
    public Optional<OffsetRange> onlyInJournal() {
        return tail.flatMap(JournalTail::appended);
    }

    /** The offsets of entries in the journal that do not continue the log. {@link #damage} has them too. */
    public Optional<Damage> lostFromJournal() {
        return tail.flatMap(JournalTail::lost);
    }

    /** Reads the headers of the last segment, and returns the log end offset. */
    public long endOffset() throws IOException {
        long end = segments.isEmpty() ? 0 : segments.active().base();
        BatchCursor cursor = batches(end);
        for (BatchCursor.Batch batch = cursor.next(); batch != null; batch = cursor.next()) {
            end = batch.header().nextOffset();
        }
        return end;
    }

    /**
     * The epochs of {@code leader-epoch-checkpoint}, and the later ones of batches that no flush has followed (J11). Empty if
     * the file is missing or malformed although the log was flushed.
     */
    public Optional<EpochHistory> epochs() throws IOException {
        Optional<EpochHistory> stored = new EpochCheckpoint(disk, directory).read();
        if (recoveryPoint == Long.MAX_VALUE || segments.isEmpty() || stored.isEmpty() && recoveryPoint > 0) {
            return stored;
        }
        return Optional.of(withLaterEpochs(stored.orElse(EpochHistory.EMPTY)));
    }

    /** No checksum covers the epoch of a batch, so one that the next batch takes back is not believed. */
    private EpochHistory withLaterEpochs(EpochHistory stored) throws IOException {
        long from = Math.max(
                recoveryPoint, stored.isEmpty() ? 0 : stored.entries().getLast().offset());
        EpochHistory epochs = stored;
        BatchHeader rise = null;
        for (Segment segment : segments.from(from)) {
            BatchScanner scanner =
                    new BatchScanner(new PatientFile(segment.file()), 0, segment.size, BatchScanner.BULK, false);
            for (BatchHeader header = scanner.next(); header != null; header = scanner.next()) {
                if (rise != null && header.leaderEpoch() >= rise.leaderEpoch()) {
                    epochs = epochs.assign(rise.leaderEpoch(), rise.baseOffset());
                }
                rise = header.baseOffset() >= from && header.leaderEpoch() > epochs.latestEpoch() ? header : null;
            }
        }
        return rise == null ? epochs : epochs.assign(rise.leaderEpoch(), rise.baseOffset());
    }

    /** The content of {@code remote-base}; empty if the file is missing or damaged. */
    public Optional<LogBase> base() throws IOException {
        return RemoteBase.storedIn(disk, directory);
    }

    /** The offset below which compaction may have removed records; 0 if the log was never compacted. */
    public long compactedTo() throws IOException {
        return Completeness.storedIn(disk, directory);
    }

    /** The offset below which the log has at most one record of each key (G1.30). */
    public long settledTo() {
        return settledTo;
    }

    /** The offset below which the log may lack tombstones and markers (G1.30). */
    public long purgedTo() throws IOException {
        return SettlementFile.storedIn(disk, directory).purgedTo();
    }

    /** Reads the headers of the batches that end above {@code from}. */
    public BatchCursor batches(long from) {
        return new BatchCursor(segments, from);
    }

    /**
     * Reads every byte and returns all damage, which {@link #batches} then skips. A partial batch at the end of the last segment is no damage: the next
     * start of the broker cuts it off, or the broker is writing it.
     */
    public List<Damage> damage() throws IOException {
        EpochHistory epochs = epochs().orElse(EpochHistory.EMPTY);
        List<Damage> damage = new ArrayList<>();
        for (Segment segment : segments.all()) {
            boolean last = segment == segments.active();
            List<Gap> gaps = new ArrayList<>();
            for (Gap gap : GapSearch.of(
                    segment.file(), segment.base(), segment.size, segments.endOf(segment, Long.MAX_VALUE), epochs)) {
                OffsetRange offsets = last && gap.end() == segment.size ? damagedAtEnd(segment, gap) : gap.offsets();
                if (offsets != null) {
                    gaps.add(new Gap(offsets, gap.start(), gap.end(), gap.afterMs(), gap.beforeMs()));
                    damage.add(new Damage(segment.path(), gap.start(), gap.end(), offsets));
                }
            }
            segment.gaps(gaps);
        }
        lostFromJournal().ifPresent(damage::add);
        return damage;
    }

    /** Returns the offsets of a damaged last batch of the log; null if the log ends there, or in a partial batch. */
    private static OffsetRange damagedAtEnd(Segment segment, Gap gap) throws IOException {
        int left = segment.size - gap.start();
        if (left < BatchHeader.SIZE) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.allocate(BatchHeader.SIZE);
        segment.file().read(bytes, gap.start());
        BatchHeader header = BatchHeader.read(bytes, 0);
        long from = gap.offsets().from();
        if (header.isPlausible() && header.sizeInBytes() > left) {
            return null;
        }
        return new OffsetRange(from, header.isPlausible() ? Math.max(from + 1, header.nextOffset()) : from + 1);
    }

    @Override
    public void close() throws IOException {
        segments.close();
    }
}
