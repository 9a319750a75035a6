package io.tidemark.broker.health.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.node.Metric;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the number of lag metrics stays bounded for many partitions. */
@Tag("core")
class LagMetricsTest {
    @Test
    void ofTooManyGroupsThoseFurthestBehindAreReported() {
        List<GroupLag> groups = LongStream.rangeClosed(0, LagMetrics.MOST_SUMS)
                .mapToObj(lag -> new GroupLag.OfPartition(
                        0, 1, 1 + lag, null, new GroupLag.Sum(lag, 0, 0, null, 0, 0), null, null))
                .map(row -> new GroupLag(
                        "g" + row.lag().records(),
                        "classic",
                        "Empty",
                        true,
                        List.of(GroupLag.OfTopic.of("t", List.of(row)))))
                .toList();
        Set<String> reported = new HashSet<>();
        new LagMetrics(() -> groups)
                .collect(metric -> reported.add(metric.name().tags().get("consumergroup")));
        assertThat(reported.size()).isEqualTo(LagMetrics.MOST_SUMS);
        assertThat(reported.contains("g0")).isFalse();
    }

    @Test
    void ofTooManyOffsetsThoseOfEmptyGroupsAreNotMeasured() {
        List<CommittedOffsets.Offset> one = List.of(new CommittedOffsets.Offset("t", 0, 1, Long.MAX_VALUE));
        CommittedOffsets.Group busy = new CommittedOffsets.Group("busy", "classic", "Stable", true, true, one);
        CommittedOffsets.Group resting = new CommittedOffsets.Group("resting", "classic", "Empty", true, true, one);

        assertThat(LagRound.measurable(List.of(resting, busy), 2)).containsExactly(busy, resting);
        assertThat(LagRound.measurable(List.of(resting, busy), 1))
                .containsExactly(
                        busy, new CommittedOffsets.Group("resting", "classic", "Empty", true, false, List.of()));
    }

    @ParameterizedTest
    @CsvSource({"5000, 10000", "5001, 0"})
    void manyPartitionsAreReportedAsSumsOnly(int partitions, int series) {
        GroupLag.OfTopic topic = GroupLag.OfTopic.of(
                "t",
                IntStream.range(0, partitions)
                        .mapToObj(i -> new GroupLag.OfPartition(
                                i, 1, 3, null, new GroupLag.Sum(2, 0, i == 7 ? 9_000 : 1, null, 0, 0), null, null))
                        .toList());
        List<Metric> metrics = new ArrayList<>();
        new LagMetrics(() -> List.of(new GroupLag("g", "classic", "Empty", true, List.of(topic))))
                .collect(metrics::add);
        assertThat(metrics)
                .filteredOn(metric -> metric.name().tags().containsKey("partition"))
                .hasSize(series);
        assertThat(metrics)
                .map(metric -> metric.name().prometheusName() + " " + metric.value())
                .contains("kafka_consumergroup_lag_sum " + 2 * partitions, "tidemark_consumergroup_lag_seconds 9.0");
    }
}
