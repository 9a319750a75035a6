package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs strict seeds that leave the copies and the retention to the defaults, until they have reached the rare situations. */
@Tag("long")
@Tag("simulation")
class UnsetSeedsTest {
    private static final int MOST_SEEDS = 60;

    private static final List<String> SITUATIONS = List.of(
            "a partition begins with 2 replicas and no min ISR",
            "a partition begins with 4 replicas and no min ISR",
            "a client's partition grows to three replicas",
            "an internal partition grows to three replicas",
            "a broker starts with a wrong clock",
            "retention by arrival",
            "a record goes after its queues",
            "a tombstone goes after its readers");

    @Test
    void defaultsLoseNothing() {
        List<Schedule> schedules = LongStream.iterate(
                        Schedule.Mode.STRICT.firstSeed + ScheduleDraw.PINNED, seed -> seed + 1)
                .mapToObj(ScheduleDraw::of)
                .filter(schedule -> schedule.get(Setting.UNSET_RETENTION_MS) >= 0)
                .limit(MOST_SEEDS)
                .toList();
        Set<String> seen = new TreeSet<>();
        try (ErrorLog errors = new ErrorLog()) {
            for (int i = 0; i < schedules.size() && !seen.containsAll(SITUATIONS); i++) {
                Simulation simulation = errors.watch(schedules.get(i));
                assertThat(simulation.run(0).breach())
                        .as("scripts/dev/sim.sh --seed %d", schedules.get(i).seed())
                        .isNull();
                seen.addAll(simulation.situations());
            }
        }
        assertThat(seen).containsAll(SITUATIONS);
    }
}
