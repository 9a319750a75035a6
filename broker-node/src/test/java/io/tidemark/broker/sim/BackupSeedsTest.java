package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs enough seeds with backups and restores to reach their rare situations; scripts/dev/sim.sh runs more of them. */
@Tag("long")
@Tag("simulation")
class BackupSeedsTest {
    private static final int SEEDS = 140;

    /** W3 to W9, M9 to M12, M23. */
    @Test
    void backupsAndRestoresKeepTheirPromises() {
        Set<String> seen = new TreeSet<>();
        try (ErrorLog errors = new ErrorLog()) {
            for (long seed = Mix.BACKUPS_FROM; seed < Mix.BACKUPS_FROM + SEEDS; seed++) {
                Simulation simulation = errors.watch(seed);
                assertThat(simulation.run(0).breach())
                        .as("scripts/dev/sim.sh --seed %d", seed)
                        .isNull();
                seen.addAll(simulation.backups().seen);
            }
        }
        assertThat(seen)
                .contains("create killed", "prune killed", "restore killed", "partial catalog", "backup pruned")
                .contains("store FAILS", "store HANGS", "store LATE", "store FLIPS", "needed pack expired")
                .contains("backup atomic", "backup incomplete", "cut again", "leader deposed before a cut")
                .contains("transaction open at the cut", "offset of a group", "offset of a share group")
                .contains("copy diverges", "copy out of range", "log compacted", "log stale", "log of a restored topic")
                .contains("election in a copied topic", "Name FENCED_LEADER_EPOCH")
                .contains("restored replica written to", "restored transaction aborted");
    }

    /** The commands run on threads of their own. */
    @Test
    void aSeedHappensTheSameWayTwice() {
        try (ErrorLog errors = new ErrorLog()) {
            for (long seed = Mix.BACKUPS_FROM; seed < Mix.BACKUPS_FROM + 7; seed++) {
                long first = errors.watch(seed).run(0).digest();
                assertThat(errors.watch(seed).run(0).digest())
                        .as("trace of seed %d", seed)
                        .isEqualTo(first);
            }
        }
    }
}
