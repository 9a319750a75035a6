package io.tidemark.tool.check.rules;

import static io.tidemark.common.check.Finding.Level.DANGER;
import static io.tidemark.common.check.Finding.Level.WARNING;
import static io.tidemark.model.Quantities.bytes;
import static io.tidemark.model.Quantities.millis;

import io.tidemark.common.check.Finding;
import io.tidemark.node.check.DiskTimes;
import io.tidemark.node.check.NodeProfile;
import io.tidemark.node.check.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Judges each data directory: its file system, its free room, its speed, and the directories that share its device. */
final class DiskRules {
    private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
    private static final Set<String> OVER_NETWORK = Set.of(
            "nfs",
            "nfs4",
            "cifs",
            "smb3",
            "ceph",
            "lustre",
            "9p",
            "fuse.glusterfs",
            "fuse.sshfs",
            "fuse.ceph-fuse",
            "fuse.s3fs");
    private static final Set<String> NO_BARRIERS = Set.of("nobarrier", "barrier=0");

    /** A controller keeps its snapshots and a reserve in this room, and a broker needs more. */
    private static final long LEAST_ROOM = 256L << 20;

    private static final int LEAST_FREE_PERCENT = 10;

    /** A spinning disk without a cache stays below this time. */
    private static final double SLOW_SYNC_MS = 50;

    private static final long SLOW_RATE = 20L << 20;

    private static final String FASTER_SYNCS = "Use a faster disk, such as an SSD, and let nothing else use it.";
    private static final String MORE_THROUGHPUT = "Use a faster disk, or raise its limit of throughput.";
    private static final String FALLS_BEHIND =
            "Under more load than that, this broker's replicas fall out of their ISRs and catch up slowly.";
    private static final String ITS_PRICE = ", but can lose acknowledged records if all replicas lose power.";

    private DiskRules() {}

    private record Disk(NodeProfile node, Volume volume) {
        String name() {
            return Survey.name(node) + ", " + volume.path();
        }
    }

    static List<Finding> judge(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        for (List<NodeProfile> machine : survey.machines()) {
            Map<String, List<Disk>> byDevice = new TreeMap<>();
            for (NodeProfile node : machine) {
                for (Volume volume : node.disks()) {
                    Disk disk = new Disk(node, volume);
                    findings.add(fileSystem(disk));
                    if (volume.problem().isEmpty()) {
                        findings.add(room(disk));
                        survey.diskTimes().getOrDefault(node.id(), List.of()).stream()
                                .filter(times -> times.path().equals(volume.path()))
                                .forEach(times -> findings.add(speed(disk, times)));
                        byDevice.computeIfAbsent(volume.device(), device -> new ArrayList<>())
                                .add(disk);
                    }
                }
            }
            byDevice.forEach((device, disks) -> findings.addAll(sharing(device, disks)));
        }
        return findings;
    }

    private static Finding fileSystem(Disk disk) {
        Volume volume = disk.volume;
        String measured = "Its file system is " + volume.type() + " (" + String.join(",", volume.options()) + ").";
        if (volume.options().contains("ro") || !volume.problem().isEmpty()) {
            return DANGER.of(
                    "file-system",
                    disk.name(),
                    volume.options().contains("ro") ? measured : "It is unusable: " + volume.problem() + ".",
                    "The node cannot store anything there, and ends if that is its only disk.",
                    "Mount the disk for writing, and give the directory to the node's user.");
        } else if (IN_MEMORY.contains(volume.type()) || volume.type().equals("overlay")) {
            return DANGER.of(
                    "file-system",
                    disk.name(),
                    measured,
                    IN_MEMORY.contains(volume.type())
                            ? "The data lies in memory, and a reboot loses all of it."
                            : "The data lies in a container's own files, and is lost with that container.",
                    "Put the directory on a local disk, or on a persistent volume.");
        } else if (volume.options().stream().anyMatch(NO_BARRIERS::contains)) {
            return DANGER.of(
                    "file-system",
                    disk.name(),
                    measured,
                    "A sync leaves the data in the disk's cache, so a loss of power can take synced records.",
                    "Mount the disk without the options nobarrier and barrier=0.");
        } else if (OVER_NETWORK.contains(volume.type())) {
            return WARNING.of(
                    "file-system",
                    disk.name(),
                    measured,
                    "A fault of the network or of the file server blocks all nodes that use it, at the same moment.",
                    "Put the directory on a local disk with ext4.");
        }
        return Finding.ok("file-system", disk.name(), measured);
    }

