package io.tidemark.broker.core.sync;

import static io.tidemark.broker.core.sync.UnsyncedWrites.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class UnsyncedWritesTest {
    private final UnsyncedWrites writes = new UnsyncedWrites();

    @ParameterizedTest
    @CsvSource({
        "false, false, false, false",
        "false, true, false, true",
        "false, false, true, true",
        "true, true, true, false"
    })
    void syncBeginsIfItIsNeededOrDemandedAndNoneRuns(
            boolean syncing, boolean needed, boolean demanded, boolean begins) {
        writes.wrote(0);
        writes.demand(demanded);

        assertThat(writes.decide(syncing, needed)).isEqualTo(begins);
        assertThat(writes.undecided()).isFalse();
    }

    @Test
    void flushMsCountsFromTheOldestWriteThatNoSyncCovers() {
        writes.wrote(100);
        assertThat(writes.takeTimer(100, 500)).isEqualTo(600);
        writes.syncBegins();
        writes.wrote(300);
        writes.wrote(400);
        assertThat(writes.takeTimer(400, 500)).as("the first timer still runs").isEqualTo(NEVER);

        assertThat(writes.timerFired(600, 500)).isFalse();
        assertThat(writes.takeTimer(600, 500)).isEqualTo(800);
        assertThat(writes.timerFired(800, 500)).isTrue();
    }

    @Test
    void loweredLimitGetsAnEarlierTimer() {
        writes.wrote(0);

        assertThat(writes.takeTimer(0, NEVER)).isEqualTo(NEVER);
        assertThat(writes.takeTimer(0, NEVER - 1)).isEqualTo(UnsyncedWrites.LONGEST_TIMER_MS);
        assertThat(writes.takeTimer(50, 10)).isEqualTo(50);
    }

    @Test
    void writeAgesUntilItsSyncHasEnded() {
        writes.recovered(100);
        writes.syncBegins();
        writes.wrote(150);
        assertThat(writes.ageMs(200)).isEqualTo(100);

        writes.syncEnded(false);
        assertThat(writes.ageMs(200)).isEqualTo(50);
        writes.syncBegins();
        writes.syncEnded(false);
        assertThat(writes.ageMs(200)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"false, false, false", "true, false, true", "false, true, true"})
    void endOfASyncReopensTheDecisionIfRecordsWait(boolean limitReached, boolean acknowledgementsWait, boolean again) {
        writes.syncBegins();
        writes.syncEnded(limitReached);

        assertThat(writes.reopen(acknowledgementsWait)).isEqualTo(again);
        assertThat(writes.undecided()).isEqualTo(again);
    }
}
