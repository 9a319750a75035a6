/**
 * Opens the entries of {@code log.dirs}, takes one offline when its disk fails or hangs, and opens it again.
 * {@link io.tidemark.broker.disks.drive.DataDrives} is the entry, and reaches the rest of the broker through
 * {@link io.tidemark.broker.disks.drive.DrivePorts}.
 *
 * <p>{@code DriveLifecycle} is the state machine of a drive, and {@code DrivePhase} its table. The simulation runs both.
 * The other classes use real files and threads. The parent package draws the lifetimes of the types.
 */
package io.tidemark.broker.disks.drive;
