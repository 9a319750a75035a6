package io.tidemark.broker.partition.tier;

import io.tidemark.broker.partition.LogTier;
import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.io.LogChangedException;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.BatchReader;
import io.tidemark.broker.storage.log.Gap;
import io.tidemark.broker.storage.log.SealedSegment;
import io.tidemark.broker.storage.remote.ObjectWriter;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.broker.storage.remote.SpareBuffers;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Turns one segment into objects, and checks each batch (H6). No object spans two segments, so retention deletes in steps no
 * larger than without the tier. No file stays open between two objects.
 */
final class SegmentObjects {
    private final LogTier.Look look;
    private final SealedSegment segment;
    private final RemoteSizes sizes;
    private final SpareBuffers spares;
    private final long from;
    /** The offset and the position of the next batch. */
    private long offset;

    private int position;

    SegmentObjects(LogTier.Look look, SealedSegment segment, RemoteSizes sizes, SpareBuffers spares) {
        this.look = look;
        this.segment = segment;
        this.sizes = sizes;
        this.spares = spares;
        this.from = look.view().uploadFrom();
        this.offset = segment.base();
        for (Gap gap : segment.gaps()) {
            if (gap.offsets().to() <= from) {
                offset = gap.offsets().to();
                position = gap.end();
            }
        }
    }

    boolean hasNext() {
        return offset < segment.end();
    }

    /** Returns about the size of the next object. */
    int nextBytes() {
        return Math.min(sizes.objectBytes(), segment.size() - position);
    }

    /** Blocking: builds the next object. */
    ObjectWriter.Written next(RemoteName name, long wallMs) throws IOException {
        ObjectWriter object = null;
        try (BatchReader reader = look.segments().read(segment)) {
            reader.moveTo(offset, position);
            for (BatchHeader batch = reader.next();
                    batch != null && (object == null || object.fits(batch.sizeInBytes()));
                    batch = reader.next()) {
                if (object != null) {
                    object.append(reader.bytes(), reader.at());
                } else if (batch.nextOffset() > from) {
                    object = begin(batch, reader.bytes().slice(reader.at(), batch.sizeInBytes()));
                }
                offset = batch.nextOffset();
                position += batch.sizeInBytes();
            }
        } catch (LogChangedException e) {
            throw e;
        } catch (IOException e) {
            look.log().damagedAt(offset);
            throw e;
        }
        return object.finish(name, look.segments().aborted(object.first(), object.end()), wallMs);
    }

    /**
     * Begins an object with this batch, without the part that the store has already (G1.24). A batch that contains the
     * log start offset stays whole.
     */
    private ObjectWriter begin(BatchHeader batch, ByteBuffer bytes) throws IOException {
        boolean overlaps = batch.baseOffset() < from && look.view().remoteStart(from) < from;
        ByteBuffer first = overlaps ? BatchBuilder.rest(bytes, from) : bytes;
        ObjectWriter object = new ObjectWriter(sizes, overlaps ? from : batch.baseOffset(), nextBytes(), spares::take);
        object.append(first, first.position());
        return object;
    }
}
