package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs enough seeds with a cold tier to reach its rare situations; scripts/dev/sim.sh runs more of them. */
@Tag("long")
@Tag("simulation")
class TierSeedsTest {
    private static final int SEEDS = 150;

    /** H3, H6 to H14, H16 to H23, H25. */
    @Test
    void tieredTopicsKeepTheirPromises() {
        Set<String> seen = new TreeSet<>();
        try (ErrorLog errors = new ErrorLog()) {
            for (long seed = Mix.TIER_FROM; seed < Mix.TIER_FROM + SEEDS; seed++) {
                Simulation simulation = errors.watch(seed);
                assertThat(simulation.run(0).breach())
                        .as("scripts/dev/sim.sh --seed %d", seed)
                        .isNull();
                seen.addAll(simulation.tier().seen);
            }
        }
        assertThat(seen)
                .contains("store FAILS", "store HANGS", "store LATE", "store FLIPS", "store UNMOUNTED")
                .contains("upload", "page", "objects dropped", "objects compacted", "objects purged")
                .contains("retention by size", "retention by time", "tier turned off", "erased topic emptied")
                .contains("follower starts over", "leader starts over", "timestamp found in the store")
                .contains("cold read from a leader", "cold read from a follower")
                .contains("object DELETED", "object SHORTENED", "object ZEROED", "lost object uploaded again")
                .contains("restored topic tiered", "mirrored topic tiered");
    }

    @Test
    void aSeedHappensTheSameWayTwice() {
        try (ErrorLog errors = new ErrorLog()) {
            for (long seed = Mix.TIER_FROM; seed < Mix.TIER_FROM + 7; seed++) {
                long first = errors.watch(seed).run(0).digest();
                assertThat(errors.watch(seed).run(0).digest())
                        .as("trace of seed %d", seed)
                        .isEqualTo(first);
            }
        }
    }
}
