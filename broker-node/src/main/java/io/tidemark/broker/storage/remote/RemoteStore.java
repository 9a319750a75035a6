package io.tidemark.broker.storage.remote;

import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * The port through which a broker reaches the {@link Store} of the tier. Any thread may call it, and no call blocks or
 * throws. Every future completes by a deadline, on any thread, and fails with a {@link StoreException} (H19). A put or
 * delete that has failed may still take effect.
 */
public interface RemoteStore {

    /** The kinds of calls. Each has its own threads, so that calls which hang in one lane delay no other. */
    enum Lane {
        UPLOAD,
        READ,
        DELETE,
        /** Tiny reads that only show whether the store answers. */
        PROBE
    }

    /** Writes a file in the lane of uploads. The caller may reuse the buffer only after a success. */
    CompletableFuture<Void> put(String name, ByteBuffer content);

    /** Reads a range into a heap buffer from {@code buffers} or a new one, which is shorter only if the file ends before. */
    CompletableFuture<ByteBuffer> get(
            Lane lane, String name, long position, int length, IntFunction<ByteBuffer> buffers);

    /** Reads a whole file. */
    default CompletableFuture<ByteBuffer> get(Lane lane, String name) {
        return get(lane, name, 0, Integer.MAX_VALUE, ByteBuffer::allocate);
    }

    /** Lists the files below a folder, at any depth and in any order. */
    CompletableFuture<List<Store.Entry>> list(Lane lane, String folder);

    /** Deletes a file, if it exists, in the lane of deletions. */
    CompletableFuture<Void> delete(String name);
}
