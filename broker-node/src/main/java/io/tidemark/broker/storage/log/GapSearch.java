package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds all damage of a segment by reading the whole file: each batch must have a right checksum, start where the one
 * before it ended, and have the leader epoch that the history gives its offset. The checksum covers neither offset nor
 * epoch. Bytes that the disk cannot read count as damaged. The search continues at the next whole batch behind the
 * damage. May block.
 */
final class GapSearch {
    private static final int WINDOW = 256 << 10;
    private static final byte MAGIC = 2;
    private static final int MAGIC_AT = 16;

    private final Disk.File file;
    /** The size that the segment had. */
    private final int size;
    /** The size that the file still has, at most {@link #size}. */
    private final int there;

    private final long endOffset;
    private final EpochHistory epochs;
    /** The timestamp of the last whole batch. */
    private long lastMs = -1;

    private GapSearch(Disk.File file, int size, long endOffset, EpochHistory epochs) throws IOException {
        this.file = new PatientFile(file);
        this.epochs = epochs;
        this.size = size;
        this.there = (int) Math.min(size, file.size());
        this.endOffset = endOffset;
    }

    /**
     * The caller holds a reference to the segment.
     *
     * @param size the size of the segment when the search was ordered
     * @param endOffset the end offset of the segment
     */
    static List<Gap> of(Segment segment, int size, long endOffset) throws IOException {
        return of(segment.file(), segment.base(), size, endOffset, EpochHistory.EMPTY);
    }

    /** @param epochs the history of the log; an empty one accepts any leader epoch */
    static List<Gap> of(Disk.File file, long base, int size, long endOffset, EpochHistory epochs) throws IOException {
        return new GapSearch(file, size, endOffset, epochs).gaps(base);
    }

    private List<Gap> gaps(long base) throws IOException {
        List<Gap> gaps = new ArrayList<>();
        long next = base;
        int position = 0;
        BatchScanner scanner = new BatchScanner(file, 0, there, BatchScanner.BULK, true);
        while (position < there && next < endOffset) {
            BatchHeader header = scanner.next();
            if (header != null && header.baseOffset() == next && isPossible(header)) {
                next = header.nextOffset();
                lastMs = header.newestRecordMs();
                position = scanner.position();
            } else {
                Gap gap = behind(position, next);
                gaps.add(gap);
                next = gap.offsets().to();
                position = gap.end();
                scanner = new BatchScanner(file, position, there, BatchScanner.BULK, true);
            }
        }
        if (next < endOffset) {
            // The end of the file is missing.
            gaps.add(new Gap(new OffsetRange(next, endOffset), there, size, lastMs, -1));
        }
        return gaps;
    }

    /**
     * Returns the gap from the damage at {@code start}, where offset {@code next} should be, to the next whole batch or
     * the end of the segment.
     */
    private Gap behind(int start, long next) throws IOException {
        ByteBuffer window = ByteBuffer.allocate(WINDOW);
        int looked = WINDOW - BatchHeader.SIZE + 1;
        for (int at = start + 1; there - at >= BatchHeader.SIZE; at += looked) {
            window.clear();
            int read = file.read(window, at);
            for (int i = 0; i <= read - BatchHeader.SIZE; i++) {
                if (window.get(i + MAGIC_AT) == MAGIC && isWhole(window, i, at + i, next)) {
                    return new Gap(
                            new OffsetRange(next, window.getLong(i)),
                            start,
                            at + i,
                            lastMs,
                            BatchHeader.maxTimestamp(window, i));
                }
            }
        }
        return new Gap(new OffsetRange(next, endOffset), start, size, lastMs, -1);
    }

    private boolean isWhole(ByteBuffer window, int at, int position, long lost) throws IOException {
        long base = window.getLong(at);
        if (base <= lost || base >= endOffset) {
            return false;
        }
        BatchHeader header = new BatchScanner(file, position, there, BatchScanner.NEAR, true).next();
        return header != null && isPossible(header);
    }

    private boolean isPossible(BatchHeader header) {

        return header.nextOffset() <= endOffset && header.agreesWith(epochs);
    }
}
