package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A hundred fixed seeds with the faults of machines and networks alone. {@link ManySeedsTest} has the other kinds. */
@Tag("long")
@Tag("simulation")
class PlainSeedsTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 1_001, 2_001, 3_001})
    void clustersKeepTheirPromises(long first) {
        long deleted = 0;
        try (ErrorLog errors = new ErrorLog()) {
            for (long seed = first; seed < first + ManySeedsTest.SEEDS_A_BLOCK; seed++) {
                deleted += SimulationTest.keepsItsPromises(errors, seed).deletedPartitions();
            }
        }
        assertThat(deleted).as("topics come and go").isPositive();
    }
}
