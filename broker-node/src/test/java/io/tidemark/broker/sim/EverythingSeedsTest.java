package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs enough seeds with all features for these to meet; scripts/dev/sim.sh runs more of them. */
@Tag("long")
@Tag("simulation")
class EverythingSeedsTest {
    private static final int SEEDS = 60;

    @Test
    void allFeaturesTogetherKeepTheirPromises() {
        Set<String> seen = new TreeSet<>();
        try (ErrorLog errors = new ErrorLog()) {
            for (long seed = Mix.EVERYTHING_FROM; seed < Mix.EVERYTHING_FROM + SEEDS; seed++) {
                Simulation simulation = errors.watch(seed);
                assertThat(simulation.run(0).breach())
                        .as("scripts/dev/sim.sh --seed %d", seed)
                        .isNull();
                seen.addAll(simulation.tier().seen);
                seen.addAll(simulation.backups().seen);
                if (simulation.mirrors() != null) {
                    seen.addAll(simulation.mirrors().seen);
                }
            }
        }
        assertThat(seen)
                .contains("restored topic tiered", "mirrored topic tiered", "objects compacted", "erased topic emptied")
                .contains("switched from Kafka", "switched from a twin", "topic named", "follower starts over");
    }

    /** A leader of the source exposes a record before it learns that its topic was deleted, and the copy fetches it. */
    @Test
    void aCopyMayReceiveRecordsOfADeletedTopic() {
        try (ErrorLog errors = new ErrorLog()) {
            assertThat(errors.watch(Mix.EVERYTHING_FROM + 941).run(0).breach()).isNull();
        }
    }

    /** T2.29: an unclean election loses the last epochs of a transactional id, whose producer then starts again. */
    @Test
    void aRestartedProducerIsNotTakenForItsPredecessor() {
        try (ErrorLog errors = new ErrorLog()) {
            assertThat(errors.watch(Mix.EVERYTHING_FROM + 1049).run(0).breach()).isNull();
        }
    }

    /** Two snapshots are from before a rewind (M18). In the last seed the whole ISR is lost twice (B27). */
    @ParameterizedTest
    @ValueSource(longs = {391, 10_423, 943})
    void restoredSnapshotsOfATwinLoseNothingSilently(long number) {
        try (ErrorLog errors = new ErrorLog()) {
            SimulationTest.keepsItsPromises(errors, Mix.EVERYTHING_FROM + number);
        }
    }

    /** A backup and a twin have a record whose marker is lost (H8), and a group gets its offsets right after a skip (M13). */
    @ParameterizedTest
    @ValueSource(longs = {1_551, 11_017, 10_012})
    void checksAllowTheLimitsOfTheTierAndOfMirrors(long number) {
        try (ErrorLog errors = new ErrorLog()) {
            SimulationTest.keepsItsPromises(errors, Mix.EVERYTHING_FROM + number);
        }
    }

    /**
     * A follower starts over in the turn that removes it, and another one between a compacted record and its marker (H10). In
     * the last seed, compaction merges an object whose footer names a lost marker (H21).
     */
    @ParameterizedTest
    @ValueSource(longs = {1_656, 10_198, 10_125})
    void rareSituationsOfTheColdTierHold(long number) {
        try (ErrorLog errors = new ErrorLog()) {
            SimulationTest.keepsItsPromises(errors, Mix.EVERYTHING_FROM + number);
        }
    }

    /** The first seed has no mirror, the second has twins, and the third moves in from Kafka. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aSeedHappensTheSameWayTwice(int number) {
        try (ErrorLog errors = new ErrorLog()) {
            long first = errors.watch(Mix.EVERYTHING_FROM + number).run(0).digest();
            assertThat(errors.watch(Mix.EVERYTHING_FROM + number).run(0).digest())
                    .isEqualTo(first);
        }
    }
}
