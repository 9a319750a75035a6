package io.tidemark.tool.cli.record;

import io.tidemark.node.Position;
import io.tidemark.tool.cli.common.Causes;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Offsets;
import io.tidemark.tool.cli.common.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides when {@code consume --until} ends. A partition's limit is the first offset that is not printed. For a time in
 * the future, the limits are looked up once it has passed.
 */
final class Limits {
    private final Cluster cluster;
    private final List<TopicPartition> partitions;
    private final Position until;
    private final IsolationLevel isolation;
    /** Null without {@code --until}, and while its time lies ahead. */
    private Map<TopicPartition, Long> offsets;

    /** The number of unread offsets at the last check. {@code movedNanos} is the time of its last change. */
    private long lastLeft = -1;

    private long movedNanos;

    /** @param until null to read for ever */
    Limits(Cluster cluster, List<TopicPartition> partitions, Position until, IsolationLevel isolation) {
        this.cluster = cluster;
        this.partitions = partitions;
        this.until = until == null ? null : until.behind();
        this.isolation = isolation;
        fixIfDue();
    }

    void fixIfDue() {
        if (offsets != null || until == null || until.isInTheFuture()) {
            return;
        }
        offsets = Offsets.at(until.isOffset() ? Position.END : until, cluster, partitions, isolation);
        if (until.isOffset()) {
            offsets.replaceAll((partition, end) -> Math.min(end, until.offset()));
        }
    }

    long of(TopicPartition partition) {
        return offsets == null ? Long.MAX_VALUE : offsets.getOrDefault(partition, 0L);
    }

    /** True if all assigned partitions are read. Pauses those that are. Throws Failure if the others stall. */
    boolean reached(KafkaConsumer<?, ?> consumer) {
        if (offsets == null) {
            return false;
        }
        long left = 0;
        List<TopicPartition> finished = new ArrayList<>();
        for (TopicPartition partition : consumer.assignment()) {
            long missing = of(partition) - consumer.position(partition);
            if (missing > 0) {
                left += missing;
            } else {
                finished.add(partition);
            }
        }
        consumer.pause(finished);
        if (left != lastLeft) {
            lastLeft = left;
            movedNanos = System.nanoTime();
        } else if (System.nanoTime() - movedNanos > cluster.timeout.toNanos()) {
            String topic = partitions.get(0).topic();
            throw new Failure("up to " + Text.count(left, "record") + " of " + topic
                    + " did not arrive in time (--timeout)" + Causes.ofRefusals(cluster, topic));
        }
        return left == 0;
    }
}
