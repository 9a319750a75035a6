/**
 * Keeps the data directories of a broker and the metadata about them in step: failures, returns and moves (D5 to D11).
 * {@link io.tidemark.broker.disks.DiskKeeper} is the entry. Nothing here blocks or owns a thread, so the simulation
 * runs it. The subpackage {@code drive} opens and closes the directories, and depends on this package.
 *
 * <p>Six nested types hold one entry of {@code log.dirs}. Each has a reference to the next:
 *
 * <pre>
 *   type                        adds                                  lifetime
 *   DataDrive                   path, threads, free space, reopening  from the broker's start to its stop
 *   +- OpenDirectory            lock, index, guard against hangs      one attempt to open, until it is closed
 *      +- LogDirectory          id, failure, logs not yet taken       from recovery until a failure or the stop
 *         +- LogStore           folder names, spare folders           that of its LogDirectory
 *            +- DataDirectory   open logs, checkpoints, lost records  from recovery until the close
 *               +- Disk         operations on files                   from the lock until the close
 *
 *                   start   recovery      failure   close     disk online   recovery      stop
 *   DataDrive       |========================================================================|
 *   OpenDirectory   |=====================|.........|         |==============================|
 *   LogDirectory             |============|                                  |===============|
 *   LogStore                 |============|                                  |===============|
 *   DataDirectory           |=============|.........|                       |================|
 *   Disk              |===================|.........|           |============================|
 *   DrivePhase      OPENING  ONLINE       FAILED    CLOSED    OPENING        ONLINE
 *
 *   === in use      ... refuses new calls, and waits for those in progress; then CLOSING
 * </pre>
 *
 * <p>Only the {@code DataDrive} outlasts a failure: a disk that returns gets new instances of the other five (D7).
 * Until then the drive keeps the failed {@code LogDirectory}, for the reports. If the broker has only one directory,
 * its failure ends the process (R7.23). This package sees a {@code DataDrive} as a
 * {@link io.tidemark.broker.disks.Drive}, and partitions use the {@code LogDirectory}.
 */
package io.tidemark.broker.disks;
