package io.tidemark.quorum.core.balance;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.QuorumQuery.DirectoryLoad;
import io.tidemark.model.metadata.QuorumQuery.DiskLoad;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One file system of a broker with the logs on it, as last reported. Only a purge of these logs makes room there
 * (R7.87).
 *
 * @param directories the ids of its data directories
 * @param figures of the directory that needs room most
 * @param logs their bytes
 */
record Volume(Set<String> directories, DirectoryLoad figures, Map<PartitionId, Long> logs, Erasing erasing) {
    /** Files of a log that are still there after this long are not expected to go. */
    private static final long ERASING_MS = 120_000;

    private static final Comparator<DirectoryLoad> NEEDIEST =
            Comparator.comparing(DirectoryLoad::lacksReserve).thenComparingLong(DirectoryLoad::reserve);

    /** The room that logs still take, although their broker lists them no more. */
    record Erasing(long bytes, long untilMs) {
        static final Erasing NONE = new Erasing(0, 0);
    }

    /** @param earlier the result for the broker's last report */
    static List<Volume> of(
            ClusterImage image,
            int broker,
            DiskLoad disk,
            Map<PartitionId, Long> logs,
            List<Volume> earlier,
            long nowMs) {
        BrokerDisks disks = image.disks().of(broker);
        Map<String, List<DirectoryLoad>> byVolume = directories(disks, disk).stream()
                .collect(Collectors.groupingBy(DirectoryLoad::volume, TreeMap::new, Collectors.toList()));
        List<Volume> volumes = new ArrayList<>();
        byVolume.forEach((name, loads) -> {
            Set<String> ids = loads.stream().map(DirectoryLoad::id).collect(Collectors.toSet());
            Volume last = earlier.stream()
                    .filter(one -> one.figures.volume().equals(name))
                    .findFirst()
                    .orElse(null);
            Map<PartitionId, Long> here = byVolume.size() == 1 ? logs : new HashMap<>(logs);
            if (byVolume.size() > 1) {
                // The metadata has no directory for a log that the broker is about to delete.
                here.keySet()
                        .removeIf(id -> image.partitionsOf(broker).contains(id)
                                ? !ids.contains(disks.site(id).directory())
                                : last == null || !last.logs.containsKey(id));
            }
            Volume now = new Volume(ids, loads.stream().max(NEEDIEST).orElseThrow(), here, Erasing.NONE);
            volumes.add(last == null ? now : new Volume(ids, now.figures, here, now.erasingSince(last, nowMs)));
        });
        return volumes;
    }

    /** The metadata stands in for a broker whose version reports only the sum of its disks. */
    private static List<DirectoryLoad> directories(BrokerDisks disks, DiskLoad sum) {
        if (!sum.directories().isEmpty() && (disks != null || sum.directories().size() == 1)) {
            return sum.directories();
        } else if (disks == null || disks.disks().size() == 1) {
            return List.of(new DirectoryLoad("", "", sum.capacity(), sum.free(), 0, sum.lacksReserve()));
        }
        return disks.disks().stream()
                .filter(DiskState::online)
                .map(disk -> Room.assumed(disk.id(), disk.capacity(), disk.free()))
                .toList();
    }

    private Erasing erasingSince(Volume last, long nowMs) {
        long gone = last.bytes(id -> !logs.containsKey(id));
        long earlier = nowMs < last.erasing.untilMs() ? last.erasing.bytes() : 0;
        // Files that await their removal are neither free nor in a listed log.
        long missing = last.figures.free() + last.bytes(id -> true) - figures.free() - bytes(id -> true);
        return new Erasing(
                Math.max(0, earlier + Math.min(gone, missing)), gone > 0 ? nowMs + ERASING_MS : last.erasing.untilMs());
    }

    long bytes(Predicate<PartitionId> which) {
        return logs.entrySet().stream()
                .filter(log -> which.test(log.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** False if the log was purged or has moved since the report. */
    boolean stillHas(ClusterImage image, int broker, PartitionId id) {
        BrokerDisks disks = image.disks().of(broker);
        return image.partitionsOf(broker).contains(id)
                && (disks == null
                        || disks.disks().size() == 1
                        || directories.contains(disks.site(id).directory()));
    }
}
