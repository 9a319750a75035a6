package io.tidemark.broker.health.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the number of lag metrics stays bounded for many partitions. */
@Tag("core")
class LagMetricsTest {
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
