package io.tidemark.broker.disks.drive;

import io.tidemark.broker.storage.directory.LogDirectory;

/**
 * One attempt to open a data directory, which holds its files until it is closed. {@link DriveLifecycle} creates one
 * for each attempt: an {@link OpenDirectory} in a broker, and one on a simulated disk in the simulation.
 */
public interface Opening {
    /** Null until the logs are recovered. */
    LogDirectory directory();

    /** Refuses all later calls to the disk. Must not block. */
    void refuseCalls();

    /** True if no call to the disk is in progress. Must not block. */
    boolean isIdle();

    /** Blocking: stores nothing, and frees all that would keep the disk from being unmounted. */
    void close();
}
