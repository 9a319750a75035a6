package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Iterator;

/**
 * Reads the batch headers of a log in order, for {@code PartitionFiles}. All methods block; one thread at a time.
 */
public final class BatchCursor {
    /**
     * A batch, and where it is: at {@code position} in the file {@code segment}.
     *
     * @param marker null unless the batch ends a transaction
     */
    public record Batch(Path segment, int position, BatchHeader header, EndMarker marker) {}

    private final Segment active;
    private final Iterator<Segment> segments;
    private final long from;
    private Segment segment;
    private BatchScanner scanner;
    /** Where the next batch must begin; -1 before the first segment. */
    private long next = -1;

    /** Reads the batches that end above {@code from}. */
    BatchCursor(SegmentList all, long from) {
        this.active = all.isEmpty() ? null : all.active();
        this.segments = all.isEmpty() ? all.all().iterator() : all.from(from).iterator();
        this.from = from;
    }

    /**
     * Returns the next batch, or null at the end of the log. A partial batch at the end of the last segment ends the
     * log: a broker may be writing it. Throws DamagedLogException at any other place without a batch, unless the damage
     * is known to the segment.
     */
    public Batch next() throws IOException {
        while (scanner != null || segments.hasNext()) {
            if (scanner == null) {
                open(segments.next());
            }
            BatchHeader header = scanner.next();
            skipDamage();
            if (header == null) {
                if (scanner.damage() != null && segment != active) {
                    throw new DamagedLogException(segment.path(), scanner.damage());
                }
                scanner = null;
                continue;
            }
            if (header.baseOffset() != next) {
                throw new DamagedLogException(
                        segment.path(),
                        "the batch at position " + scanner.batchPosition() + " has offset " + header.baseOffset()
                                + " instead of " + next);
            }
            next = header.nextOffset();
            if (next > from) {
                return new Batch(segment.path(), scanner.batchPosition(), header, scanner.marker(header));
            }
        }
        return null;
    }

    /** Reads all bytes of the batch that {@link #next} has just returned, and verifies its checksum. */
    public ByteBuffer bytes(Batch batch) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(batch.header().sizeInBytes());
        segment.file().read(bytes, batch.position());
        if (!BatchHeader.checksumMatches(bytes.clear(), 0, bytes.capacity())) {
            throw new DamagedLogException(segment.path(), "wrong checksum at position " + batch.position());
        }
        return bytes;
    }

    private void open(Segment opened) throws IOException {
        if (next >= 0 && next != opened.base()) {
            throw new DamagedLogException(opened.path(), "the segment before ends at offset " + next);
        }
        segment = opened;
        next = opened.base();
        scanner = opened.scanner(0, BatchScanner.BULK, Long.MAX_VALUE);
    }

    /** The scanner skips known damage. */
    private void skipDamage() {
        for (Gap gap : segment.gaps()) {
            if (gap.offsets().from() == next) {
                next = gap.offsets().to();
            }
        }
    }
}
