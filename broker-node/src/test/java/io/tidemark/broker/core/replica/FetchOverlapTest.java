package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class FetchOverlapTest {
    private final FetchOverlap overlap = new FetchOverlap();

    @ParameterizedTest
    @CsvSource({"0, 0, false", "9, 0, false", "10, 0, true", "40, 399, true", "40, 400, false"})
    void fetchesToAFarLeaderOverlapForTenRoundTripsAfterRecords(long roundTripMs, long laterMs, boolean on) {
        overlap.recordsCame(roundTripMs, 1_000);

        assertThat(overlap.isOn(1_000 + laterMs)).isEqualTo(on);
    }

    @Test
    void nextFetchIsDueAFifthOfARoundTripAfterTheLast() {
        overlap.recordsCame(40, 1_000);
        overlap.sent(1_003);

        assertThat(overlap.nextMs()).isEqualTo(1_011);
    }
}
