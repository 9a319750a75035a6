package io.tidemark.broker.sim;

import io.tidemark.broker.disks.DiskOrders;
import io.tidemark.broker.disks.DiskRefusal;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Site;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Lets disks die, hang and return, and plays an operator who moves logs between them, replaces them and gives them up. */
record DiskFaults(Simulation sim, Chance chance, boolean slowToMend) {
    private static final long STEP_MICROS = 100_000;

    void step() {
        Machine machine = sim.machine(chance.between(1, sim.profile().brokers()));
        if (sim.faultsGoOn()) {
            act(machine, chance.of(machine.volumes));
        } else {
            for (Volume volume : machine.volumes) {
                volume.diesAfter = 0;
                volume.beforeArrival = null;
                volume.ballast = 0;
                if (volume.fill != null) {
                    // The operator enlarges the disk, so that all that waits for room can end.
                    volume.fill.capacity = 64 * SimDrive.CAPACITY;
                }
                mend(machine, volume, false);
            }
        }
        sim.queue().after(STEP_MICROS, this::step);
    }

    private void act(Machine machine, Volume volume) {
        int draw = chance.between(0, 39);
        if (volume.fill != null && (draw < 5 || draw == 30)) {
            volume.fill.leave(draw < 2 ? volume.fill.capacity : chance.between(0, 3 * (int) volume.fill.reserve));
        } else if (draw < 16) {
            move(machine, volume);
        } else if (draw < 30) {
            if (!slowToMend || draw < 19) {
                mend(machine, volume, chance.oneIn(4));
            }
        } else if (draw == 30) {
            volume.ballast = volume.ballast > 0 ? 0 : SimDrive.CAPACITY * 7 / 10;
        } else if (draw == 31) {
            order(machine, orders -> orders.forget(volume.root.toString()));
        } else if (draw < 36 && !sim.scheduled()) {
            hit(draw == 32 ? Fault.DISK_HANGS : draw == 33 ? Fault.DISK_DIES : Fault.BROKEN_MOVE, machine, volume);
        }
    }

    /** Lets a disk fail while a log moves to it, if its machine may lose data. */
    void hit(Fault fault, Machine machine, Volume volume) {
        if (sim.operator().atlas().mayLose(machine.id())) {
            sim.trace().note("disk fault", machine.id(), volume.root.toString(), fault.name());
            switch (fault) {
                case DISK_HANGS -> volume.hangs = true;
                case DISK_DIES -> volume.diesAfter = chance.between(1, 30);
                default -> volume.beforeArrival = () -> betweenRenames(machine);
            }
            move(machine, volume);
        }
    }

    private void betweenRenames(Machine machine) {
        if (!sim.operator().atlas().mayLose(machine.id())) {
            return;
        }
        sim.checks().care.seen.add("between the renames");
        Volume victim = chance.of(machine.volumes);
        victim.dead |= !chance.oneIn(4);
        if (chance.oneIn(2)) {
            sim.operator().atlas().loses(machine.id());
            machine.trouble().endAfter(1, chance.oneIn(2) ? Machine.Crash.PROCESS : Machine.Crash.POWER);
        } else if (victim.dead && serving(machine, victim) != null) {
            serving(machine, victim).fail(new IOException("another log has met the error"));
        }
    }

    private void move(Machine machine, Volume target) {
        List<PartitionId> replicas = sim.controllers().newest().partitionsOf(machine.id()).stream()
                .sorted()
                .toList();
        if (!replicas.isEmpty()) {
            order(machine, orders -> orders.move(chance.of(replicas), target.root.toString()));
        }
    }

    /** A disk is unmounted only after its broker has let go of it. */
    private void mend(Machine machine, Volume volume, boolean replace) {
        if (serving(machine, volume) != null) {
            return;
        }
        if (volume.dead || volume.hangs) {
            sim.trace().note("disk mounted", machine.id(), volume.root.toString(), replace);
            volume.mountAgain(replace);
            machine.diskLost();
            if (replace) {
                sim.checks().histories().values().forEach(history -> history.replaced(machine.id(), 0));
            }
        }
        if (volume.id == null && !machine.up()) {
            volume.format();
        }
        order(machine, orders -> orders.online(volume.root.toString(), volume.id == null));
    }

    private static LogDirectory serving(Machine machine, Volume volume) {
        SimDrives drives = machine.up() ? machine.process().drives() : null;
        return drives == null
                ? null
                : drives.all.get(machine.volumes.indexOf(volume)).serving();
    }

    private void order(Machine machine, Function<DiskOrders, CompletableFuture<Void>> order) {
        if (machine.up() && machine.process().listening()) {
            order.apply(machine.process().drives().orders).whenComplete((nothing, failure) -> {
                if (failure != null && !(failure.getCause() instanceof DiskRefusal)) {
                    sim.checks().breached(new IllegalStateException(failure));
                }
            });
        }
    }

    /** Returns what keeps the disks of a machine from being sound, or with {@code rest} from being idle too; else null. */
    static String unrest(Machine machine, ClusterImage image, boolean rest) {
        BrokerDisks disks = image.disks().of(machine.id());
        for (Volume volume : machine.volumes) {
            if (disks == null
                    || volume.broken()
                    || volume.diesAfter > 0
                    || !disks.isOnline(volume.id)
                    || machine.up() && serving(machine, volume) == null) {
                return volume.root + " is not online";
            }
        }
        return disks.disks().size() > machine.volumes.size()
                ? "a disk is missing"
                : rest && new HashMap<>(disks.sites()).values().stream().anyMatch(Site::moving)
                        ? "a log moves: " + disks.sites()
                        : null;
    }

    /** Of the two directories of a move, at most one has the log under its plain name (D9). */
    static void checkOnePlainLog(Process process) {
        for (PartitionHost host : process.hosts()) {
            if (host.move() != null
                    && Stream.of(host.directory(), host.move().target())
                            .allMatch(directory -> process.machine()
                                    .folder(
                                            directory.path(),
                                            host.id(),
                                            "-" + host.id().partition())
                                    .isPresent())) {
                process.machine()
                        .sim()
                        .checks()
                        .breached(new Violation("D9", "broker " + process.id() + " has two logs of " + host.name()));
            }
        }
    }
}
