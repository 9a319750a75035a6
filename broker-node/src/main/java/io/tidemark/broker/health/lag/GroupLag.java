package io.tidemark.broker.health.lag;

import io.tidemark.model.GroupPace;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The lag of one group at one moment, by topic and partition. {@link LagRound} computes it for metrics and consoles.
 *
 * @param known false if the offsets of the group could not be read
 */
public record GroupLag(String id, String type, String state, boolean known, List<OfTopic> topics) {
    /**
     * The figures of the partitions whose lag is known.
     *
     * @param unknown the number of other partitions
     * @param marginMs see {@link Lag#marginMs}; null if records do not expire
     * @param growth of {@code records} since an earlier sample
     */
    public record Sum(long records, long lost, long ageMs, Long marginMs, long growth, int unknown) {
        public static final Sum NONE = new Sum(0, 0, 0, null, 0, 0);
        public static final Sum UNKNOWN = new Sum(0, 0, 0, null, 0, 1);

        public Sum plus(Sum other) {
            boolean later = marginMs == null || other.marginMs != null && other.marginMs < marginMs;
            return new Sum(
                    records + other.records,
                    lost + other.lost,
                    Math.max(ageMs, other.ageMs),
                    later ? other.marginMs : marginMs,
                    growth + other.growth,
                    unknown + other.unknown);
        }

        /**
         * True if these figures may be shown. A lag of 0 beside a partition whose lag is unknown would pass for a group that has
         * caught up. Any other lag is at least a lower bound.
         */
        public boolean telling() {
            return unknown == 0 || records > 0;
        }
    }

    /** @param worst the partition that most needs attention */
    public record OfTopic(String topic, Sum sum, List<OfPartition> partitions, OfPartition worst) {
        static OfTopic of(String topic, List<OfPartition> partitions) {
            return new OfTopic(
                    topic,
                    partitions.stream().map(OfPartition::lag).reduce(Sum.NONE, Sum::plus),
                    partitions,
                    partitions.stream().min(OfPartition.WORST_FIRST).orElse(null));
        }
    }

    /**
     * The lag in one partition, whose high watermark is {@code end}.
     *
     * @param committed and {@code end}: -1 if unknown
     * @param heldBy the open transaction that holds the group here, in words; else null
     * @param pace null if unknown
     * @param open the oldest open transaction; null if there is none, or its id is unknown
     */
    public record OfPartition(
            int partition, long committed, long end, String heldBy, Sum lag, GroupPace pace, Open open) {
        static final Comparator<OfPartition> WORST_FIRST = Comparator.comparing(
                        OfPartition::pace, GroupPace.WORST_FIRST)
                .thenComparingLong(row -> -row.lag.ageMs())
                .thenComparingLong(row -> -row.lag.records());
    }

    /** The transaction at which read_committed consumers wait. Only users who may describe its id may see it. */
    public record Open(String transactionalId, long offset) {}

    /** Returns the accepted topic that has the worst partition. */
    public Optional<OfTopic> worst(Predicate<String> accepted) {
        return topics.stream()
                .filter(topic -> topic.worst() != null && accepted.test(topic.topic()))
                .min(Comparator.comparing(OfTopic::worst, OfPartition.WORST_FIRST));
    }

    /** Adds up the topics that are accepted. */
    public Sum sum(Predicate<String> accepted) {
        return topics.stream()
                .filter(topic -> accepted.test(topic.topic()))
                .map(OfTopic::sum)
                .reduce(known ? Sum.NONE : Sum.UNKNOWN, Sum::plus);
    }

    GroupLag withoutPartitions() {
        return new GroupLag(
                id,
                type,
                state,
                known,
                topics.stream()
                        .map(topic -> new OfTopic(topic.topic(), topic.sum(), List.of(), topic.worst()))
                        .toList());
    }
}
