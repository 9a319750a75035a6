package io.tidemark.broker.partition;

/**
 * Runs a task at the earliest of the times that it was given since the task last ran. Called on the partition loop only.
 */
public final class EarliestTimer {
    private final LoopServices loop;
    private final Runnable task;
    private LoopServices.Timer timer;
    private long atMs = Long.MAX_VALUE;

    public EarliestTimer(LoopServices loop, Runnable task) {
        this.loop = loop;
        this.task = task;
    }

    /**
     * Returns true if this has moved the timer.
     *
     * @param deadlineMs monotonic milliseconds; {@link Long#MAX_VALUE} for never
     */
    public boolean noLaterThan(long deadlineMs) {
        if (deadlineMs >= atMs) {
            return false;
        }
        cancel();
        atMs = deadlineMs;
        timer = loop.at(deadlineMs, this::due);
        return true;
    }

    public void cancel() {
        if (timer != null) {
            timer.cancel();
        }
        timer = null;
        atMs = Long.MAX_VALUE;
    }

    private void due() {
        cancel();
        task.run();
    }
}
