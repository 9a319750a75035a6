package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs enough seeds with mirrors to reach their rare situations; scripts/dev/sim.sh runs more of them. */
@Tag("long")
@Tag("simulation")
class MirrorSeedsTest {
    private static final int SEEDS = 140;

    @Test
    void mirrorsKeepTheirPromises() {
        Set<String> seen = new TreeSet<>();
        try (ErrorLog errors = new ErrorLog()) {
            for (long seed = Mix.MIRRORS_FROM; seed < Mix.MIRRORS_FROM + SEEDS; seed++) {
                Simulation simulation = errors.watch(seed);
                assertThat(simulation.run(0).breach())
                        .as("scripts/dev/sim.sh --seed %d", seed)
                        .isNull();
                seen.addAll(simulation.mirrors().seen);
            }
        }
        assertThat(seen)
                .contains(
                        "switched from Kafka", "switched from a twin", "copy forced", "twins change roles", "undo done")
                .contains("switch killed", "rejoin killed", "late completion", "fence leaks", "epochs overlap")
                .contains("stop DIVERGED", "stop LATE", "stop SOURCE_DELETED", "stop SOURCE_REPLACED")
                .contains("records set aside", "copy renamed", "retention overtakes", "election in a copy")
                .contains("offset copied", "producer changes sides", "transaction from before the fork ends");
    }

    /** A copy is deleted and created again before the undo. The operator unseals its original only if the tool says so. */
    @Test
    void anUndoNamesTheTopicThatStaysSealed() {
        try (ErrorLog errors = new ErrorLog()) {
            assertThat(errors.watch(Mix.MIRRORS_FROM + 235).run(0).breach()).isNull();
        }
    }

    /** The drivers and the commands run on threads of their own. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aSeedHappensTheSameWayTwice(int number) {
        try (ErrorLog errors = new ErrorLog()) {
            long first = errors.watch(Mix.MIRRORS_FROM + number).run(0).digest();
            assertThat(errors.watch(Mix.MIRRORS_FROM + number).run(0).digest()).isEqualTo(first);
        }
    }
}
