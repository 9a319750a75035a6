package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.Gate;
import io.tidemark.broker.storage.io.LogChangedException;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Copies a log that is in use to another disk, and checks every batch (D9). The partition loop prepares one step at a
 * time, while no other thread changes the log, and a worker thread runs it.
 */
public final class LogCopy {
    /** A sync of much more would delay the other logs of the target. */
    private static final int SYNC_EVERY_BYTES = 8 << 20;

    /** A retained segment as it was when the step was taken. */
    private record Piece(Segment segment, int size, long end, boolean sealed) {}

    private final SegmentLog log;
    private final SegmentList segments;
    private final LogReader reader;
    private final SourceReads reads = new SourceReads();
    private final IndexCopy index;
    private final Disk disk;
    private final Path folder;
    /** The {@link #version} of the log when the copy began. */
    private final List<Object> began;

    /** The stamp of the copy; {@link StampNote#NONE} if the log does not use the journal. */
    private final long stamp;
    /** The base offsets of the files of the copy; the last one is that of {@link #out} while that is open. */
    private final Deque<Long> bases = new ArrayDeque<>();

    /** The content of the log's checkpoint files as last copied, by file name. */
    private final Map<String, byte[]> smallFiles = new TreeMap<>();

    private Disk.File out;
    /** The next bytes are in the segment with this base offset, at {@link #position}. */
    private long base;

    private int position;
    /** The position up to which {@link #out} is synced. */
    private int syncedTo;
    /** True if the folder of the copy needs a sync. */
    private boolean namesChanged;

    private volatile long offset;
    private volatile long bytes;

    LogCopy(SegmentLog log, LogReader reader, OffsetIndex from, OffsetIndex to, Disk disk, Path folder) {
        this.log = log;
        this.segments = log.segments();
        this.reader = reader;
        this.index = new IndexCopy(log.id(), from, to, reads);
        this.disk = disk;
        this.folder = folder;
        this.began = version();
        this.stamp = log.settings().disk().synced() ? log.journal().stampForCopy() : StampNote.NONE;
    }

    private List<Object> version() {
        return List.of(reader.generation(), segments.replacements, log.transactions());
    }

    /** True if anything but appends and retention has changed the log, so that the copy is of no use. */
    public boolean outdated() {
        return !began.equals(version());
    }

    public long leftBytes() {
        Segment next = segments.holding(base);
        return segments.bytesBehind(next, next.base() == base ? position : 0);
    }

    /** The end of what is copied. Any thread may call this and {@link #bytes}. */
    public long offset() {
        return offset;
    }

    public long bytes() {
        return bytes;
    }

    /** Returns a step that copies about that many bytes, and at least one batch. It must be run. */
    public Gate.Action next(int most) {
        return step(most, false);
    }

    /** Returns a step after which the copy has all that the log has now, durably. It must be run. */
    public Gate.Action rest() {
        return step(Long.MAX_VALUE, true);
    }

    /**
     * Makes the running step fail at a read of the original. Returns true if it is in such a read: then it touches the
     * copy no more, and nobody needs to wait for it.
     */
    public boolean giveUp() {
        return reads.giveUp();
    }

    private Gate.Action step(long most, boolean whole) {
        List<Piece> pieces = new ArrayList<>();
        for (Segment segment : whole ? segments.from(base) : List.of(segments.holding(base))) {
            Check.that(segment.retain(), "the log holds its segments");
            pieces.add(new Piece(
                    segment, segment.size, segments.endOf(segment, log.logEndOffset()), segment != segments.active()));
        }
        long first = segments.first().base();
        return () -> {
            try {
                dropBelow(first);
                for (Piece piece : pieces) {
                    copy(piece, most, whole);
                }
                if (whole) {
                    finish();
                }
            } finally {
                for (Piece piece : pieces) {
                    piece.segment.release();
                }
            }
        };
    }

    private void dropBelow(long first) throws IOException {
        if (base < first) {
            goOnAt(first);
        }
        while (!bases.isEmpty() && bases.getFirst() < first) {
            index.drop(bases.getFirst());
            disk.delete(folder.resolve(Segment.fileName(bases.removeFirst())));
            namesChanged = true;
        }
    }

    private void goOnAt(long next) throws IOException {
        close();
        base = next;
        offset = next;
        position = 0;
        syncedTo = 0;
    }

