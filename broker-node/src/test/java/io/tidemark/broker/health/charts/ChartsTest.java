package io.tidemark.broker.health.charts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the time series behind the console's charts: gaps, old points, and the bound on the number of topics. */
@Tag("core")
class ChartsTest {
    private static final long NOW_MS = TimeUnit.DAYS.toMillis(20_000);
    private final Charts charts = new Charts();

    private void add(String topic, long seconds, double value) {
        charts.add(Charts.Kind.TOPIC, topic, NOW_MS + 1_000 * seconds, value, 0);
    }

    private List<Float> line(String topic, Period period, long seconds) {
        return charts.lines(new Charts.Wanted(Charts.Kind.TOPIC, topic, period, NOW_MS + 1_000 * seconds))
                .first();
    }

    @Test
    void lateSampleLeavesNoGapButAPauseDoes() {
        add("t", 4, 1);
        add("t", 10, 2);
        add("t", 25, 6);
        assertThat(line("t", Period.QUARTER_HOUR, 30)).endsWith(null, 1f, 2f, 2f, null, null, 6f, null);
        assertThat(line("t", Period.DAY, 30)).endsWith(null, 3f);
    }

    @ParameterizedTest
    @ValueSource(longs = {-86_400, -60, 900, 905, 86_400})
    void pointNeverReappearsAtAnotherTime(long seconds) {
        add("t", 0, 1);
        add("t", seconds, 2);
        assertThat(line("t", Period.QUARTER_HOUR, seconds))
                .filteredOn(Objects::nonNull)
                .containsExactly(2f);
    }

    @Test
    void busyTopicsDisplaceIdleOnesUpToTheBound() {
        List<String> names = IntStream.range(0, 2 * Charts.MOST_OF_A_KIND)
                .mapToObj(String::valueOf)
                .toList();
        names.forEach(name -> add("idle" + name, 0, 0));
        names.forEach(name -> add(name, 0, 1));
        charts.prune(NOW_MS);
        names.forEach(name -> add(name, 5, 1));
        assertThat(names)
                .filteredOn(name -> !line(name, Period.DAY, 5).isEmpty())
                .hasSize(Charts.MOST_OF_A_KIND);
    }
}
