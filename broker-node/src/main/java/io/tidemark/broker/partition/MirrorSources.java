package io.tidemark.broker.partition;

import io.tidemark.broker.core.mirror.CopyLimits;
import io.tidemark.model.metadata.ClusterImage;

/**
 * Sends the fetches and other requests of one loop's mirrored partitions to their source clusters. Called on the
 * partition loop only.
 */
public interface MirrorSources {
    /** Begins to send this partition's requests, and calls {@link MirroredPartition#review} each second. */
    void start(MirroredPartition partition);

    void stop(MirroredPartition partition);

    /** Notes that the partition may have another question. It may be called while the partition receives an answer. */
    void moved(MirroredPartition partition);

    /** Returns the loop's time at the last response of the partition's fetch session, or {@link Long#MIN_VALUE}. */
    long contactMs(MirroredPartition partition);

    /** Returns this broker's newest image. */
    ClusterImage image();

    long wallClockMs();

    CopyLimits limits();
}