    private void copy(Piece piece, long most, boolean whole) throws IOException {
        Check.that(piece.segment.base() == base, "a copy has no gap", piece.segment.base(), base);
        if (out == null) {
            out = disk.create(folder.resolve(Segment.fileName(base)));
            bases.add(base);
            namesChanged = true;
        }
        int end = reads.run(() -> checkedEnd(piece, most));
        ByteBuffer buffer = ByteBuffer.allocate(Math.min(BatchScanner.BULK, end - position));
        while (position < end) {
            int length =
                    reads.run(() -> read(piece, buffer.clear().limit(Math.min(buffer.capacity(), end - position))));
            out.write(new ByteBuffer[] {buffer.flip()}, position);
            position += length;
            bytes = bytes + length;
        }
        boolean complete = position == piece.size && (whole || piece.sealed);
        if (position - syncedTo >= (complete ? 1 : SYNC_EVERY_BYTES)) {
            out.sync();
            syncedTo = position;
        }
        if (complete) {
            index.segment(base, piece.end);
            long arrivedMs = reads.run(piece.segment::arrivedMs);
            if (arrivedMs != Long.MAX_VALUE) {
                disk.setWrittenMs(folder.resolve(Segment.fileName(base)), arrivedMs);
            }
        }
        if (complete && piece.sealed) {
            goOnAt(piece.end);
        }
    }

    private int checkedEnd(Piece piece, long most) throws IOException {
        BatchScanner scanner = new BatchScanner(piece.segment.file(), position, piece.size, BatchScanner.BULK, true);
        while (scanner.position() < piece.size && scanner.position() - position < most) {
            BatchHeader header = scanner.next();
            if (header != null) {
                offset = header.nextOffset();
            } else if (offset < log.logStartOffset()) {
                // Nobody repairs deleted records.
                return piece.size;
            } else {
                throw new IOException("the batch at offset " + offset + " is damaged: " + scanner.damage());
            }
        }
        return scanner.position();
    }

    private int read(Piece piece, ByteBuffer buffer) throws IOException {
        piece.segment.file().read(buffer, position);
        if (buffer.hasRemaining()) {
            throw new LogChangedException(piece.segment.path());
        }
        return buffer.limit();
    }

    private void finish() throws IOException {
        Map<String, byte[]> wanted = reads.run(this::readSmallFiles);
        for (String name : List.copyOf(smallFiles.keySet())) {
            if (!wanted.containsKey(name)) {
                disk.delete(folder.resolve(name));
                smallFiles.remove(name);
                namesChanged = true;
            }
        }
        for (Map.Entry<String, byte[]> file : wanted.entrySet()) {
            if (!Arrays.equals(smallFiles.put(file.getKey(), file.getValue()), file.getValue())) {
                disk.put(folder.resolve(file.getKey()), file.getValue());
                namesChanged = true;
            }
        }
        if (segments.base != null) {
            PartitionMetadata.markAsTiered(disk, folder, log.id().topicId());
        }
        if (namesChanged) {
            disk.syncDirectory(folder);
            namesChanged = false;
        }
    }

    private Map<String, byte[]> readSmallFiles() throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        for (String name : List.of(EpochCheckpoint.NAME, Completeness.FILE, SettlementFile.FILE, RemoteBase.FILE)) {
            try {
                files.put(name, segments.disk().read(segments.directory().resolve(name)));
            } catch (NoSuchFileException e) {
                // The log has not needed that file yet.
            }
        }
        if (segments.note.exists()) {
            files.put(segments.note.bases().fileName(), new byte[0]);
        }
        if (stamp != StampNote.NONE) {
            files.put(StampNote.KIND.nameOf(stamp), new byte[0]);
        }
        log.cleaned().notes().forEach(note -> files.put(note, new byte[0]));
        return files;
    }

    /** Blocking: makes the log use the files of the copy, to which its paths lead by now. */
    public void adopt() throws IOException {
        close();
        segments.moves = segments.moves + 1;
        reader.moved();
        segments.all().forEach(Segment::moved);
        log.moved(List.copyOf(smallFiles.keySet()));
    }

    /** Blocking: closes the open file of the copy. */
    public void close() throws IOException {
        if (out != null) {
            out.close();
            out = null;
        }
    }
}
