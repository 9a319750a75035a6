package io.tidemark.broker.partition.loop;

import io.tidemark.broker.partition.LoopServices;
import java.util.PriorityQueue;

/** Keeps the timers of a {@link PartitionLoop}. Times are monotonic milliseconds. Called on that loop only. */
final class LoopTimers {
    /** Cancelled timers that may stay in the queue before they are removed together. */
    private static final int MAX_CANCELLED = 1_000;

    private final class Due implements LoopServices.Timer, Comparable<Due> {
        private final long atMs;

        /** Null once this timer has run or was cancelled. */
        private Runnable task;

        private Due(long atMs, Runnable task) {
            this.atMs = atMs;
            this.task = task;
        }

        @Override
        public void cancel() {
            if (task != null) {
                task = null;
                cancelled++;
            }
        }

        @Override
        public int compareTo(Due other) {
            return Long.compare(atMs, other.atMs);
        }
    }

    private final PriorityQueue<Due> queue = new PriorityQueue<>();

    /** The number of cancelled timers in the queue. */
    private int cancelled;

    LoopServices.Timer at(long atMs, Runnable task) {
        if (cancelled > MAX_CANCELLED && cancelled > queue.size() / 2) {
            // Clients choose the deadlines. These can be far off, and most timers are cancelled long before.
            queue.removeIf(timer -> timer.task == null);
            cancelled = 0;
        }
        Due timer = new Due(atMs, task);
        queue.add(timer);
        return timer;
    }

    /** Removes and returns a task that is due, or null. */
    Runnable take(long nowMs) {
        if (nextDeadlineMs() > nowMs) {
            return null;
        }
        Due timer = queue.remove();
        Runnable task = timer.task;
        timer.task = null;
        return task;
    }

    /** Returns {@link Long#MAX_VALUE} if no timer is set. */
    long nextDeadlineMs() {
        while (!queue.isEmpty() && queue.peek().task == null) {
            queue.remove();
            cancelled--;
        }
        return queue.isEmpty() ? Long.MAX_VALUE : queue.peek().atMs;
    }

    /** Counts the cancelled timers too. */
    int size() {
        return queue.size();
    }
}
