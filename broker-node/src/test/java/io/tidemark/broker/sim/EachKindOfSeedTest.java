package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the first seeds of each feature in every run of CI. {@link ManySeedsTest} runs enough of them to reach the rare cases. */
@Tag("long")
@Tag("simulation")
class EachKindOfSeedTest {
    private static final int SEEDS = 3;

    @ParameterizedTest
    @ValueSource(
            longs = {
                Simulation.COMPACTED_FROM,
                Simulation.SLOW_FROM,
                Mix.FIRST_SEED,
                Mix.SETTLED_FROM,
                Mix.TENDED_FROM,
                Mix.DISKS_FROM,
                Mix.FILLING_FROM
            })
    void clustersKeepTheirPromises(long first) {
        try (ErrorLog errors = new ErrorLog()) {
            for (long seed = first; seed < first + SEEDS; seed++) {
                SimulationTest.keepsItsPromises(errors, seed);
            }
        }
    }

    /** This seed has transactions and a restore. {@link BackupSeedsTest} runs more. */
    @Test
    void backupsAndRestoresKeepTheirPromises() {
        try (ErrorLog errors = new ErrorLog()) {
            SimulationTest.keepsItsPromises(errors, Mix.BACKUPS_FROM + 6);
        }
    }

    /** {@link TierSeedsTest} runs more. */
    @Test
    void tieredTopicsKeepTheirPromises() {
        try (ErrorLog errors = new ErrorLog()) {
            Simulation simulation = errors.watch(Mix.TIER_FROM + 11);
            assertThat(simulation.run(0).breach()).isNull();
            assertThat(simulation.tier().seen).contains("upload", "cold read from a follower");
        }
    }

    /** This seed moves in from Kafka. {@link EverythingSeedsTest} runs more. */
    @Test
    void allFeaturesTogetherKeepTheirPromises() {
        try (ErrorLog errors = new ErrorLog()) {
            Simulation simulation = errors.watch(Mix.EVERYTHING_FROM + 2);
            assertThat(simulation.run(0).breach()).isNull();
            assertThat(simulation.tier().seen).contains("upload", "mirrored topic tiered");
            assertThat(simulation.backups().seen).contains("create done");
        }
    }

    /** The first seed moves in from Kafka, and the second has twins. {@link MirrorSeedsTest} runs more. */
    @ParameterizedTest
    @ValueSource(longs = {Mix.MIRRORS_FROM + 2, Mix.MIRRORS_FROM + 13})
    void mirrorsKeepTheirPromises(long seed) {
        try (ErrorLog errors = new ErrorLog()) {
            assertThat(errors.watch(seed).run(0).breach())
                    .as("scripts/dev/sim.sh --seed %d", seed)
                    .isNull();
        }
    }
}
