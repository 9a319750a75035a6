package io.tidemark.server;

import io.tidemark.broker.api.admin.AdminApis;
import io.tidemark.broker.api.admin.DescribeLogDirsHandler;
import io.tidemark.broker.api.admin.DiskRequests;
import io.tidemark.broker.disks.DiskKeeper;
import io.tidemark.broker.disks.DiskOrders;
import io.tidemark.broker.disks.drive.DataDrive;
import io.tidemark.broker.health.DriveHealth;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.MonoClock;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Connects the data directories of a broker with the {@link DiskKeeper}, and with the requests and pages about them.
 */
final class DiskWiring implements Part {
    private static final long FULL_RETRY_MS = 10_000;

    private final BrokerContext broker;
    private final List<DataDrive> drives;
    private final BrokerThreads threads;
    private final Partitions partitions;
    private final DiskKeeper keeper;
    private final DiskOrders orders;
    /** Completes when the last attempt to open a full disk has ended. */
    private CompletableFuture<Void> reopening = CompletableFuture.completedFuture(null);

    DiskWiring(
            BrokerContext broker, Storage storage, BrokerThreads threads, QuorumWiring quorum, Partitions partitions) {
        this.broker = broker;
        this.drives = storage.drives().all();
        this.threads = threads;
        this.partitions = partitions;
        this.keeper = new DiskKeeper(
                new DiskKeeper.Ports(
                        broker.id(),
                        broker.epoch(),
                        broker.image(),
                        quorum.link(),
                        quorum.lease(),
                        partitions,
                        threads.isrChanges(),
                        MonoClock.SYSTEM,
                        quorum.history()::unknownTopics,
                        broker.fatal()),
                broker.config().disks(),
                drives);
        this.orders = new DiskOrders(keeper);
        drives.forEach(drive -> drive.onFailure(keeper::failed));
    }

    DiskRequests requests() {
        return new DiskRequests(broker.id(), broker.config().disks(), broker.image(), orders);
    }

    @Override
    public void register(Registry registry) {
        AdminApis.registerLogDirs(
                registry.apis(),
                new DescribeLogDirsHandler(broker.id(), broker.image(), partitions, drives, keeper::isCordoned),
                requests());
        DriveHealth health = new DriveHealth(broker.id(), broker.image(), drives);
        registry.health().add(health);
        if (drives.size() > 1) {
            registry.health().findings().problems(health::problems);
            registry.jobs().every(FULL_RETRY_MS, "open a full disk again", this::reopenFull);
        }
    }

    /**
     * Reopens the directories that went offline only because their disks were full (D5). An opening frees the reserve
     * file, so that retention and moves can make room.
     */
    private void reopenFull() {
        if (!reopening.isDone()) {
            return;
        }
        for (DataDrive drive : drives) {
            LogDirectory last = drive.directory();
            if (last != null && last.failed() && drive.room().explains(last.failure())) {
                // The drives open one after the other, because a second command is refused while the first runs.
                reopening = reopening
                        .thenCompose(nothing -> orders.online(drive.path().toString(), false))
                        .exceptionally(refusal -> null);
            }
        }
    }

    @Override
    public void start() {
        threads.punctually(DiskKeeper.TICK_MS, keeper::tick);
        keeper.tick();
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        keeper.onImage(image);
    }

    @Override
    public void close() {
        keeper.stop();
    }
}
