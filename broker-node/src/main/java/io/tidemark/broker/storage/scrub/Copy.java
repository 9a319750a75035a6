package io.tidemark.broker.storage.scrub;

import io.tidemark.model.Settlement;
import java.nio.ByteBuffer;

/**
 * Batches that another replica has sent for a repair. Their checksums are right, and they follow each other.
 *
 * @param batches on the heap; the first one has the offset that was asked for
 * @param end the offset behind the last batch
 * @param cleanedTo the other replica may have removed records for newer ones below this offset (G1.37)
 * @param settlement of the other replica
 */
public record Copy(ByteBuffer batches, long end, long cleanedTo, Settlement settlement) {
    /** The replica will not have that offset later either: the batches that it has sent before are worth keeping. */
    public static final Copy NONE = new Copy(ByteBuffer.allocate(0), -1, 0, Settlement.NONE);
}
