package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the made-up metadata entry with which a starting node warms up its JVM is really applied. */
@Tag("core")
class RehearsalTest {
    @Test
    void madeUpEntryTakesEffect() {
        assertThat(Rehearsal.run().changed()).hasSize(1_000).allMatch(state -> state.minIsr() == 2);
    }
}
