package io.tidemark.broker.partition.loop;

import io.tidemark.model.PartitionId;

/** A reader that waits for changes of partitions. Called on its own loop only. */
public interface Watcher {
    /**
     * @param data true if there may be records to read, or an error; false if only the high watermark or log start
     *     moved
     */
    void changed(PartitionId partition, boolean data);
}
