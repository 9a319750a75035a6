package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.fuzz.TestSeed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs strict seeds that the commit selects, so that each run of CI tries clusters that no run has tried before. */
@Tag("long")
@Tag("simulation")
class FreshSeedsTest {
    private static final int SEEDS = 12;

    @Test
    void strictClustersLoseNothing() {
        long range = Schedule.Mode.LOSS.firstSeed - Schedule.Mode.STRICT.firstSeed - SEEDS;
        long first = Schedule.Mode.STRICT.firstSeed + Math.floorMod(TestSeed.of("FreshSeedsTest"), range);
        try (ErrorLog errors = new ErrorLog()) {
            for (long seed = first; seed < first + SEEDS; seed++) {
                assertThat(SimulationTest.keepsItsPromises(errors, seed).uncleanElections())
                        .isZero();
            }
        }
    }
}
