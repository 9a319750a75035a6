package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.RetentionUnit;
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
    private final long to;
    /** False if a batch that begins below {@link #from} stays whole. */
    private final boolean cutsFirst;
    /** The offset and the position of the next batch. */
    private long offset;

    private int position;

    /** Takes the records that the store does not have yet. A batch that contains the log start offset stays whole. */
    SegmentObjects(LogTier.Look look, SealedSegment segment, RemoteSizes sizes, SpareBuffers spares) {
        this(
                look,
                segment,
                sizes,
                spares,
                look.view().uploadFrom(),
                segment.end(),
                look.view().remoteStart(look.view().uploadFrom()) < look.view().uploadFrom());
    }

    /** Takes exactly the offsets that the segment shares with a lost object (H23). */
    SegmentObjects(
            LogTier.Look look, SealedSegment segment, RemoteSizes sizes, SpareBuffers spares, RetentionUnit lost) {
        this(look, segment, sizes, spares, lost.first(), Math.min(lost.end(), segment.end()), true);
    }

    private SegmentObjects(
            LogTier.Look look,
            SealedSegment segment,
            RemoteSizes sizes,
            SpareBuffers spares,
            long from,
            long to,
            boolean cutsFirst) {
        this.look = look;
        this.segment = segment;
        this.sizes = sizes;
        this.spares = spares;
        this.from = from;
        this.to = to;
        this.cutsFirst = cutsFirst;
        this.offset = segment.base();
        for (Gap gap : segment.gaps()) {
            if (gap.offsets().to() <= from) {
                offset = gap.offsets().to();
                position = gap.end();
            }
        }
    }

    boolean hasNext() {
        return offset < to;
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
                    batch = hasNext() ? reader.next() : null) {
                if (batch.nextOffset() > from) {
                    ByteBuffer bytes = wanted(batch, reader.bytes().slice(reader.at(), batch.sizeInBytes()));
                    object = object != null ? object : new ObjectWriter(sizes, first(batch), nextBytes(), spares::take);
                    object.append(bytes, bytes.position());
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
        if (look.view().policy().retention().byArrival()) {
            object.arrivedAt(wallMs);
        }
        return object.finish(name, look.segments().aborted(object.first(), object.end()), wallMs);
    }

    private long first(BatchHeader batch) {
        return cutsFirst ? Math.max(from, batch.baseOffset()) : batch.baseOffset();
    }

    /** Returns the batch without the parts that other objects have (G1.24). */
    private ByteBuffer wanted(BatchHeader batch, ByteBuffer bytes) throws IOException {
        boolean whole = first(batch) == batch.baseOffset() && batch.nextOffset() <= to;
        return whole ? bytes : BatchBuilder.part(bytes, first(batch), Math.min(to, batch.nextOffset()));
    }
}
