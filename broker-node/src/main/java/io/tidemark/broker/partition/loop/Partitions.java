package io.tidemark.broker.partition.loop;

import io.tidemark.broker.partition.ProducerRoom;
import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.model.PartitionId;
import java.util.List;

/**
 * Assigns each partition to a loop. The hash is the same on all brokers, so that a fetch connection stays on one loop
 * at each end.
 */
public final class Partitions {
    private final List<PartitionLoop> loops;

    public Partitions(List<PartitionLoop> loops) {
        this.loops = List.copyOf(loops);
    }

    public PartitionLoop loopOf(PartitionId id) {
        int hash = id.topicId().hashCode() * 31 + id.partition();
        return loops.get(Math.floorMod(hash, loops.size()));
    }

    public PartitionLoop loop(int index) {
        return loops.get(index);
    }

    public List<PartitionLoop> loops() {
        return loops;
    }

    public ProducerRoom producers() {
        return loop(0).ports().producers();
    }

    public LogDirectories directories() {
        return loop(0).ports().directories();
    }
}
