package io.tidemark.broker.sim;

import io.tidemark.broker.disks.drive.Opening;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.io.DiskGuard;

/** One opening of a simulated disk. It checks that the drive closes it only when no call can still write (D7). */
final class SimOpening implements Opening {
    final DiskGuard guard;
    /** Null until the logs are recovered. */
    LogDirectory directory;

    boolean closed;

    private final Simulation sim;
    private final Volume volume;
    private boolean refuses;
    /** True if a call that began before the failure was still hanging at the last check. */
    private boolean callHangs;

    SimOpening(Simulation sim, Volume volume) {
        this.sim = sim;
        this.volume = volume;
        this.guard = new DiskGuard(volume.root);
    }

    @Override
    public LogDirectory directory() {
        return directory;
    }

    @Override
    public void refuseCalls() {
        guard.shut();
        refuses = true;
        callHangs = volume.hangs;
    }

    @Override
    public boolean isIdle() {
        callHangs &= volume.hangs;
        return !callHangs;
    }

    @Override
    public void close() {
        if (!refuses || !isIdle()) {
            sim.checks().breached(new Violation("D7", volume.root + " is closed while a call may still use it"));
        }
        if (directory != null) {
            directory.files().close();
        }
        closed = true;
    }
}
