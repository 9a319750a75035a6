package io.tidemark.broker.controllers.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how a broker adapts its timeouts and retry delays to the response times of the controllers. */
@Tag("core")
class AdaptiveTimeoutTest {
    private static final MonoTime NOW = new MonoTime(-5_000);

    private final AdaptiveTimeout timeout = new AdaptiveTimeout(1_000);

    @ParameterizedTest
    @CsvSource({"0, 1000", "500, 1000", "700, 1400", "6000, 12000", "29000, 20000"})
    void timeoutIsTwiceTheTimeOfAnAnswer(long tookMs, long timeoutMs) {
        timeout.answered(NOW.plus(-tookMs), NOW);
        assertThat(timeout.timeoutMs(NOW)).isEqualTo(timeoutMs);
    }

    @Test
    void slowAnswerOutlastsQuickOnesAndIsThenForgotten() {
        timeout.answered(NOW.plus(-3_000), NOW);
        timeout.answered(NOW, NOW.plus(1));
        MonoTime end = NOW.plus(6_000 + AdaptiveTimeout.MEMORY_MS);
        assertThat(timeout.timeoutMs(end.plus(-1))).isEqualTo(6_000);
        assertThat(timeout.timeoutMs(end)).isEqualTo(1_000);
    }

    @Test
    void pausedControllerThatResumesAfterItsSuccessorHasAnsweredProlongsNothing() {
        timeout.succeeded(NOW.plus(-4_000));
        timeout.answered(NOW.plus(-6_000), NOW);
        assertThat(timeout.timeoutMs(NOW)).isEqualTo(1_000);
    }

    @ParameterizedTest
    @CsvSource({"20, 0, 20", "20, 100, 20", "20, 110, 40", "20, 1000000, 250", "500, 1000000, 500"})
    void retriesSlowDownOnlyAfterAnElectionsTime(long firstMs, long failures, long delayMs) {
        assertThat(RetryDelay.ms(firstMs, failures)).isEqualTo(delayMs);
    }
}
