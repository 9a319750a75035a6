package io.tidemark.broker.api.records;

import io.tidemark.config.ProcessorCount;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Supplies the heap buffers of Kafka's decompressing streams to one thread. The thread keeps the small ones. A producer
 * may choose blocks of 4 MB, and one for each event loop could fill the heap, so all threads share a few large ones.
 */
final class StreamBuffers extends BufferSupplier {
    private static final int MOST_OWN_BYTES = 160 << 10;

    private static final Queue<ByteBuffer> LARGE = new ArrayBlockingQueue<>(ProcessorCount.loops() + 1);

    private final BufferSupplier own = BufferSupplier.create();

    @Override
    public ByteBuffer get(int capacity) {
        if (capacity <= MOST_OWN_BYTES) {
            return own.get(capacity);
        }
        ByteBuffer shared = LARGE.poll();
        return shared != null && shared.capacity() == capacity ? shared : ByteBuffer.allocate(capacity);
    }

    @Override
    public void release(ByteBuffer buffer) {
        if (buffer.capacity() <= MOST_OWN_BYTES) {
            own.release(buffer);
        } else {
            LARGE.offer(buffer.clear());
        }
    }

    @Override
    public void close() {
        own.close();
    }
}
