package io.tidemark.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.Metric;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks when the set of per-partition metrics counts as changed, and that a sink can leave them out. */
@Tag("core")
class PartitionMetricsTest {
    private static final int SELF = 1;

    private final PartitionMetrics metrics = new PartitionMetrics();

    private static final class Seen implements MetricSink {
        private final Set<MetricName> names = new HashSet<>();
        private boolean wants = true;
        private long version;

        @Override
        public void put(Metric metric) {
            names.add(metric.name());
        }

        @Override
        public boolean wantsPartitions(long present) {
            version = present;
            return wants;
        }
    }

    private static PartitionFigures partition(int number, int leader) {
        List<Integer> replicas = List.of(1, 2, 3);
        PartitionState state =
                PartitionState.created(new PartitionId(new TopicId(1, 2), number), replicas, replicas, leader);
        return new PartitionFigures(
                new LogName("t", number),
                state,
                leader == SELF,
                leader > SELF,
                false,
                0,
                0,
                0,
                0,
                0,
                1,
                0,
                0,
                0,
                0,
                0,
                null);
    }

    /** The two digits of {@code leaders}, in base 4, are the leaders of two partitions; 0 if the broker lacks one. */
    private Seen read(int leaders, Seen seen) {
        metrics.put(
                Stream.of(partition(0, leaders % 4), partition(1, leaders / 4))
                        .filter(one -> one.state().leader() > 0)
                        .toList(),
                seen);
        return seen;
    }

    @Test
    void versionGrowsExactlyIfTheNamesChange() {
        for (int from = 0; from < 16; from++) {
            for (int to = 0; to < 16; to++) {
                Seen before = read(from, new Seen());
                Seen after = read(to, new Seen());
                assertThat(after.names.equals(before.names)).isEqualTo(from == to);
                assertThat(after.version - before.version)
                        .as("%d to %d", from, to)
                        .isEqualTo(from == to ? 0 : 1);
            }
        }
    }

    @Test
    void sinkThatWantsNoPartitionsGetsNone() {
        Seen seen = new Seen();
        seen.wants = false;
        assertThat(read(6, seen).names).isEmpty();
    }
}
