package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Gate;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.RoutedIndex;
import io.tidemark.broker.storage.log.CheckpointGuard;
import java.io.IOException;

/**
 * Connects an open log to the folder, the index and the checkpoints of its data directory. The log reaches them only
 * through this object, so a move to another disk can exchange them while the log stays open (D9).
 */
final class LogMount implements CheckpointGuard {
    final MovableFolder folder;
    private volatile OffsetIndex index;
    private volatile CheckpointGuard checkpoints;

    LogMount(MovableFolder folder) {
        this.folder = folder;
    }

    void tie(OffsetIndex other, CheckpointGuard guard) {
        index = other;
        checkpoints = guard;
    }

    OffsetIndex index() {
        return new RoutedIndex(Gate.OPEN, () -> index);
    }

    @Override
    public void beforeCut(long recoveryPoint, long end) throws IOException {
        checkpoints.beforeCut(recoveryPoint, end);
    }

    @Override
    public void beforeLoss() throws IOException {
        checkpoints.beforeLoss();
    }

    @Override
    public void beforeBase() throws IOException {
        checkpoints.beforeBase();
    }

    @Override
    public long newStamp() {
        return checkpoints.newStamp();
    }

    @Override
    public void beforeNewStamp() throws IOException {
        checkpoints.beforeNewStamp();
    }

    @Override
    public void beforeRecords() throws IOException {
        checkpoints.beforeRecords();
    }
}
