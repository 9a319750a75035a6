package io.tidemark.broker.controllers.link;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.QuorumQuery;
import java.util.List;

/** Receives every new cluster image, in log order. All methods are called on one thread. */
public interface MetadataListener {
    /**
     * Called when the image has changed from {@code before} to {@code after}, which has a higher index.
     *
     * @param entries the entries between the two, including void ones; null if this broker was too far behind and
     *     received a whole image instead
     */
    void onImage(ClusterImage before, ClusterImage after, List<IndexedEntry> entries);

    /**
     * Called in place of {@link #onImage} when {@code before} differed from the metadata of the controllers, and their
     * image has replaced it.
     */
    default void onReplaced(ClusterImage before, ClusterImage after) {
        onImage(before, after, null);
    }

    /**
     * Called when the metadata log cannot be followed any further, because this version cannot read an entry or a
     * listener failed. No other call follows, and the node should stop.
     */
    void onFailure(RuntimeException cause);

    /**
     * Called when the controllers have committed another entry at the index of the last one that this broker has
     * received: they were restored from older data. No other call follows, and the node should stop.
     */
    void onOtherHistory(long index);

    /** @param bytes the entry as it is in the log; must not be modified */
    record IndexedEntry(long index, MetadataEntry entry, byte[] bytes) {}

    /**
     * Called with the latest recovery of the quorum from a metadata image ({@code Recovery.NONE} if there was none),
     * before any entry that was written after it.
     *
     * @param index the last entry that this broker has applied
     * @return false to stop following the log
     */
    default boolean onRecovery(QuorumQuery.Recovery recovery, long index) {
        return true;
    }
}
