package io.tidemark.broker.health.hold;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.internals.Topic;

/**
 * The result of a survey for one partition: how far deletion may go, and for whom it waits (G2.20, G2.21).
 *
 * @param reader the slowest group; null if there is none
 * @param complete false if further groups may exist, whose coordinator has not answered
 * @param diskUsed the used fraction of the fullest disk with a replica
 * @param youngFrom the first offset that may have arrived within the retention time
 */
record Hold(HoldQuery.Reader reader, boolean complete, double diskUsed, long youngFrom) {
    /** Deletion waits for nobody once a disk is this full. */
    static final double FULL = 0.8;

    /** From this fill on, {@code health} names a group that is a day behind. */
    private static final double FILLING = 0.6;

    static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    /**
     * Joins the findings of the brokers. More than half of the replicas decide on the arrival: so neither a replica that
     * was copied lately keeps records for longer, nor does one with a wrong clock delete them. One of several replicas
     * decides alone only when a disk is full.
     */
    static Hold of(List<HoldQuery.Finding> findings, boolean complete, int replicas) {
        List<HoldQuery.Copy> copies = findings.stream()
                .map(HoldQuery.Finding::copy)
                .filter(Objects::nonNull)
                .toList();
        long[] agedTo = copies.stream()
                .mapToLong(HoldQuery.Copy::agedTo)
                .filter(offset -> offset >= 0)
                .sorted()
                .toArray();
        double diskUsed =
                copies.stream().mapToDouble(HoldQuery.Copy::diskUsed).max().orElse(0);
        int witnesses = replicas > 1 && diskUsed < FULL ? 2 : 1;
        return new Hold(
                findings.stream()
                        .map(HoldQuery.Finding::reader)
                        .filter(Objects::nonNull)
                        .reduce(HoldQuery.Reader::slower)
                        .orElse(null),
                complete && findings.stream().noneMatch(HoldQuery.Finding::unlisted),
                diskUsed,
                agedTo.length < witnesses ? 0 : agedTo[(agedTo.length - 1) / 2]);
    }

    /** True if every partition of {@code __consumer_offsets} was read by its present leader, or by a later one. */
    static boolean coverAllGroups(ClusterImage image, Collection<Map<Integer, Integer>> coordinated) {
        TopicState offsets = image.topic(Topic.GROUP_METADATA_TOPIC_NAME);
        return offsets == null
                || offsets.partitions().stream()
                        .allMatch(partition -> coordinated.stream()
                                .anyMatch(epochs ->
                                        epochs.getOrDefault(partition.id().partition(), -1)
                                                >= partition.leaderEpoch()));
    }

    /** The first offset that somebody may still need; Long.MAX_VALUE if nobody reads the partition. */
    long neededFrom() {
        return !complete ? 0 : reader == null ? Long.MAX_VALUE : reader.offset();
    }

    /** The first offset for whose readers deletion waits. */
    long unreadFrom() {
        return diskUsed >= FULL ? Long.MAX_VALUE : neededFrom();
    }

    /**
     * Warns of a group that is a week behind, and on a filling disk of one that is a day behind.
     *
     * @param behindMs the age of the record at {@link #neededFrom}
     */
    Optional<String> warning(String partition, long behindMs) {
        if (behindMs < (diskUsed >= FILLING ? DAY_MS : Readers.LONGEST_REST_MS)) {
            return Optional.empty();
        }
        long days = behindMs / DAY_MS;
        String disk = "a disk of the partition is " + (int) Math.ceil(100 * diskUsed) + " % full";
        String waits = diskUsed >= FULL
                ? "retention and compaction no longer wait, because " + disk
                : "retention and compaction wait, but only until a disk is " + (int) (100 * FULL) + " % full, and "
                        + disk;
        if (!complete) {
            return Optional.of(partition + ": a group coordinator does not answer, so the positions of its groups are"
                    + " unknown; " + waits + ". Start the missing brokers");
        }
        return Optional.of(partition + ": the " + (reader.queue() ? "queue " : "group ") + reader.group()
                + " has not finished records that arrived " + days + (days == 1 ? " day" : " days") + " ago; " + waits
                + ". Let it catch up, delete its offsets, or add disk space");
    }
}
