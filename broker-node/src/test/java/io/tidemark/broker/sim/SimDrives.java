package io.tidemark.broker.sim;

import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.disks.DiskKeeper;
import io.tidemark.broker.disks.DiskOrders;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.broker.storage.io.Gate;
import io.tidemark.config.DiskConfig;
import io.tidemark.model.metadata.DiskReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** The data directories of a simulated broker that has several. The real {@link DiskKeeper} manages them. */
final class SimDrives {
    interface Write {
        void to(LogDirectory directory) throws IOException;
    }

    final List<SimDrive> all;
    final LogDirectories directories;
    DiskKeeper keeper;
    DiskOrders orders;

    private final Simulation sim;
    private final Process process;

    SimDrives(Simulation sim, Process process) throws IOException {
        this.sim = sim;
        this.process = process;
        this.all = process.machine().volumes.stream()
                .map(volume -> new SimDrive(sim, process, volume))
                .toList();
        List<SpareFolder> spare = new ArrayList<>();
        List<SimDrive> readable = new ArrayList<>(all);
        readable.removeIf(drive -> fails(drive, () -> spare.addAll(drive.spare())));
        readable.removeIf(drive -> fails(drive, () -> drive.recover(drive.open(), new BrokenMoves(spare, false))));
        readable.removeIf(drive -> fails(drive, () -> drive.directory().files().registering(process.incarnation())));
        if (readable.isEmpty()) {
            throw new IOException("no data directory is left");
        }
        this.directories =
                new LogDirectories(readable.stream().map(SimDrive::directory).toList(), true);
    }

    private static boolean fails(SimDrive drive, Gate.Action action) {
        try {
            action.run();
            return false;
        } catch (IOException e) {
            drive.fail(drive.open(), e);
            return true;
        }
    }

    void keep(QuorumPort quorum, LeaderLease lease, Partitions partitions, Chance chance) {
        DiskConfig config = new DiskConfig(
                all.stream().map(SimDrive::path).toList(),
                Machine.ROOT,
                5_000,
                chance.oneIn(2) ? 0 : chance.between(0, 5_000),
                true,
                "",
                chance.oneIn(2) ? Long.MAX_VALUE : chance.between(10, 50) << 10);
        keeper = new DiskKeeper(
                new DiskKeeper.Ports(
                        process.id(),
                        process::brokerEpoch,
                        process::image,
                        quorum,
                        lease,
                        partitions,
                        task -> sim.queue().after(100, () -> process.run(task, null)),
                        sim.queue()::mono,
                        () -> Removal.DELETE,
                        why -> {
                            sim.trace().note(why);
                            process.later(10, () -> sim.operator().crash(process.machine(), Machine.Crash.PROCESS));
                        }),
                config,
                all);
        orders = new DiskOrders(keeper);
        for (SimDrive drive : all) {
            drive.onFailure(keeper::failed);
            drive.watch();
        }
    }

    DiskReport.All found() {
        List<DiskReport> found = all.stream()
                .map(SimDrive::directory)
                .filter(Objects::nonNull)
                .map(LogDirectory::found)
                .toList();
        return new DiskReport.All(found, found.size() == all.size());
    }

    /** A write to a disk that hangs stands for one that has reached its timeout. */
    void write(Write write) {
        for (SimDrive drive : all) {
            LogDirectory directory = drive.serving();
            try {
                if (directory != null && drive.volume.hangs) {
                    throw new IOException("a call hangs");
                } else if (directory != null) {
                    write.to(directory);
                }
            } catch (IOException e) {
                directory.fail(e);
            }
        }
    }

    void storeMarks() {
        write(directory -> directory
                .files()
                .checkpointHighWatermarks(process.hosts().stream()
                        .filter(host -> host.directory() == directory)
                        .collect(Collectors.toMap(PartitionHost::id, PartitionHost::highWatermark))));
    }

    void tick() {
        all.forEach(SimDrive::measure);
        keeper.tick();
    }
}
