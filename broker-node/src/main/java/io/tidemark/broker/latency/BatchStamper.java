package io.tidemark.broker.latency;

import io.tidemark.broker.storage.log.LogName;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.apache.kafka.common.internals.Topic;

/**
 * Stamps the batches of producers on their way through one partition, and names the cause of each wait: the follower or
 * the sync that has released the answer. It only observes, and decides nothing. Used on the partition's loop only.
 */
public final class BatchStamper {
    /** The unanswered batches that no follower has yet, in the order of the log. */
    private final ArrayDeque<Stamps> unreplicated = new ArrayDeque<>(0);

    private long writtenAt;

    // The arguments of the last call of awaited.
    private Cause cause = Cause.FOLLOWER;
    private int follower = -1;
    private long heldMs;

    /** Called when the partition takes up a batch, and again when its coordinator has admitted it. */
    public void begins(Stamps batch, LogName name, Path directory, long now) {
        batch.started = batch.topic == null ? now : batch.started;
        batch.admitted = now;
        batch.worked = now;
        batch.topic = name.topic();
        batch.partition = name.partition();
        batch.directory = directory;
    }

    public void staged(Stamps batch, long endOffset) {
        batch.endOffset = endOffset;
        unreplicated.add(batch);
    }

    /** Notes the end of a write, whose batches share one reading of the clock. A follower needs none. */
    public void wrote(LongSupplier clock) {
        if (!unreplicated.isEmpty()) {
            writtenAt = clock.getAsLong();
        }
    }

    public void written(Stamps batch) {
        batch.worked = writtenAt;
    }

    /** Notes that a follower has all records below that offset. Reads the clock only if it is the first for a batch. */
    public void fetched(int by, long offset, LongSupplier clock) {
        long now = Stamps.NOT_YET;
        while (!unreplicated.isEmpty() && unreplicated.peek().endOffset <= offset) {
            now = now == Stamps.NOT_YET ? clock.getAsLong() : now;
            Stamps batch = unreplicated.poll();
            batch.firstFollower = by;
            batch.firstFollowerAt = now;
        }
    }

    /**
     * Names the cause of the waits that the current event may end.
     *
     * @param ms the time for which that broker has held back the high watermark; 0 if it is short
     */
    public void awaited(Cause what, int broker, long ms) {
        cause = what;
        follower = broker;
        heldMs = ms;
    }

    /** Keeps a long wait of a coordinator's partition as a stall: commits wait for it without a batch of their own. */
    public void highWatermarkMoved(LogName name, LoopWatch stalls, LongSupplier clock) {
        if (heldMs > 0 && Topic.isInternal(name.topic())) {
            stalls.awaited(follower, name, heldMs * 1_000_000, clock.getAsLong());
        }
    }

    /** Called before the batch gets the replica's answer. */
    public void released(Stamps batch) {
        batch.waitCause = cause;
        batch.lastFollower = follower;
    }

    /** Called for each answer, also for a refusal. */
    public void answered(Stamps batch) {
        if (batch.endOffset > 0 && batch.firstFollower < 0) {
            unreplicated.remove(batch);
        }
    }

    /** Called in place of {@link #answered} for a batch that has failed its check, which was all of its time. */
    public void invalid(Stamps batch) {
        batch.worked = Stamps.NOT_YET;
    }
}
