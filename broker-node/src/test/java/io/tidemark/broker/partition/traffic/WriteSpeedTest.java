package io.tidemark.broker.partition.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker is slow if most of its writes are, and single stalls do not make it so (R7.115). */
@Tag("core")
class WriteSpeedTest {
    @ParameterizedTest
    @CsvSource({
        "false, 49, 49, false",
        "false, 100, 75, false",
        "false, 100, 76, true",
        "true, 49, 0, true",
        "true, 100, 26, true",
        "true, 100, 25, false"
    })
    void verdictFollowsTheNewWrites(boolean before, long writes, long slowWrites, boolean after) {
        assertThat(new WriteSpeed(before, 1_000, 500)
                        .next(1_000 + writes, 500 + slowWrites)
                        .slow())
                .isEqualTo(after);
    }

    @ParameterizedTest
    @CsvSource({"100, 0, false", "100, 1, true", "1048576, 8, false", "1048576, 9, true"})
    void largeWriteMayTakeLonger(long bytes, long tookMs, boolean slow) {
        assertThat(WriteSpeed.isSlow(bytes, tookMs)).isEqualTo(slow);
    }
}
