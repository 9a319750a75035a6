package io.tidemark.broker.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Walks over the batches of a slice and verifies them, for a reader that uses only some. The walk borrows a buffer of
 * its thread, so it must end before that thread reads from a log again.
 */
public final class SliceBatches {
    /** A batch and its position in the file. */
    public record Placed(BatchHeader header, int position) {
        public int end() {
            return position + header.sizeInBytes();
        }
    }

    private final BatchScanner scanner;
    private boolean begun;

    public SliceBatches(FileSlice slice) {
        this(slice.scanner());
    }

    private SliceBatches(BatchScanner scanner) {
        this.scanner = scanner;
    }

    /** Returns a walk that reads only headers, and so verifies no checksum. */
    public static SliceBatches headers(FileSlice slice) {
        return new SliceBatches(slice.headerScanner());
    }

    /** Returns the next batch; null at the end of the slice, and at a damaged batch. */
    public Placed next() throws IOException {
        BatchHeader header = scanner.next();
        if (header == null) {
            return null;
        }
        if (!begun) {
            begun = true;
            scanner.inOrderFrom(header.nextOffset());
        }
        return new Placed(header, scanner.batchPosition());
    }

    /** Returns a copy of one batch of the slice, on the heap. */
    public static ByteBuffer bytes(FileSlice slice, Placed batch) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(batch.header().sizeInBytes());
        FileSlice part = slice.part(batch.position(), bytes.capacity());
        try {
            part.copyTo(bytes);
        } finally {
            part.release();
        }
        return bytes.flip();
    }

    /** Returns new slices with these batches of the slice, one for each run of neighbours. */
    public static List<FileSlice> cut(FileSlice slice, List<Placed> batches) {
        List<FileSlice> parts = new ArrayList<>(1);
        int first = 0;
        for (int i = 0; i < batches.size(); i++) {
            int end = batches.get(i).end();
            if (i + 1 == batches.size() || batches.get(i + 1).position() != end) {
                int from = batches.get(first).position();
                parts.add(slice.part(from, end - from));
                first = i + 1;
            }
        }
        return parts;
    }
}
