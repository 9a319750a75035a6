package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which seeds the options of {@code sim.sh} select. */
@Tag("core")
class SeedRangeTest {
    private static long firstSeed(String options) {
        return new SimMain(options.split(" ", -1)).takeSeed();
    }

    @ParameterizedTest
    @CsvSource({
        "--count 1, 1",
        "--from 13000000000, 13000000000",
        "--with plain, 1",
        "--with plain --from 7, 7",
        "--with mirrors, 13000000000",
        "--with mirror, 13000000000",
        "--with full-disks, 11000000000",
        "--with tier --from 5, 14000000005",
        "--from 14000000005 --with tier, 14000000005",
        "--with everything --from 999999999, 15999999999"
    })
    void namesAndNumbersSelectSeeds(String options, long seed) {
        assertThat(firstSeed(options)).isEqualTo(seed);
    }

    @ParameterizedTest
    @CsvSource({
        "--with queues, add --strict or --loss",
        "--with tier --from 4000000000, lies outside the seeds of --with tier",
        "--with tier --seed 5, excludes --seed",
        "--from 16000000000 --with moves, choose from transactions"
    })
    void wrongChoiceIsExplained(String options, String words) {
        assertThatThrownBy(() -> firstSeed(options))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(words);
    }

    @Test
    void strictSeedsAreFilteredByFeature() {
        assertThat(ScheduleDraw.of(firstSeed("--from 16000000000 --with mirrors"))
                        .features())
                .contains(Feature.MIRROR);
    }
}
