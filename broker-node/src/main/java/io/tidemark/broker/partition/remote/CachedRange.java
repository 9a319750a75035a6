package io.tidemark.broker.partition.remote;

import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A range of a file in the store that is checked and cached as a whole: a manifest, a page, a footer or a block.
 *
 * @param bytes {@link #WHOLE} for a manifest or a page, whose size is not known in advance
 */
record CachedRange<T>(Key key, int bytes, boolean isBlock, Decoder<T> decoder) {
    static final int WHOLE = Integer.MAX_VALUE;

    record Key(PartitionId partition, RemoteName file, int position) {}

    interface Decoder<T> {
        /** Throws if the bytes are damaged. */
        T decode(ByteBuffer bytes) throws IOException;
    }
}
