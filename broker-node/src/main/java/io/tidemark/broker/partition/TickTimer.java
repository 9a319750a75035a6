package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.model.MonoTime;

/**
 * Sends a tick to the replica of one partition when its next deadline has come. There is at most one timer, and it is
 * only ever moved to an earlier time: a tick that comes too early does no harm. Called on the partition loop only.
 */
final class TickTimer {
    private final OpenPartition partition;
    private final EarliestTimer timer;

    /** The earliest time at which the timer could fire: later than its deadline if that had passed when it was set. */
    private long dueMs;

    TickTimer(OpenPartition partition) {
        this.partition = partition;
        this.timer = new EarliestTimer(partition.loop(), this::due);
    }

    /** Must be called after everything that may have moved the deadline of the replica. */
    void schedule() {
        MonoTime now = partition.loop().now();
        long next = partition.replica().nextDeadlineMs(now);
        if (timer.noLaterThan(next)) {
            dueMs = Math.max(next, now.ms());
        }
    }

    private void due() {
        partition.work().tell(new ReplicaEvent.Tick(partition.loop().now().ms() - dueMs));
    }
}
