package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs seeds in which a log loses its committed end; scripts/dev/sim.sh --loss runs more of them. */
@Tag("long")
@Tag("simulation")
class LossSeedsTest {
    private static final int SEEDS = 25;

    @Test
    void lossesExcuseOnlyTheirOwnBatches() {
        Set<String> seen = new TreeSet<>();
        int withLoss = 0;
        try (ErrorLog errors = new ErrorLog()) {
            for (long seed = Schedule.Mode.LOSS.firstSeed; seed < Schedule.Mode.LOSS.firstSeed + SEEDS; seed++) {
                Simulation simulation = errors.watch(seed);
                assertThat(simulation.run(0).breach())
                        .as("scripts/dev/sim.sh --seed %d", seed)
                        .isNull();
                seen.addAll(simulation.situations());
                withLoss += simulation.hasLostRecords() ? 1 : 0;
            }
        }
        assertThat(withLoss).as("seeds that have lost records").isGreaterThanOrEqualTo(SEEDS - 3);
        assertThat(seen)
                .contains("loss through a loss of power", "loss through cut copies", "loss through a laggard")
                .contains("loss in a client's topic", "loss in __transaction_state", "an automatic election is judged")
                .contains("loss after an acknowledgement", "loss after an upload", "loss after a backup")
                .contains("a lost batch is named");
    }
}
