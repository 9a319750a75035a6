package io.tidemark.broker.coordinator.state;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.ReadSink;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.model.metadata.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Reads a coordinator's log from its start to its end, in one leader epoch: reads on the partition loop, and replays on
 * another thread. Damaged records are read again until they are repaired.
 */
public final class StateReader implements ReadSink {
    private static final long REPAIR_WAIT_MS = 200;

    /** One load of a coordinator. Called on the partition loop only; the last three methods end the load. */
    public interface Load {
        /** Receives the reason why the load makes no progress, and null when it goes on. */
        void stalled(String problem);

        void reachedEnd(long endOffset);

        /** A record cannot be understood. */
        void failed(Throwable cause);

        /** The leader epoch has ended, or the partition has failed. */
        void refused(ErrorCode error);
    }

    private final PartitionLoop loop;
    private final PartitionHost host;
    private final int epoch;
    private final int readBytes;
    private final Executor threads;
    private final BatchReplay replay;
    private final Load load;

    /** @param readBytes bytes to read at a time; a larger batch is read, too */
    public StateReader(
            PartitionLoop loop,
            PartitionHost host,
            int epoch,
            int readBytes,
            Executor threads,
            BatchReplay replay,
            Load load) {
        this.loop = loop;
        this.host = host;
        this.epoch = epoch;
        this.readBytes = readBytes;
        this.threads = threads;
        this.replay = replay;
        this.load = load;
    }

    /** Starts the load. Called on the partition loop only. */
    public void readNext() {
        host.coordinator().read(epoch, replay.next(), readBytes, this);
    }

    @Override
    public void read(FileSlice slice, boolean more, long highWatermark, long stableOffset, long logStart) {
        load.stalled(null);
        if (slice == null) {
            load.reachedEnd(Math.max(replay.next(), logStart));
            return;
        }
        try {
            threads.execute(() -> loop.post(replay(slice, logStart)));
        } catch (RejectedExecutionException e) {
            slice.release();
            load.failed(e);
        }
    }

    /** Returns the next step, which runs on the loop. */
    private Runnable replay(FileSlice slice, long logStart) {
        try {
            ByteBuffer batches = ByteBuffer.allocate(slice.length());
            slice.copyTo(batches);
            return replay.replay(batches.flip(), logStart) ? this::readNext : this::damaged;
        } catch (IOException e) {
            return this::damaged;
        } catch (RuntimeException | Error e) {
            return () -> load.failed(e);
        } finally {
            slice.release();
        }
    }

    /** This broker stays the leader during the repair, so no election would start another load (G3.7). */
    private void damaged() {
        load.stalled("the record at offset " + replay.next() + " is damaged and waits for its repair");
        host.damage().met(replay.next());
        loop.at(loop.now().ms() + REPAIR_WAIT_MS, this::readNext);
    }

    @Override
    public void diverges(int otherEpoch, long endOffset, long highWatermark, long logStart) {
        throw new IllegalStateException("a read of the leader's own log does not diverge");
    }

    @Override
    public void refused(ErrorCode error, long highWatermark, long logStart) {
        if (host.failed() || error == ErrorCode.NOT_LEADER_OR_FOLLOWER) {
            load.refused(error);
        } else {
            damaged();
        }
    }
}
