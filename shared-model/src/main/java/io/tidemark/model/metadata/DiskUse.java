package io.tidemark.model.metadata;

import io.tidemark.model.Quantities;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes one data directory for the status tools and the console, and counts its replicas. A replica that moves
 * between directories counts for its source.
 *
 * @param state as {@link DiskState.Status#words}
 * @param diskBytes as last reported, like {@code diskFreeBytes}; 0 if unknown
 */
public record DiskUse(
        String id,
        String path,
        String state,
        boolean cordoned,
        long diskBytes,
        long diskFreeBytes,
        int replicas,
        int movesIn,
        int movesOut) {
    /** In the order of their paths; none for a broker with one plain directory. */
    public static List<DiskUse> of(ClusterImage image, int broker) {
        BrokerDisks disks = image.disks().of(broker);
        if (disks == null) {
            return List.of();
        }
        List<Site> sites = image.partitionsOf(broker).stream().map(disks::site).toList();
        return disks.disks().stream()
                .sorted(Comparator.comparing(DiskState::name))
                .map(disk -> of(disk, sites))
                .toList();
    }

    private static DiskUse of(DiskState disk, List<Site> sites) {
        List<Site> here = sites.stream()
                .filter(site -> site.directory().equals(disk.id()))
                .toList();
        return new DiskUse(
                disk.id(),
                disk.name(),
                disk.status().words(),
                disk.cordoned(),
                disk.capacity(),
                disk.free(),
                here.size(),
                (int) sites.stream()
                        .filter(site -> site.target().equals(disk.id()))
                        .count(),
                (int) here.stream().filter(Site::moving).count());
    }

    /** Such as {@code online, 41 % of 2.0 GiB used, 3 replicas, 1 moving in}. */
    public String words() {
        return state + (cordoned ? ", cordoned" : "")
                + (diskBytes > 0
                        ? ", " + DiskFill.percent(diskBytes, diskFreeBytes) + " % of " + Quantities.bytes(diskBytes)
                                + " used"
                        : "")
                + ", " + replicas + (replicas == 1 ? " replica" : " replicas")
                + (movesIn > 0 ? ", " + movesIn + " moving in" : "")
                + (movesOut > 0 ? ", " + movesOut + " moving out" : "");
    }

    public Map<String, Object> json() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", id);
        fields.put("path", path);
        fields.put("state", state);
        fields.put("cordoned", cordoned);
        fields.put("diskBytes", diskBytes);
        fields.put("diskFreeBytes", diskFreeBytes);
        fields.put("replicas", replicas);
        fields.put("movesIn", movesIn);
        fields.put("movesOut", movesOut);
        return fields;
    }
}
