package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes for operators in which data directory a broker keeps one replica. Directories have their {@link
 * DiskState#name}.
 *
 * @param movingTo null without a move
 * @param offlineDisk the one of the two that is offline, and the replica with it; else null
 */
public record ReplicaDisk(int broker, String directory, String movingTo, String offlineDisk) {
    /** Empty if the broker has one plain directory, or no such replica. */
    public static Optional<ReplicaDisk> of(ClusterImage image, int broker, PartitionId id) {
        BrokerDisks disks = image.disks().of(broker);
        if (disks == null || !image.partitionsOf(broker).contains(id)) {
            return Optional.empty();
        }
        Site site = disks.site(id);
        DiskState offline = disks.offlineDisk(id);
        return Optional.of(new ReplicaDisk(
                broker,
                name(disks, site.directory()),
                site.moving() ? name(disks, site.target()) : null,
                offline == null ? null : offline.name()));
    }

    /** Omits the brokers with one plain directory. */
    public static List<ReplicaDisk> of(ClusterImage image, PartitionState state) {
        return state.replicas().stream()
                .flatMap(broker -> of(image, broker, state.id()).stream())
                .toList();
    }

    private static String name(BrokerDisks disks, String id) {
        return disks.disk(id) == null ? id : disks.disk(id).name();
    }

    public boolean offline() {
        return offlineDisk != null;
    }

    /** Such as {@code replica 1 is in /a, which is offline}. */
    public String words() {
        return "replica " + broker
                + (movingTo == null
                        ? " is in " + directory + (offline() ? ", which is offline" : "")
                        : " moves from " + directory + " to " + movingTo
                                + (offline() ? ", but " + offlineDisk + " is offline" : ""));
    }

    public Map<String, Object> json() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("broker", broker);
        fields.put("directory", directory);
        fields.put("movingTo", movingTo);
        fields.put("offlineDisk", offlineDisk);
        return fields;
    }
}