    private static Finding room(Disk disk) {
        Volume volume = disk.volume;
        String measured = bytes(volume.usableBytes()) + " of " + bytes(volume.totalBytes()) + " are free.";
        boolean full = volume.usableBytes() < LEAST_ROOM;
        if (!full && volume.usableBytes() >= volume.totalBytes() / 100 * LEAST_FREE_PERCENT) {
            return Finding.ok("free-space", disk.name(), measured);
        }
        return (full ? DANGER : WARNING)
                .of(
                        "free-space",
                        disk.name(),
                        measured,
                        volume.ofController()
                                ? "A controller ends when its disk is full."
                                : "A broker refuses writes when its disk is full, and then cannot keep its replicas in sync.",
                        volume.ofController()
                                ? "Free room on the disk, or enlarge it."
                                : "Free room on the disk, enlarge it, or shorten the retention.");
    }

    private static Finding speed(Disk disk, DiskTimes times) {
        if (!times.problem().isEmpty()) {
            return DANGER.of(
                    "disk-speed",
                    disk.name(),
                    "A trial file could not be written: " + times.problem() + ".",
                    "The node's own writes can fail too, and it ends if that is its only disk.",
                    "Check the disk, its free room, and the kernel's messages (dmesg).");
        }
        String measured = "A sync takes " + millis(times.syncMs()) + ", at most " + millis(times.slowestSyncMs()) + "."
                + (times.writeRate() < 0 ? "" : " It writes " + bytes(times.writeRate()) + "/s")
                + (times.readRate() < 0 ? "" : " and reads " + bytes(times.readRate()) + "/s")
                + (times.writeRate() < 0 ? "" : ".");
        if (!disk.volume.ofController() && disk.node.broker().syncsBeforeAck()) {
            return speedWithFsync(disk, times, measured);
        } else if (times.syncMs() > SLOW_SYNC_MS) {
            return WARNING.of("disk-speed", disk.name(), measured, consequenceOfSlowSyncs(disk), FASTER_SYNCS);
        } else if (!disk.volume.ofController() && (isSlow(times.writeRate()) || isSlow(times.readRate()))) {
            return WARNING.of("disk-speed", disk.name(), measured, FALLS_BEHIND, MORE_THROUGHPUT);
        }
        return Finding.ok("disk-speed", disk.name(), measured);
    }

    private static Finding speedWithFsync(Disk disk, DiskTimes times, String trial) {
        FsyncEstimate estimate = new FsyncEstimate(times);
        String measured = trial + " " + estimate.inWords();
        if (estimate.syncsSlowly()) {
            return WARNING.of(
                    "disk-speed",
                    disk.name(),
                    measured,
                    "With log.durability=fsync, each write, offset commit and step of a transaction waits that long.",
                    FASTER_SYNCS + " Or set log.durability=replicated, which waits for no sync" + ITS_PRICE);
        } else if (isSlow(estimate.rate()) || isSlow(times.readRate())) {
            String optOut = " Or set log.durability=replicated, which writes each record once" + ITS_PRICE;
            return WARNING.of(
                    "disk-speed",
                    disk.name(),
                    measured,
                    FALLS_BEHIND,
                    MORE_THROUGHPUT + (isSlow(estimate.rate()) ? optOut : ""));
        }
        return Finding.ok("disk-speed", disk.name(), measured);
    }

    private static boolean isSlow(long rate) {
        return rate >= 0 && rate < SLOW_RATE;
    }

    private static String consequenceOfSlowSyncs(Disk disk) {
        if (disk.volume.ofController()) {
            return "Each election and each change of an ISR waits for such a sync, so failovers take longer.";
        }
        return "A new leader's first write waits for such a sync, and so does each write to a topic with flush.messages.";
    }

    private static List<Finding> sharing(String device, List<Disk> disks) {
        List<Disk> ofBrokers =
                disks.stream().filter(disk -> !disk.volume.ofController()).toList();
        List<Finding> findings = new ArrayList<>();
        if (ofBrokers.size() > 1) {
            findings.add(WARNING.of(
                    "shared-device",
                    "device " + device,
                    "It holds the data directories " + names(ofBrokers) + ".",
                    "They count as separate disks, but they fail together and share one speed.",
                    "Give each data directory a device of its own."));
        }
        for (Disk disk : disks) {
            if (disk.volume.ofController() && !ofBrokers.isEmpty()) {
                findings.add(WARNING.of(
                        "controller-device",
                        disk.name(),
                        "It shares the device " + device + " with " + names(ofBrokers) + ".",
                        "While the broker is busy, the controller's syncs wait behind its writes, and so do failovers.",
                        "Put the controller's directory on another device; a small one is enough."));
            }
        }
        return findings;
    }

    private static String names(List<Disk> disks) {
        return Survey.some(disks.stream()
                .map(disk -> disk.volume.path() + " of " + Survey.name(disk.node))
                .toList());
    }
}
