package io.tidemark.model;

import java.util.List;
import java.util.Set;

/**
 * One moment of a whole cluster: where each partition ends, and where each group stands. A broker takes it for the
 * backup tool, which then copies the records up to those ends. If the cut is {@link #atomic}, each transaction has its
 * COMMIT marker below the ends of all its partitions or of none, and the offsets of groups agree with that.
 *
 * @param timeMs the broker's wall clock; the cut has all that was committed before
 * @param metadataIndex each partition of this image is in {@code ends} or {@code unreadable}, except for internal and
 *     hidden topics
 * @param offsets none is above the end of its partition, if the cut has that end
 * @param problems a sentence for each reason, other than an unreadable partition, why the cut is not atomic
 * @param heldMs the longest time for which an attempt held commits back
 */
public record Cut(
        long timeMs,
        long metadataIndex,
        List<End> ends,
        List<Unreadable> unreadable,
        List<GroupOffsets> offsets,
        UnreadGroups unreadGroups,
        List<String> problems,
        long heldMs,
        int attempts) {

    /**
     * The committed part of a partition's log.
     *
     * @param leaderEpoch of the leader that has answered
     * @param lastEpoch of the last batch below the high watermark; -1 if the log has none. A log that has another epoch
     *     there has lost records since.
     */
    public record End(PartitionId id, int leaderEpoch, long logStart, long highWatermark, int lastEpoch) {}

    /** @param reason such as "it has no leader" */
    public record Unreadable(PartitionId id, String reason) {}

    /** @param share true if these are the start offsets of a share group */
    public record GroupOffsets(String group, boolean share, TopicId topic, List<Offset> partitions) {}

    /** @param leaderEpoch -1 if unknown */
    public record Offset(int partition, long offset, int leaderEpoch, String metadata) {}

    /** The partitions of {@code __consumer_offsets}, out of {@code total}, that could not be read completely. */
    public record UnreadGroups(Set<Integer> partitions, int total) {
        public static final UnreadGroups NONE = new UnreadGroups(Set.of(), 0);

        /** True if the group may have offsets that the cut lacks. */
        public boolean include(String group) {
            return !partitions.isEmpty() && partitions.contains(partitionOf(group, total));
        }
    }

    /** Returns the partition of {@code __consumer_offsets} in which Kafka's coordinator stores a group. */
    public static int partitionOf(String group, int partitions) {
        int hash = group.hashCode();
        return hash == Integer.MIN_VALUE ? 0 : Math.abs(hash) % partitions;
    }

    public boolean atomic() {
        return problems.isEmpty() && unreadable.isEmpty();
    }
}
