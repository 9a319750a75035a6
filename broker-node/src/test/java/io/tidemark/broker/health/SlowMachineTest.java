package io.tidemark.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class SlowMachineTest {
    private long nowMs;
    private final SlowMachine machine = new SlowMachine(() -> new MonoTime(nowMs));

    @Test
    void diskIsSlowOnlyWhileEverySyncIs() {
        for (int i = 0; i < 8; i++) {
            assertThat(machine.warnings()).isEmpty();
            nowMs += 100;
            machine.wrote(0);
            machine.synced(100);
        }
        assertThat(machine.warnings())
                .containsExactly("this broker has been slow for 800 ms: a sync takes 100 ms; check its disk");
        machine.synced(2);
        assertThat(machine.warnings()).isEmpty();
    }

    @Test
    void repeatedPausesAreNamedUntilTheyEnd() {
        machine.beat();
        for (int i = 0; i < 3; i++) {
            assertThat(machine.warnings()).isEmpty();
            nowMs += SlowMachine.BEAT_MS + 1_000;
            machine.beat();
        }
        assertThat(machine.warnings())
                .singleElement()
                .asString()
                .contains("slow for 3.5 s", "stands still repeatedly, last for 1.0 s");
        nowMs += 10_001;
        assertThat(machine.warnings()).isEmpty();
    }
}
