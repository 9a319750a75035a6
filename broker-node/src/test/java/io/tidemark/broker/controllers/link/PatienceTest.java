package io.tidemark.broker.controllers.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how a broker adapts its timeouts and retry delays to the response times of the controllers. */
@Tag("core")
class PatienceTest {
    private static final MonoTime NOW = new MonoTime(-5_000);

    private final Patience patience = new Patience(1_000);

    @ParameterizedTest
    @CsvSource({"0, 1000", "500, 1000", "700, 1400", "6000, 12000", "29000, 20000"})
    void timeoutIsTwiceTheTimeOfAnAnswer(long tookMs, long timeoutMs) {
        patience.answered(NOW.plus(-tookMs), NOW);
        assertThat(patience.timeoutMs(NOW)).isEqualTo(timeoutMs);
    }

    @Test
    void slowAnswerOutlastsQuickOnesAndIsThenForgotten() {
        patience.answered(NOW.plus(-3_000), NOW);
        patience.answered(NOW, NOW.plus(1));
        MonoTime end = NOW.plus(6_000 + Patience.MEMORY_MS);
        assertThat(patience.timeoutMs(end.plus(-1))).isEqualTo(6_000);
        assertThat(patience.timeoutMs(end)).isEqualTo(1_000);
    }

    @Test
    void pausedControllerThatResumesAfterItsSuccessorHasAnsweredProlongsNothing() {
        patience.succeeded(NOW.plus(-4_000));
        patience.answered(NOW.plus(-6_000), NOW);
        assertThat(patience.timeoutMs(NOW)).isEqualTo(1_000);
    }

    @ParameterizedTest
    @CsvSource({"20, 0, 20", "20, 100, 20", "20, 110, 40", "20, 1000000, 250", "500, 1000000, 500"})
    void retriesSlowDownOnlyAfterAnElectionsTime(long firstMs, long failures, long delayMs) {
        assertThat(RetryDelay.ms(firstMs, failures)).isEqualTo(delayMs);
    }
}
