package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;
import java.util.List;

/**
 * The description of {@link OwnResource#TIER}: the pointers of the tiered partitions, and the reports of their leaders.
 *
 * @param store the location that the answering broker uses; empty if it has none
 * @param storeId empty before the store's first use
 * @param problems those of whole brokers, and those of cold reads at followers
 */
public record TierView(
        String store, String clusterId, String storeId, List<Partition> partitions, List<String> problems) {
    /**
     * @param hidden true if the topic is deleted, or a restore fills it
     * @param local null if the leader was not asked, or has not answered
     */
    public record Partition(
            String topic, PartitionId id, boolean hidden, int leader, TierPointer pointer, Local local) {
        public String name() {
            return topic + "-" + id.partition();
        }
    }

    /**
     * The part of a partition that is on one broker's disk.
     *
     * @param waitingOffset the first offset that is due for the store and is not there; -1 if there is none
     * @param stopped true if the store and the metadata contradict each other (H15)
     */
    public record Local(
            long start,
            long end,
            long bytes,
            long waitingOffset,
            long waitingBytes,
            boolean stopped,
            List<String> problems) {}

    /** An order of {@code tidemark tier}. It travels as JSON, with the name of its class as the verb. */
    public sealed interface Order {}

    /** Asks for {@link QuorumCommand.AdoptPointers}. */
    public record Adopt(String storeId, List<QuorumCommand.Adoption> partitions) implements Order {
        public static final int MAX_ROWS = 500;

        /** The most characters of its JSON. */
        public static final int MAX_LENGTH = 1_000 * MAX_ROWS;
    }
}
