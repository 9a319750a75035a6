package io.tidemark.tool.cli.common;

import io.tidemark.node.Position;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** Resolves a {@link Position} from the command line, such as a time, to an offset in each partition. */
public final class Offsets {
    private Offsets() {}

    /**
     * Returns an offset in each log. A time stands for the first record that is not older. An offset beyond a log
     * fails.
     */
    public static Map<TopicPartition, Long> at(
            Position position, Cluster cluster, Collection<TopicPartition> partitions, IsolationLevel isolation) {
        if (position.equals(Position.START)) {
            return cluster.offsets(partitions, OffsetSpec.earliest(), isolation);
        }
        // The end is read first, so that a record that arrives in between is not skipped.
        Map<TopicPartition, Long> offsets = cluster.offsets(
                partitions, OffsetSpec.latest(), position.isOffset() ? IsolationLevel.READ_UNCOMMITTED : isolation);
        if (position.time() != null) {
            cluster.offsets(
                            partitions,
                            OffsetSpec.forTimestamp(Math.max(0, position.time().timeMs())),
                            isolation)
                    .forEach((partition, found) ->
                            offsets.merge(partition, found, (end, first) -> first < 0 ? end : first));
        } else if (!position.equals(Position.END)) {
            at(Position.START, cluster, partitions, isolation).forEach((partition, start) -> {
                if (position.offset() > offsets.get(partition)) {
                    throw new Failure(partition + " ends at the offset " + offsets.get(partition) + ", before "
                            + position.offset() + "; -p selects partitions");
                }
                offsets.put(partition, position.between(start, offsets.get(partition)));
            });
        }
        return offsets;
    }
}
