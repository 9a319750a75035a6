package io.tidemark.broker.storage.remote;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Reuses the heap buffers of objects and blocks. These outlive young collections, so new ones would fill the old generation,
 * whose collection pauses the broker. The collector may still take every spare buffer, and none has to be returned.
 * Thread-safe.
 */
public final class SpareBuffers {
    /** Sizes are rounded up to one of this many steps between two powers of two. */
    private static final int STEPS = 16;
    /** An array stays this far below a round size, so that its header does not take a further region of G1. */
    private static final int HEADER_BYTES = 64;

    private final Map<Integer, Deque<WeakReference<byte[]>>> byLength = new HashMap<>();

    /** Returns a buffer with exactly this capacity, and with any content. */
    public ByteBuffer take(int bytes) {
        int step = Integer.highestOneBit(bytes + HEADER_BYTES) / STEPS;
        int length = bytes + Math.floorMod(-bytes - HEADER_BYTES, step);
        byte[] spare = poll(length);
        return ByteBuffer.wrap(spare == null ? new byte[length] : spare, 0, bytes)
                .slice();
    }

    private synchronized byte[] poll(int length) {
        Deque<WeakReference<byte[]>> spares = byLength.computeIfAbsent(length, any -> new ArrayDeque<>());
        byte[] spare = null;
        while (spare == null && !spares.isEmpty()) {
            spare = spares.pop().get();
        }
        return spare;
    }

    /** Takes the buffer's whole array back. No thread may use it afterwards, not even a call that has missed its deadline. */
    public synchronized void give(ByteBuffer buffer) {
        Deque<WeakReference<byte[]>> spares = byLength.get(buffer.array().length);
        if (spares != null) {
            spares.push(new WeakReference<>(buffer.array()));
        }
    }
}
