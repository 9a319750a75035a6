package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs seeds in which a whole site may lose its data; scripts/dev/sim.sh --sites runs more of them. */
@Tag("long")
@Tag("simulation")
class SiteSeedsTest {
    private static final int SEEDS = 40;

    @Test
    void lossOfASiteCostsNoAcknowledgedRecord() {
        Set<String> seen = new TreeSet<>();
        try (ErrorLog errors = new ErrorLog()) {
            for (long seed = Schedule.Mode.SITES.firstSeed; seed < Schedule.Mode.SITES.firstSeed + SEEDS; seed++) {
                Simulation simulation = errors.watch(seed);
                assertThat(simulation.run(0).breach())
                        .as("scripts/dev/sim.sh --seed %d", seed)
                        .isNull();
                seen.addAll(simulation.situations());
            }
        }
        assertThat(seen)
                .contains(
                        "a waiver",
                        "a waiver ends",
                        "only members of the ELR are in the other site",
                        "progress without one site");
    }
}
