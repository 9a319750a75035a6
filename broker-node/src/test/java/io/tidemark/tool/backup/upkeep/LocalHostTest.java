package io.tidemark.tool.backup.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the names of processes, by which a lock of a killed command is recognized. */
@Tag("cluster")
class LocalHostTest {
    @Test
    void onlyAProcessOfThisMachineIsKnownToHaveEnded() {
        try (LocalHost host = new LocalHost();
                LocalHost other = new LocalHost()) {
            assertThat(host.hasEnded(other.process())).isFalse();
            assertThat(host.hasEnded(host.process())).isTrue();
            assertThat(host.hasEnded(host.process().replaceFirst("\\d+$", "999999999")))
                    .isTrue();
            assertThat(host.hasEnded("0123456789abcdef.1.999999999")).isFalse();
        }
    }
}
