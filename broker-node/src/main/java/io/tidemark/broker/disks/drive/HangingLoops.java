package io.tidemark.broker.disks.drive;

import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.config.DiskConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the controllers to fence this broker while an event loop hangs in one of several disks, because that also blocks
 * the loop's partitions on healthy disks (D5). Clients are disconnected meanwhile, or they would look for the new
 * leaders only after their own timeout. A hang that lasts for the failure timeout ends the broker. Called on the thread
 * that watches the disks.
 */
public final class HangingLoops {
    private static final Logger LOG = LoggerFactory.getLogger(HangingLoops.class);

    /** Leaves the controllers time to move the leaders within 2 s. */
    private static final long FENCE_AFTER_MS = 1_300;

    private final DrivePorts ports;
    private final List<DataDrive> drives;
    private final Partitions partitions;
    private final Consumer<Boolean> withdraw;
    /** The last value that {@link #withdraw} has received. */
    private boolean hanging;

    /** @param withdraw receives true to have the broker fenced and its clients refused, and false to undo both */
    public HangingLoops(DataDrives drives, Partitions partitions, Consumer<Boolean> withdraw) {
        this.ports = drives.ports;
        this.drives = drives.all();
        this.partitions = partitions;
        this.withdraw = withdraw;
    }

    /** Call this after each {@link SeveralDrives#watch}. */
    public void look() {
        holdingALoopFor(ports.config().failureTimeoutMs())
                .filter(path -> drives.stream().noneMatch(DataDrive::lackedDescriptors))
                .ifPresent(path -> ports.fatal()
                        .accept("an event loop hangs in the data directory " + path + " for "
                                + DiskConfig.FAILURE_TIMEOUT));
        Optional<Path> holding = holdingALoopFor(FENCE_AFTER_MS);
        if (hanging != holding.isPresent()) {
            hanging = holding.isPresent();
            withdraw.accept(hanging);
            holding.ifPresentOrElse(
                    path -> LOG.warn(
                            "an event loop hangs in the data directory {}, so this broker asks to be fenced"
                                    + " and refuses clients; check that disk",
                            path),
                    () -> LOG.info(
                            "no event loop hangs any more, so this broker asks to be unfenced and serves clients"));
        }
    }

    private Optional<Path> holdingALoopFor(long ms) {
        return drives.stream()
                .filter(drive -> drive.stuckFor(ms).stream().anyMatch(this::isLoop))
                .map(DataDrive::path)
                .findFirst();
    }

    private boolean isLoop(Thread thread) {
        return partitions.loops().stream().anyMatch(loop -> loop.thread() == thread);
    }
}
