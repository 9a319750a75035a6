package io.tidemark.broker.partition;

import io.tidemark.broker.core.mirror.Doubt;
import io.tidemark.broker.core.replica.Fetch;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.AbortedInSlice;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Carries out the comparisons of one leader's {@link Doubt}. It reads the copy as a consumer with read_committed does,
 * so also from the cold tier, and unpacks the records on another thread. Called on the partition loop only.
 */
final class SecondReading {
    private static final int READ_BYTES = 1 << 20;

    private final OpenPartition partition;
    private final PartitionReads reads;
    private final Runnable loaded;
    /** Null between two passes, and while another thread has it. */
    private LeftKeys keys;

    private boolean closed;

    /** @param loaded runs when a read that had to wait for the store is worth repeating */
    SecondReading(OpenPartition partition, PartitionReads reads, Runnable loaded) {
        this.partition = partition;
        this.reads = reads;
        this.loaded = loaded;
    }

    /**
     * Compares the stretch, or its beginning. One comparison runs at a time.
     *
     * @param source the sound batches of the source's response, which stay readable until {@code then} has run
     * @param then receives the result on the partition loop; null if the copy cannot be read now
     */
    void compare(Doubt.Stretch stretch, ByteBuffer source, Consumer<Doubt.Compared> then) {
        if (stretch.first()) {
            forget();
            keys = new LeftKeys();
        }
        reads.read(
                new Fetch.OfConsumer(-1, stretch.from(), -1, true), READ_BYTES, true, new Sink(stretch, source, then));
    }

    /** Frees the keys of the last pass. */
    void forget() {
        if (keys != null) {
            keys.close();
            keys = null;
        }
    }

    void close() {
        closed = true;
        forget();
    }

    private final class Sink implements ReadSink {
        private final Doubt.Stretch stretch;
        private final ByteBuffer source;
        private final Consumer<Doubt.Compared> then;
        private long reached;

        Sink(Doubt.Stretch stretch, ByteBuffer source, Consumer<Doubt.Compared> then) {
            this.stretch = stretch;
            this.source = source;
            this.then = then;
        }

        @Override
        public void readCommitted(
                FileSlice slice,
                boolean more,
                long highWatermark,
                long stableOffset,
                long logStart,
                List<AbortedTransaction> aborted) {
            if (slice == null || closed) {
                if (slice != null) {
                    slice.release();
                }
                long to = Math.min(stretch.to(), stableOffset);
                then.accept(more || closed ? null : keys.result(to, stableOffset, highWatermark));
                return;
            }
            LeftKeys lent = keys;
            keys = null;
            partition.loop().ports().readers().execute(() -> {
                Throwable problem = WorkOrder.problemOf(() -> {
                    ByteBuffer ours = ByteBuffer.allocate(slice.length());
                    slice.copyTo(ours);
                    ByteBuffer theirs = ByteBuffer.allocate(source.remaining()).put(source.duplicate());
                    reached = lent.compare(stretch, ours.flip(), new AbortedInSlice(aborted), theirs.flip());
                });
                partition.loop().post(() -> {
                    slice.release();
                    keys = lent;
                    ended(problem, stableOffset, highWatermark);
                });
            });
        }

        private void ended(Throwable problem, long stableOffset, long highWatermark) {
            Doubt.Compared result = problem == null ? keys.result(reached, stableOffset, highWatermark) : null;
            if (closed) {
                forget();
            } else if (problem != null) {
                partition
                        .loop()
                        .log(
                                partition.name(),
                                () -> "cannot be compared with its source at offset " + stretch.from() + ": "
                                        + problem);
            }
            then.accept(result);
        }

        @Override
        public Runnable awaitsStore(String limit) {
            return loaded;
        }

        @Override
        public boolean sendsAll() {
            return false;
        }

        @Override
        public boolean isFetch() {
            return false;
        }

        @Override
        public void diverges(int epoch, long endOffset, long highWatermark, long logStart) {
            then.accept(null);
        }

        @Override
        public void refused(ErrorCode error, long highWatermark, long logStart) {
            then.accept(null);
        }
    }
}
