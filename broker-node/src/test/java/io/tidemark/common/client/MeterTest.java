package io.tidemark.common.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The progress line of backups and restores. */
@Tag("core")
class MeterTest {
    private long nowMs;
    private final Meter meter = new Meter(() -> nowMs);

    private String after(long ms, long mebibytes) {
        nowMs += ms;
        meter.add(mebibytes << 20);
        return meter.text();
    }

    @Test
    void timeLeftFollowsTheRecentRate() {
        meter.begin("copying", 1_000L << 20);
        assertThat(after(600_000, 0)).isEqualTo("copying: 0 B of 1000.0 MiB (0 %), 0 B/s");
        assertThat(after(20_000, 400)).isEqualTo("copying: 400.0 MiB of 1000.0 MiB (40 %), 20.0 MiB/s, 30 s left");
        meter.left(100 << 20);
        assertThat(meter.text()).endsWith("(80 %), 20.0 MiB/s, 5 s left");
    }

    @Test
    void unknownSizeGivesNoEstimate() {
        meter.begin("reading", 0);
        assertThat(after(0, 0)).isEqualTo("reading");
        assertThat(after(1_000, 2)).isEqualTo("reading: 2.0 MiB, 2.0 MiB/s");
    }
}
