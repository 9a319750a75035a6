package io.tidemark.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which names of topics a client finds in the balancer's report. */
@Tag("core")
class BalanceReportTest {
    private static BalanceReport report(String topic, String obstacle) {
        return new BalanceReport(
                "on",
                List.of(),
                List.of(new BalanceReport.Move(topic, 0, 1, 2, "", 0, true)),
                0,
                0,
                0,
                List.of(obstacle));
    }

    @ParameterizedTest
    @CsvSource({
        "pay, pay",
        "a.b_c-1, a.b_c-1",
        "-, -",
        "deleted, deleted",
        "deleted pay-2, pay-2",
        "deleted deleted, deleted"
    })
    void onlyAClientThatMayDescribeATopicSeesItsName(String topic, String name) {
        String text = new Obstacle(topic, 12, "cannot leave rack-1 yet").text();
        BalanceReport whole = report(topic, text);
        BalanceReport hidden = whole.visibleTo(other -> !other.equals(name));

        assertThat(text).as("the form of version 0.3").isEqualTo(topic + "-12 cannot leave rack-1 yet");
        assertThat(whole.visibleTo(name::equals)).isEqualTo(whole);
        assertThat(hidden.moves()).isEmpty();
        assertThat(hidden.obstacles()).containsExactly("a partition cannot leave rack-1 yet");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2 of 3 brokers are absent", "in-sync replicas lack", "the rack eu-1 is absent", "paused"})
    void everybodySeesAnObstacleWithoutATopic(String text) {
        assertThat(report("t", text).visibleTo(topic -> false).obstacles()).containsExactly(text);
    }
}
