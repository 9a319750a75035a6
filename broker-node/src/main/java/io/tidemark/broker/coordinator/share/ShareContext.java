package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.coordinator.group.ShareSettings;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.metadata.ClusterImage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The parts of a broker that share groups need. All of them may be called on any thread.
 *
 * @param image returns the image that this broker has applied
 * @param policed reaches the controllers through the policies and the audit log, for topics that users name
 */
public record ShareContext(
        int brokerId,
        ShareSettings settings,
        TopicSettings topicDefaults,
        Supplier<ClusterImage> image,
        Partitions partitions,
        QuorumPort quorum,
        QuorumPort policed,
        SharePeers peers,
        LongSupplier wallClock) {}
