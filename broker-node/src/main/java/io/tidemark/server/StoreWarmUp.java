package io.tidemark.server;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Calls the store of the tier once, when this broker has caught up and so may be elected. Loading the client of S3
 * takes seconds of a core, which would otherwise be missing just when the broker takes partitions over. One thread
 * uses it.
 */
final class StoreWarmUp {
    private final int brokerId;
    private final Predicate<ClusterImage> needsStore;
    private final Runnable callStore;

    /** The settings of the image for which {@link #needed} was computed. */
    private Map<ConfigResource, ?> settings;

    private boolean needed;
    private boolean called;

    /** @param needsStore goes through all topics, so it is asked again only after a setting has changed */
    StoreWarmUp(int brokerId, Predicate<ClusterImage> needsStore, Runnable callStore) {
        this.brokerId = brokerId;
        this.needsStore = needsStore;
        this.callStore = callStore;
    }

    /** Receives the newest image, about once a second. */
    void tick(ClusterImage image) {
        if (called || image.tier().storeId().isEmpty()) {
            return;
        }
        if (image.configs() != settings) {
            settings = image.configs();
            needed = needsStore.test(image);
        }
        if (needed && isInAllIsrs(image)) {
            called = true;
            callStore.run();
        }
    }

    private boolean isInAllIsrs(ClusterImage image) {
        return image.partitionsOf(brokerId).stream()
                .allMatch(id -> image.partition(id).isr().contains(brokerId));
    }
}
