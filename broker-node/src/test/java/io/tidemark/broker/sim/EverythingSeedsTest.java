package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            941   | the copy fetches a record that a leader has exposed before it learned that the topic was deleted
            391   | a restored snapshot is from before a rewind (M18)
            10423 | a restored snapshot is from before a rewind (M18)
            1551  | a backup has an uploaded record whose marker is lost (H8)
            11017 | a twin has an uploaded record whose marker is lost (H8)
            10012 | a group gets its offsets right after a skip (M13)
            12914 | a follower's high watermark passes the fillers of a skip before its log start does (M13)
            1656  | a follower starts over in the turn that removes it
            10198 | a follower starts over between a compacted record and its marker (H10)
            7650  | a replica returns to a broker on which its removal waits for a hanging disk
            4929  | a late broker describes a purged copy to a restore (W9)
            4599  | an unclean election loses the end of a compacted log whose start is uploaded (H22)
            """)
    void rareSituationKeepsThePromises(long number, String situation) {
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
