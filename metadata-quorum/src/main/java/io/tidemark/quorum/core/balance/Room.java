package io.tidemark.quorum.core.balance;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.DiskChoice;
import io.tidemark.model.metadata.DiskFill;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.QuorumQuery.DirectoryLoad;
import io.tidemark.model.metadata.QuorumQuery.DiskLoad;
import io.tidemark.model.metadata.Site;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The free space in each directory of one broker, less what the copies under way and the planned ones still need (D13).
 * A log is in one directory, so the sum of a broker's disks says nothing about where it fits. Lives for one pass.
 */
final class Room {
    /**
     * A replica whose move has just failed for room needs this fraction of a disk more, so that it is not tried in a
     * loop.
     */
    private static final double MARGIN_AFTER_FAILURE = 0.02;

    /** @param left the bytes that are still to be written */
    private record Copy(PlannedPartition part, DirectoryLoad directory, long left) {}

    /** Null for a broker with one plain directory, whose id is "" here. */
    private final BrokerDisks disks;

    private final long wallMs;
    /** The directories that are online, by id. */
    private final Map<String, DirectoryLoad> directories = new HashMap<>();
    /** The directories that take new replicas: online, and not cordoned. */
    private final List<DirectoryLoad> open = new ArrayList<>();
    /** The bytes set aside for running and planned copies, by file system. */
    private final Map<String, Long> promised = new HashMap<>();

    private final List<Copy> copies = new ArrayList<>();
    private final Map<PlannedPartition, Long> waiting = new LinkedHashMap<>();
    /** Null until the first {@link #take}, and for a broker with one plain directory. */
    private DiskChoice choice;

    /** @param reported null if the broker has not reported */
    Room(BrokerDisks disks, DiskLoad reported, long wallMs) {
        this.disks = disks;
        this.wallMs = wallMs;
        List<DirectoryLoad> told = reported == null ? List.of() : reported.directories();
        if (disks == null) {
            DirectoryLoad only = !told.isEmpty()
                    ? told.get(0)
                    : reported == null ? assumed("", 0, 0) : assumed("", reported.capacity(), reported.free());
            directories.put("", only);
            open.add(only);
            return;
        }
        for (DiskState disk : disks.disks()) {
            if (disk.online()) {
                directories.put(
                        disk.id(),
                        told.stream()
                                .filter(one -> one.id().equals(disk.id()))
                                .findFirst()
                                .orElseGet(() -> assumed(disk.id(), disk.capacity(), disk.free())));
            }
            if (disk.takesReplicas()) {
                open.add(directories.get(disk.id()));
            }
        }
    }

    /** Stands in for the report of a broker whose version does not describe its directories. */
    static DirectoryLoad assumed(String id, long capacity, long free) {
        long reserve = DiskFill.automaticReserve(capacity);
        return new DirectoryLoad(id, id, capacity, free, reserve, free < reserve);
    }

    /** Notes a replica outside the ISR, which has {@code held} bytes so far. */
    void catchesUp(PlannedPartition part, long held) {
        Site site = disks == null ? Site.in("") : disks.site(part.state.id());
        DirectoryLoad directory = directories.get(site.moving() ? site.target() : site.directory());
        if (directory != null) {
            copies.add(new Copy(part, directory, Math.max(0, part.bytes - held)));
        }
    }

    /**
     * Gives the copies under way their room; first those that have begun. Call this after the last {@link #catchesUp}.
     */
    void shareOut(Map<PartitionId, Long> held) {
        if (disks != null) {
            for (Map.Entry<PartitionId, Site> site : disks.sites()) {
                DirectoryLoad target = directories.get(site.getValue().target());
                if (target != null) {
                    promise(target, held.getOrDefault(site.getKey(), 0L));
                }
            }
        }
        copies.sort(Comparator.<Copy, Boolean>comparing(copy -> copy.left == copy.part.bytes)
                .thenComparingLong(Copy::left));
        for (Copy copy : copies) {
            if (fits(copy.directory, copy.left, 1)) {
                promise(copy.directory, copy.left);
            } else {
                waiting.put(copy.part, copy.left);
            }
        }
    }

    /**
     * Returns the copies under way that would reach the reserve of their directory, with the bytes that they still
     * need.
     */
    Map<PlannedPartition, Long> waiting() {
        return waiting;
    }

    /** Returns the fraction that is in use of the disk with that replica; 0 if unknown. */
    double usedAround(PlannedPartition part) {
        DirectoryLoad directory =
                directories.get(disks == null ? "" : disks.site(part.state.id()).directory());
        return directory == null ? 0 : directory.used();
    }

    /** True if one directory can take the replica, and stays within that fraction of its disk. */
    boolean takes(PlannedPartition part, double limit) {
        for (DirectoryLoad directory : open) {
            if (takes(directory, part, limit)) {
                return true;
            }
        }
        return false;
    }

    /** Chooses such a directory, and promises its room to the replica. */
    Optional<String> take(PlannedPartition part, double limit) {
        if (choice == null && disks != null) {
            choice = new DiskChoice(disks, wallMs);
        }
        Optional<String> chosen = disks == null
                ? Optional.of("")
                : choice.next(
                        part.bytes, disk -> disk.takesReplicas() && takes(directories.get(disk.id()), part, limit));
        chosen.ifPresent(id -> promise(directories.get(id), part.bytes));
        return chosen;
    }

    private boolean takes(DirectoryLoad directory, PlannedPartition part, double limit) {
        return fits(
                directory,
                part.bytes + (part.failedForRoom ? (long) (MARGIN_AFTER_FAILURE * directory.capacity()) : 0),
                limit);
    }

    private boolean fits(DirectoryLoad directory, long bytes, double limit) {
        long left = directory.free() - promised.getOrDefault(directory.volume(), 0L) - bytes;
        return directory.capacity() <= 0
                || left >= DiskFill.keptFromCopies(directory.capacity(), directory.reserve())
                        && DiskFill.used(directory.capacity(), left) <= limit;
    }

    private void promise(DirectoryLoad directory, long bytes) {
        promised.merge(directory.volume(), bytes, Long::sum);
    }
}
