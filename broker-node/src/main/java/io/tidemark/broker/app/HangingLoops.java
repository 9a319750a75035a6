package io.tidemark.broker.app;

import io.tidemark.broker.net.NetServer;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.config.DiskConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the controllers to fence this broker while an event loop hangs in one of several disks, because that also blocks
 * the loop's partitions on healthy disks (D5). Clients are disconnected meanwhile, or they would look for the new
 * leaders only after their own timeout. A hang that lasts for the failure timeout ends the broker. Called on the thread
 * that watches the disks.
 */
final class HangingLoops {
    private static final Logger LOG = LoggerFactory.getLogger(HangingLoops.class);

    /** Leaves the controllers time to move the leaders within 2 s. */
    private static final long FENCE_AFTER_MS = 1_300;

    private final BrokerContext broker;
    private final List<DataDrive> drives;
    private final Partitions partitions;
    private final Heartbeats heartbeats;
    private final NetServer server;
    private boolean hanging;

    HangingLoops(
            BrokerContext broker,
            List<DataDrive> drives,
            Partitions partitions,
            Heartbeats heartbeats,
            NetServer server) {
        this.broker = broker;
        this.drives = drives;
        this.partitions = partitions;
        this.heartbeats = heartbeats;
        this.server = server;
    }

    void look() {
        holdingALoopFor(broker.config().disks().failureTimeoutMs())
                .ifPresent(path -> broker.fatal()
                        .accept("an event loop hangs in the data directory " + path + " for "
                                + DiskConfig.FAILURE_TIMEOUT));
        Optional<Path> holding = holdingALoopFor(FENCE_AFTER_MS);
        if (hanging != holding.isPresent()) {
            hanging = holding.isPresent();
            heartbeats.hanging(hanging);
            server.turnClientsAway(hanging);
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
