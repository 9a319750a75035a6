package io.tidemark.broker.storage.log;

import java.nio.ByteBuffer;

/** The bytes of the batch that a reader has returned last. */
public interface CurrentBatch {
    /** Returns a buffer on the heap that has the batch at {@link #at}, until the next one is read. */
    ByteBuffer bytes();

    int at();
}
