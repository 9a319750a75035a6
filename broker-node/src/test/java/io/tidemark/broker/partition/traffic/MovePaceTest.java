package io.tidemark.broker.partition.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.MoveReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The balancer's copy rate rises by steps, and halves when producers wait longer (R7.112). Rates are in MB/s. */
@Tag("core")
class MovePaceTest {
    @ParameterizedTest
    @CsvSource({
        "40, EVEN, 125, 100, 45, 100",
        "40, EVEN, 0, 100, 45, 100",
        "40, EVEN, 126, 100, 20, 100",
        "15, EVEN, 900, 100, 10, 100",
        "60, REPAIR, 900, 100, 50, 100",
        "99, EVEN, 100, 100, 100, 100",
        "40, REPAIR, 100, 2, 2, 100",
        "40, NONE, 200, 100, 35, 120",
        "10, NONE, 0, 100, 10, 100"
    })
    void risesByStepsAndHalves(long rate, MoveReason urgent, double ack, long most, long next, double quiet) {
        assertThat(new MovePace(rate * 1_000_000, 100).next(urgent, ack, false, most * 1_000_000))
                .isEqualTo(new MovePace(next * 1_000_000, quiet));
    }

    @Test
    void slowDiskHalvesTheRateWithoutProducers() {
        assertThat(new MovePace(40_000_000, 0)
                        .next(MoveReason.EVEN, 0, true, 100_000_000)
                        .rate())
                .isEqualTo(20_000_000);
    }
}
