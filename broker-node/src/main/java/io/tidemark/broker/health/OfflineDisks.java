package io.tidemark.broker.health;

import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;

/**
 * The numbers of a broker's offline directories and of their replicas, for its metrics. The replicas are counted in the
 * metadata, because no partition loop has them.
 */
public record OfflineDisks(int directories, long replicas) {
    static final OfflineDisks NONE = new OfflineDisks(0, 0);

    /** @param configured the number of entries in {@code log.dirs} */
    public static OfflineDisks of(int broker, ClusterImage image, int configured, LogDirectories open) {
        BrokerDisks disks = image.disks().of(broker);
        return new OfflineDisks(
                configured - open.serving().size(),
                disks == null
                        ? 0
                        : image.partitionsOf(broker).stream()
                                .filter(id -> disks.isOffline(id) && image.topic(id.topicId()) != null)
                                .count());
    }
}
