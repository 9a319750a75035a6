package io.tidemark.broker.sim;

import io.tidemark.broker.storage.log.SimDisk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Injects the disk faults of one machine: errors, no space left, or the end of the process in the middle of an
 * operation.
 */
final class DiskTrouble implements SimDisk.Faults {
    private final Machine machine;
    private int endAfter = -1;
    private Machine.Crash endAs;
    private ProcessEnd end;
    private int failAfter = -1;
    private SimDisk.Operation failOn;
    private boolean full;
    private boolean failed;

    DiskTrouble(Machine machine) {
        this.machine = machine;
    }

    /** Ends the process before the {@code operations}th operation from now. */
    void endAfter(int operations, Machine.Crash kind) {
        endAfter = operations;
        endAs = kind;
    }

    /** Makes the {@code operations}th operation of that kind from now fail. */
    void failAfter(int operations, SimDisk.Operation kind) {
        failAfter = operations;
        failOn = kind;
    }

    /** Makes every operation that needs space fail, or ends that. */
    void full(boolean noSpace) {
        full = noSpace;
    }

    void clear() {
        endAfter = -1;
        failAfter = -1;
        full = false;
        failed = false;
    }

    /**
     * Returns the end of the process since the last call; null if there was none. The process may have caught the
     * exception that was thrown.
     */
    ProcessEnd takeEnd() {
        ProcessEnd met = end;
        end = null;
        return met;
    }

    /** True if {@link #takeEnd} would return an end. */
    boolean ended() {
        return end != null;
    }

    /** True if the current process has met a disk error. */
    boolean hasFailed() {
        return failed;
    }

    @Override
    public void before(SimDisk.Operation operation, Path path, int bytes) throws IOException {
        if (endAfter > 0 && --endAfter == 0) {
            endAfter = -1;
            Machine.Crash kind = endAs;
            machine.journal.endsIn(path);
            end = new ProcessEnd(() -> machine.crash(kind));
            throw end;
        }
        if (failAfter > 0 && operation == failOn && --failAfter == 0) {
            failAfter = -1;
            failed = true;
            machine.sim().trace().note("disk error", machine.id(), operation.name(), path.toString());
            throw new IOException("input/output error");
        }
        if (full && bytes > 0) {
            failed = true;
            throw new IOException("no space left on device");
        }
    }
}
