package io.tidemark.tool.cli.mirror;

import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.tool.mirror.MirrorCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Compares the offsets of groups for {@code verify} (M32). A copied offset lies between the source's earlier and later
 * one, but not beyond the log. A share group may also start behind records that it has finished, which only the driver
 * knows (M36).
 *
 * @param driver null if it has not reported
 */
record GroupComparison(
        ClusterOffsets before, ClusterOffsets copied, ClusterOffsets after, MirrorStatus.DriverReport driver) {
    /**
     * @param firstEnds the ends of the copied logs, read earlier than {@code before}; some may be missing
     * @param ends their ends between {@code before} and {@code after}
     */
    List<String> differences(Map<TopicPartition, Long> firstEnds, Map<TopicPartition, Long> ends) {
        Set<String> busy = driver == null ? Set.of() : Set.copyOf(driver.busyGroups());
        Set<String> ahead = driver == null ? Set.of() : Set.copyOf(driver.aheadGroups());
        List<String> differences = new ArrayList<>();
        after.offsets().forEach((reader, later) -> {
            Long earlier = before.offsets().get(reader);
            Long end = ends.get(reader.partition());
            Long here = copied.offsets().get(reader);
            boolean unread = here == null && !copied.problems().isEmpty();
            if (earlier == null || end == null || unread || busy.contains(reader.group())) {
                return;
            }
            boolean drained = earlier.equals(later) && isDrained(reader);
            boolean mayBeFurther = reader.share() && (drained || (driver != null && !ahead.contains(reader.group())));
            long finished = drained ? firstEnds.getOrDefault(reader.partition(), 0L) : 0;
            if (here == null
                    || here < Math.min(end, Math.max(finished, Math.min(earlier, later)))
                    || (here > Math.max(earlier, later) && !mayBeFurther)) {
                differences.add(reader.partition() + ": the group " + reader.group() + " has "
                        + (here == null ? "no offset" : "the offset " + here) + ", and "
                        + (drained ? "has finished all records" : later) + " at the source");
            }
        });
        return differences.stream().sorted().toList();
    }

    private boolean isDrained(MirrorCluster.Reader reader) {
        return before.drained().contains(reader) && after.drained().contains(reader);
    }
}
