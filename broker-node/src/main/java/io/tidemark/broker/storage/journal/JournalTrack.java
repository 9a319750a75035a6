package io.tidemark.broker.storage.journal;

import io.tidemark.model.PartitionId;

/**
 * The entries that one log has in the journal under one stamp. The log and the journal tell each other through it how far
 * the segments and the frames are synced. Thread-safe.
 */
public final class JournalTrack {
    final PartitionId id;
    final long stamp;

    /** The end of the last entry that a frame has taken. Only the journal's thread uses it. */
    long taken;

    private volatile long journaled;
    private volatile long flushed;
    private volatile Runnable flushSoon = () -> {};

    public JournalTrack(PartitionId id, long stamp, long recoveryPoint) {
        this.id = id;
        this.stamp = stamp;
        this.flushed = recoveryPoint;
    }

    /** Returns the end offset of the last entry whose frame is synced; 0 if there is none. */
    public long journaled() {
        return journaled;
    }

    void journaled(long end) {
        journaled = end;
    }

    /** Called when the segments are synced up to this offset, so that the entries below it are no longer needed. */
    public void flushed(long recoveryPoint) {
        flushed = Math.max(flushed, recoveryPoint);
    }

    /** Called when no entry is needed any more: the log has another stamp, or is durably removed. */
    public void retire() {
        flushed = Long.MAX_VALUE;
    }

    /** Sets the task with which the journal asks for a flush of the log. It runs on any thread, and must not block. */
    public void whenInTheWay(Runnable task) {
        flushSoon = task;
    }

    void askForFlush() {
        flushSoon.run();
    }

    boolean needs(long entryEnd) {
        return flushed < entryEnd;
    }

    /** J4: true if an entry from this offset on leaves no gap behind the recovery point or the last entry. */
    boolean isContinuedAt(long offset) {
        return offset <= Math.max(taken, flushed);
    }
}
