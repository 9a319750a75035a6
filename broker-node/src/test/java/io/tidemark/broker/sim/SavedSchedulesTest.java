package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the schedules that once failed. A later commit shifts the timing of a run, so the next seeds are tried until one
 * reaches the schedule's situations. A schedule that misses them fails, because it would prove nothing.
 */
@Tag("long")
@Tag("simulation")
class SavedSchedulesTest {
    private static final int MOST_SEEDS = 30;

    @ParameterizedTest
    @MethodSource("io.tidemark.broker.sim.SavedSchedules#names")
    void scheduleReachesItsSituationsAndAllChecksHold(String name) {
        Schedule schedule = SavedSchedules.read(name);
        boolean reached = false;
        try (ErrorLog errors = new ErrorLog()) {
            for (long seed = schedule.seed(); !reached && seed < schedule.seed() + MOST_SEEDS; seed++) {
                Simulation simulation = errors.watch(schedule.withSeed(seed));
                assertThat(simulation.run(0).breach())
                        .as("scripts/dev/sim.sh --schedule %s --seed %d", name, seed)
                        .isNull();
                reached = simulation.situations().containsAll(schedule.situations());
            }
        }
        assertThat(schedule.situations()).as("the situations of %s", name).isNotEmpty();
        assertThat(reached)
                .as("one of %d runs of %s reaches %s", MOST_SEEDS, name, schedule.situations())
                .isTrue();
    }
}
